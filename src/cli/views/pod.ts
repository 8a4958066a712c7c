import { kubectl, type Target } from '../../advice/commands.ts';
import { placeText } from '../../advice/counterfactuals.ts';
import type { BasisExplanation } from '../../advice/explain/pod-explanation.ts';
import type { ResourceExplanation } from '../../advice/explain/resources.ts';
import { isHelpful } from '../../advice/helpful-change.ts';
import { isLimit } from '../../advice/nearest-danger.ts';
import { preemptionEffect, throttlingEffect } from '../../advice/side-effects.ts';
import { type Verbs, verbsFor } from '../../advice/tense.ts';
import { enumerate, limitActionsTitle, sentences } from '../../advice/wording.ts';
import type { ExplainedPod } from '../../answers/pod-explanation.ts';
import { readableBytes } from '../../foundation/byte-text.ts';
import { actionLines, bullets, type Column, foldedLines, table, wrap } from '../terminal/table.ts';
import { type Layout, printable } from '../terminal/terminal.ts';
import { containerLines } from './containers.ts';

interface Circumstances {
  readonly target: Target;
  readonly isPast: boolean | undefined;
  /** Sentences about its OOM kills. */
  readonly kills: readonly string[];
}

/** Leads with the nearest danger. `isWide` is `--verbose`. */
export function explanationText(
  explained: ExplainedPod,
  layout: Layout,
  { target, isPast = false, kills }: Circumstances,
): string {
  const verbs = verbsFor(isPast);
  const { namespace, pod, node, explanation, storageLimits, danger, warnings, isMemoryFine } = explained;
  const { summary, now, peak, distance, actions, resources, cautions } = explanation;
  const counterfactuals = explanation.counterfactuals.filter(
    (one) => one.kind !== 'priority' || isHelpful(one, explanation),
  );
  const offersHigherPriority = counterfactuals.some(
    ({ change }) => (change.priority ?? -Infinity) > (now.values?.priority ?? Infinity),
  );
  const sections: readonly (readonly [title: string, lines: readonly string[]])[] = [
    [
      'Place',
      bullets(
        [
          `${isPast ? 'At that time' : 'Now'}: ${standing(now, verbs)}`,
          ...(peak.usageBytes === undefined ? [] : [`With every pod at its peak: ${standing(peak, verbs)}`]),
          `Distance: ${distance.sentence}`,
        ],
        layout,
      ),
    ],
    ['Why this position', bullets(reasonsOf(now), layout)],
    [
      'What to do',
      [...actionLines(actions, layout).slice(1), ...bullets(sentences(explanation.whyNoRequest), layout)],
    ],
    [
      'What would change it',
      [
        ...bullets(
          counterfactuals.filter(({ kind }) => kind === 'request').map(({ sentence }) => sentence),
          layout,
        ),
        ...priorityTable(counterfactuals, layout, isPast),
        ...bullets(sentences(offersHigherPriority && preemptionEffect), layout),
      ],
    ],
    ['Containers', containerLines(explained.containers ?? [], layout)],
    ...(layout.isWide && resources !== undefined ? resourceSections(resources, layout) : []),
    [
      'Storage limits',
      bullets(
        (storageLimits ?? []).map(({ sentence }) => sentence),
        layout,
      ),
    ],
    ['Caveats', bullets(cautions, layout)],
  ];
  const paragraphs = (texts: readonly string[]): string[] => texts.flatMap((text) => wrap(text, layout));
  const warningLines = paragraphs(warnings.map(({ sentence }) => sentence)).map(layout.colors.yellow);
  const sectionLines = (isShown: (title: string) => boolean): string[] =>
    sections
      .filter(([title, content]) => content.length > 0 && isShown(title))
      .flatMap(([title, content]) => ['', layout.colors.bold(title), ...content]);
  const limitLines =
    explained.limitActions.length === 0
      ? []
      : ['', layout.colors.bold(limitActionsTitle), ...actionLines(explained.limitActions, layout).slice(1)];
  const text = (...lines: readonly string[]): string =>
    `${[layout.colors.bold(printable(`${namespace}/${pod}`)), ...lines].join('\n')}\n`;
  if (danger === undefined || danger === null || danger.cause === 'memory.available')
    return text(
      ...paragraphs([summary, ...kills]),
      ...warningLines,
      ...limitLines,
      ...sectionLines(() => true),
    );
  const isOwn = (title: string): boolean => title === limitSections[danger.cause];
  const lead = [
    ...warningLines,
    ...(isLimit(danger.cause) || isPast
      ? []
      : [`To see what to do: ${kubectl(['evictrank', 'node', node], target)}`]),
    ...paragraphs(kills),
    ...limitLines,
    ...sectionLines(isOwn),
    '',
  ];
  if (layout.isFolded && !layout.isWide && isMemoryFine)
    return text(
      ...lead,
      ...foldedLines(
        `Its node ${verbs.has} enough memory. To see the pod's rank for that, add --verbose.`,
        layout,
      ),
    );
  return text(
    ...lead,
    layout.colors.bold('Eviction for memory'),
    ...paragraphs([summary]),
    ...sectionLines((title) => !isOwn(title)),
  );
}

/** The section that explains a limit. */
const limitSections: Readonly<Record<string, string>> = {
  memory_limit: 'Containers',
  storage_limit: 'Storage limits',
};

function standing(
  { group, rank, rankedPods, usageBytes, values, tiedWith }: BasisExplanation,
  { uses }: Verbs,
): string {
  const usage =
    usageBytes === undefined ? 'its usage is not known' : `it ${uses} ${readableBytes(usageBytes)}`;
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

const priorityColumns = (isPast: boolean): readonly Column<Counterfactual>[] => [
  { title: 'WITH PRIORITY CLASS', text: ({ priorityClass }) => priorityClass ?? '(none)' },
  { title: 'PRIORITY', align: 'right', text: ({ change }) => String(change.priority) },
  { title: isPast ? 'PLACE THEN' : 'PLACE NOW', text: ({ now }) => placeText(now) },
  { title: 'ALL AT PEAK', text: ({ peak }) => placeText(peak) },
];

function priorityTable(
  counterfactuals: readonly Counterfactual[],
  layout: Layout,
  isPast: boolean,
): readonly string[] {
  const rows = counterfactuals.filter(({ kind }) => kind === 'priority');
  if (rows.length === 0) return [];
  const isPeakKnown = rows.some(({ peak }) => peak !== undefined);
  const columns = priorityColumns(isPast).slice(0, isPeakKnown ? undefined : -1);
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
          ...sentences(qos.findings.some(({ resource }) => resource !== 'memory') && throttlingEffect),
        ],
        layout,
      ),
    ],
    ["The kernel's out-of-memory (OOM) killer", bullets([oomSentence], layout)],
    ['Missing container data', bullets(cautions, layout)],
  ];
}
