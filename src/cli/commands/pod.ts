import type { Command } from 'commander';
import { placeText } from '../../advice/counterfactuals.ts';
import type { BasisExplanation } from '../../advice/pod-explanation.ts';
import type { ResourceExplanation } from '../../advice/resources.ts';
import { enumerate } from '../../advice/wording.ts';
import { type ExplainedPod, explainedPod } from '../../answers/pod-explanation.ts';
import { readableBytes } from '../../foundation/byte-text.ts';
import { rulesOfKubelet } from '../../kubelet/kubelet-version.ts';
import type { FoundPod } from '../../ranking/snapshot.ts';
import { askForPodDetail, type PodDetailOutcome } from '../../sources/pod-detail.ts';
import { addExamples, bareName, type CommandContext, choosePod } from '../command-context.ts';
import { type Loaded, load, readKubeletConfig } from '../load-source.ts';
import { withBackend } from '../prometheus-source.ts';
import { addSourceOptions, chooseSource, type Source, type SourceOptions } from '../source-options.ts';
import { dataFormats, type OutputOptions, outputOption, print } from '../terminal/output.ts';
import { actionLines, bullets, type Column, table, wrap } from '../terminal/table.ts';
import { type Layout, printable } from '../terminal/terminal.ts';
import { printMeaning } from './message.ts';

interface PodOptions extends SourceOptions, OutputOptions {
  readonly namespace?: string;
  readonly kubeletConfig?: string;
  readonly verbose?: true;
}

/** `evictrank pod`: when and why a pod is evicted, and what would change that. */
export function define(command: Command, context: CommandContext): void {
  command
    .argument('<NAMESPACE/NAME>', 'pod, or its name with -n or if it is unique', bareName)
    .option('-n, --namespace <NAME>', 'namespace of the pod')
    .option('--kubelet-config <FILE>', 'KubeletConfiguration of the node, which adds Memory QoS to the JSON')
    .option('--verbose', 'add the QoS class and the OOM killer')
    .addOption(outputOption());
  addSourceOptions(command);
  addExamples(command, [
    'evictrank pod -n prod api-7d9f',
    'evictrank pod prod/api-7d9f --prometheus.url=http://localhost:9090',
  ]);
  command.action(async (name: string, given: PodOptions) => {
    const wanted = given.namespace === undefined ? name : `${given.namespace}/${name}`;
    const source = chooseSource(given, context.terminal.environment);
    const loaded = await load(source, context, { needsWindow: true, scope: { pod: wanted } });
    const evicted = evictedPod(loaded, wanted);
    if (evicted !== undefined) {
      const { node, evictionMessage = '' } = evicted;
      printMeaning(evictionMessage, {
        context,
        output: given.output,
        title: `${wanted} was evicted from ${node}.`,
      });
      return;
    }
    const found = choosePod(loaded.snapshot, wanted);
    const rules = rulesOfKubelet(found.node.node.kubeletVersion);
    const settings =
      given.kubeletConfig === undefined
        ? undefined
        : await readKubeletConfig(given.kubeletConfig, rules, context);
    const explained = explainedPod(loaded.snapshot, found, {
      detail: await detailOf(found, { source, loaded, context }),
      memoryQos: settings && {
        throttlingFactor: settings.memoryThrottlingFactor,
        reservationPolicy: settings.memoryReservationPolicy,
      },
    });
    print(context.terminal, given.output, {
      table: (layout) => explanationText(explained, { ...layout, isWide: given.verbose === true }),
      ...dataFormats(explained),
    });
  });
}

/** The pod with this name, if it was evicted and no other pod has the name. */
function evictedPod({ snapshot, kubernetes }: Loaded, wanted: string) {
  const isWanted = (pod: { readonly namespace: string; readonly name: string }) =>
    wanted === pod.name || wanted === `${pod.namespace}/${pod.name}`;
  if (snapshot.nodes.some(({ pods }) => pods.some(({ pod }) => isWanted(pod)))) return undefined;
  return kubernetes?.evicted.find(isWanted);
}

/** The spec comes from Kubernetes or Prometheus; a snapshot doesn't have it. */
async function detailOf(
  { ranked, node }: FoundPod,
  { source, loaded, context }: { source: Source; loaded: Loaded; context: CommandContext },
): Promise<PodDetailOutcome> {
  if (source.kind === 'prometheus') {
    return withBackend(source.config, context.terminal, (backend) =>
      askForPodDetail(ranked.pod, { ...backend, clock: context.clock }),
    );
  }
  const own = loaded.kubernetes?.resources
    .get(node.node.name)
    ?.find(({ pod }) => pod.namespace === ranked.pod.namespace && pod.name === ranked.pod.name);
  if (own === undefined) return { unavailable: 'Containers are missing: a snapshot does not have them.' };
  return {
    spec: own.object.spec,
    isQosClassReported: own.object.qosClass !== undefined,
    lastTerminations: [],
    restartPolicy: own.object.restartPolicy,
    gaps: [],
  };
}

/** `isWide` is `--verbose`. */
function explanationText({ namespace, pod, explanation }: ExplainedPod, layout: Layout): string {
  const { summary, now, peak, distance, actions, counterfactuals, resources, cautions } = explanation;
  const sections: readonly (readonly [title: string, lines: readonly string[]])[] = [
    [
      'Place',
      bullets(
        [
          `Now: ${standing(now)}`,
          ...(peak.usageBytes === undefined ? [] : [`With every pod at its peak: ${standing(peak)}`]),
          `Distance: ${distance.sentence}`,
        ],
        layout,
      ),
    ],
    ['Why this position', bullets(reasonsOf(now), layout)],
    ['What to do', actionLines(actions, layout).slice(1)],
    [
      'What would change it',
      [
        ...bullets(
          counterfactuals.filter(({ kind }) => kind === 'request').map(({ sentence }) => sentence),
          layout,
        ),
        ...priorityTable(counterfactuals, layout),
      ],
    ],
    ...(layout.isWide && resources !== undefined ? resourceSections(resources, layout) : []),
    ['Caveats', bullets(cautions, layout)],
  ];
  const lines = [
    layout.colors.bold(printable(`${namespace}/${pod}`)),
    ...wrap(summary, layout),
    ...sections
      .filter(([, content]) => content.length > 0)
      .flatMap(([title, content]) => ['', layout.colors.bold(title), ...content]),
  ];
  return `${lines.join('\n')}\n`;
}

function standing({ group, rank, rankedPods, usageBytes, values, tiedWith }: BasisExplanation): string {
  const usage = usageBytes === undefined ? 'its usage is not known' : `it uses ${readableBytes(usageBytes)}`;
  if (group === undefined || rankedPods === undefined) return `not ranked, ${usage}.`;
  const place = placeText({ group, rank, rankedPods, tied: tiedWith.length > 0 });
  const details =
    values === undefined ? [] : [...aboveOrBelow(values.overRequestBytes), `priority ${values.priority}`];
  return `${place}; ${[usage, ...details].join(', ')}.`;
}

function aboveOrBelow(bytes: number | undefined): readonly string[] {
  if (bytes === undefined) return [];
  if (bytes === 0) return ['exactly what it requests'];
  return [`${readableBytes(Math.abs(bytes))} ${bytes > 0 ? 'above' : 'below'} its request`];
}

function reasonsOf({ neighbors, tiedWith }: BasisExplanation): readonly string[] {
  const reasons = neighbors.map(({ sentence }) => sentence);
  if (tiedWith.length === 0) return reasons;
  return [...reasons, `Tied with ${enumerate(tiedWith)}: the kubelet may evict any of them first.`];
}

type Counterfactual = ExplainedPod['explanation']['counterfactuals'][number];

const priorityColumns: readonly Column<Counterfactual>[] = [
  { title: 'WITH PRIORITY CLASS', text: ({ priorityClass }) => priorityClass ?? '(none)' },
  { title: 'PRIORITY', align: 'right', text: ({ change }) => String(change.priority) },
  { title: 'PLACE NOW', text: ({ now }) => placeText(now) },
  { title: 'ALL AT PEAK', text: ({ peak }) => placeText(peak) },
];

function priorityTable(counterfactuals: readonly Counterfactual[], layout: Layout): readonly string[] {
  const rows = counterfactuals.filter(({ kind }) => kind === 'priority');
  if (rows.length === 0) return [];
  const isPeakKnown = rows.some(({ peak }) => peak !== undefined);
  const columns = isPeakKnown ? priorityColumns : priorityColumns.slice(0, -1);
  return ['', ...table(columns, rows, layout).map((line) => `  ${line}`)];
}

function resourceSections(
  { qos, oomSentence, cautions }: ResourceExplanation,
  layout: Layout,
): readonly (readonly [title: string, lines: readonly string[]])[] {
  return [
    [
      `QoS class ${qos.reported ?? qos.qosClass}`,
      bullets(
        [
          ...(qos.difference === undefined ? [] : [qos.difference]),
          qos.summary,
          ...qos.findings.map(({ reason, remedy }) => `${reason}. To be Guaranteed: ${remedy}.`),
        ],
        layout,
      ),
    ],
    ["The kernel's out-of-memory (OOM) killer", bullets([oomSentence], layout)],
    ['Missing container data', bullets(cautions, layout)],
  ];
}
