import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { count, enumerate, sentences } from '../../../base/foundation/words.ts';
import type { BasisExplanation } from '../../../explain/advice/explain/pod-explanation.ts';
import type { ResourceExplanation } from '../../../explain/advice/explain/resources.ts';
import { placeText } from '../../../explain/advice/remedies/counterfactuals.ts';
import { isHelpful } from '../../../explain/advice/remedies/helpful-change.ts';
import { preemptionEffect, throttlingEffect } from '../../../explain/advice/remedies/side-effects.ts';
import { type Verbs, verbsFor } from '../../../explain/advice/words/tense.ts';
import { priorityText } from '../../../explain/advice/words/uncertain-rank.ts';
import type { ExplainedPod } from '../../answers/pods/pod-explanation.ts';
import { orderSentence, podSteps } from '../../answers/pods/pod-lead.ts';
import { type Block, stepLines, titled, withDetails } from '../terminal/screen.ts';
import { bullets, type Column, table } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';
import { containerLines } from './containers.ts';
import type { PodFacts } from './pod-facts.ts';
import { podBlocks } from './pod-screen.ts';

/** The screen, and as its details the reasons and alternatives. */
export function explanationText(facts: PodFacts, layout: Layout): string {
  const { length } = facts.explained.explanation.cautions;
  const about = `other options${length === 0 ? '' : ` and ${count(length, 'caveat')}`}`;
  return withDetails(podBlocks(facts, layout), { about, blocks: () => detailBlocks(facts, layout) }, layout);
}

export function detailBlocks(facts: PodFacts, layout: Layout): readonly Block[] {
  const { explained, snapshot } = facts;
  const { explanation, storageLimits, warnings } = explained;
  const { now, peak, distance, resources, cautions } = explanation;
  const { isPast = false } = snapshot;
  const counterfactuals = explanation.counterfactuals.filter(
    (one) => one.kind !== 'priority' || isHelpful(one, explanation),
  );
  const offersHigherPriority = counterfactuals.some(
    ({ change }) => (change.priority ?? -Infinity) > (now.values?.priority ?? Infinity),
  );
  const listed = (all: readonly { readonly sentence: string }[]): string[] =>
    bullets(
      all.map(({ sentence }) => sentence),
      layout,
    );
  const shown = orderSentence(facts);
  const sections: readonly Section[] = [
    [
      'Other steps',
      podSteps(facts)
        .slice(1)
        .filter(({ kind }) => !facts.lacksWeek || kind !== 'set_memory')
        .flatMap((one) => stepLines('', one, layout)),
    ],
    [
      'Dangers other than an eviction for memory',
      listed(warnings.filter(({ sentence }) => sentence !== shown)),
    ],
    [
      'Eviction for memory',
      bullets(
        sentences(
          explanation.summary !== shown && explanation.summary,
          distance.sentence,
          ...reasonsOf(now),
          peak.usageBytes !== undefined && `With every pod at its peak: ${standing(peak, verbsFor(isPast))}`,
        ),
        layout,
      ),
    ],
    [
      'What would change it',
      [
        ...listed(counterfactuals.filter(({ kind }) => kind === 'request')),
        ...priorityTable(counterfactuals, layout, isPast),
        ...bullets(sentences(offersHigherPriority && preemptionEffect), layout),
      ],
    ],
    ['Containers', containerLines(explained.containers ?? [], layout)],
    ...(layout.isVerbose && resources !== undefined ? resourceSections(resources, layout) : []),
    ['Storage limits', listed(storageLimits ?? [])],
    ['Caveats', bullets(cautions, layout)],
  ];
  return sections.map(([title, lines]) => titled(title, lines, layout));
}

type Section = readonly [title: string, lines: readonly string[]];

function standing(
  { group, rankedPods, usageBytes, values, tiedWith, ...rest }: BasisExplanation,
  { uses }: Verbs,
): string {
  const usage =
    usageBytes === undefined ? 'its usage is not known' : `it ${uses} ${readableBytes(usageBytes)}`;
  if (group === undefined || rankedPods === undefined) return `not ranked, ${usage}.`;
  const place = placeText({ ...rest, group, rankedPods, tied: tiedWith.length > 0 });
  const details =
    values === undefined ? [] : [...aboveOrBelow(values.overRequestBytes), priorityText(values)];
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
): readonly Section[] {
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
