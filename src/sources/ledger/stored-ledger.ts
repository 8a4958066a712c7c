/** The facts of a ledger in a window file of format 2 or 3. Rows are stored next to them, in the order in which they are named here. */
import { z } from 'zod';
import { hourMs } from '../../base/foundation/time.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import type { HourRow } from '../../rank/ledger/hour-rows.ts';
import { killStepsOf, recordKills } from '../../rank/ledger/kills.ts';
import {
  type Ledger,
  type Life,
  noteTemplate,
  podsNamed,
  type TemplateSpec,
} from '../../rank/ledger/ledger.ts';
import { keyOfPod } from '../../rank/ledger/pod-peaks.ts';

const text = z.string();
const hour = z.int();
/** JSON has no undefined and no NaN. */
const orUndefined = <Value>(value: Value | null | undefined): Value | undefined => value ?? undefined;
const optionalText = text.nullish().transform(orUndefined);
const optionalNumber = z.number().nullish().transform(orUndefined);
const reference = z.object({ kind: text, name: text });

/** Stored unchanged, with all fields in their order, because the JSON of a spec is also its key. */
export const storedSpec = z.custom<TemplateSpec>(
  (spec) =>
    z
      .object({ namespace: text, creator: reference, containers: z.array(z.object({ name: text })) })
      .safeParse(spec).success,
);

const storedLife = z.tuple([
  optionalText,
  optionalText,
  optionalNumber,
  hour,
  z.array(z.tuple([hour, z.int()])),
  z.record(text, optionalNumber).nullable(),
]);

const storedCursor = z.object({ hours: z.array(hour), untilMs: z.number() });

export const factsSchema = z.object({
  templates: z.array(
    z.object({
      spec: storedSpec,
      first: hour,
      last: hour,
      lastSeen: z.object({ node: text, hour }).optional(),
      containers: z.array(text),
      columns: z.array(text),
    }),
  ),
  /** Key, whether the name may return, whether it has a row, and lives. Tuples, because there are many. */
  pods: z.array(z.tuple([text, z.boolean(), z.boolean(), z.array(storedLife)])),
  owners: z.array(z.tuple([text, reference])),
  killSteps: z.array(
    z.object({
      sign: z.enum(['restarted', 'ended', 'counted']),
      cluster: optionalText,
      namespace: text,
      name: text,
      uid: optionalText,
      container: text,
      atMs: z.number(),
      count: z.number(),
      isAfterGap: z.literal(true).optional(),
      gapMs: z.number().optional(),
    }),
  ),
  /** A limit of Infinity is stored as 'none', because JSON would lose it. */
  examinedKills: z.array(
    z.tuple([text, z.number(), z.record(text, z.union([z.number(), z.boolean(), z.literal('none')]))]),
  ),
  /** Files of version 0.5 and before lack `peaks`. */
  cursors: z.object({
    peaks: storedCursor.default({ hours: [], untilMs: 0 }),
    usage: storedCursor,
    kills: storedCursor,
  }),
  summaryHours: z.array(hour),
  /** Files of version 0.16 and before lack this list, and have no hour with the numbers of pods. */
  uncountedHours: z.array(hour).optional(),
  /** Files of version 0.4 lack `totals` and `unlistedPods`. */
  totals: z.array(z.tuple([hour, z.record(text, z.number())])).default([]),
  unlistedPods: z
    .array(
      z.object({
        cluster: optionalText,
        namespace: text,
        name: text,
        firstHour: hour,
        lastHour: hour,
        peakBytes: z.number(),
      }),
    )
    .default([]),
});

type Facts = z.input<typeof factsSchema>;
type LongList = 'pods' | 'templates' | 'owners' | 'killSteps';

interface StoredLedger {
  /**
   * The JSON is in buffers outside the heap. As objects and strings, the long lists would take as much memory again as the
   * ledger.
   */
  readonly facts: readonly Buffer[];
  /** Undefined = a row without data. */
  readonly rows: readonly (HourRow | undefined)[];
}

const pieceLength = 1 << 16;

/** Yields the JSON of one field of the facts, with the comma after it. */
function* jsonList<Name extends LongList, Item>(
  name: Name,
  items: Iterable<Item>,
  store: (item: Item) => Facts[Name][number],
): Generator<Buffer> {
  let [piece, separator] = [`"${name}":[`, ''];
  for (const item of items) {
    piece += separator + JSON.stringify(store(item));
    separator = ',';
    if (piece.length < pieceLength) continue;
    yield Buffer.from(piece);
    piece = '';
  }
  yield Buffer.from(`${piece}],`);
}

export function storeLedger(ledger: Ledger): StoredLedger {
  const templates = [...ledger.templates.values()];
  const places = new Map(templates.map((template, i) => [template, i]));
  const storeLife = (life: Life): z.input<typeof storedLife> => [
    life.uid,
    life.node,
    life.createdAtMs,
    life.lastHour,
    life.specs.map(({ fromHour, template }) => [fromHour, places.get(template) ?? -1]),
    life.firstPeaks ?? null,
  ];
  const { peaks, usage, kills } = ledger.cursors;
  const others: Omit<Facts, LongList> = {
    examinedKills: [...ledger.examinedKills].map(([key, { examinedAtMs, evidence }]) => {
      const known = Object.entries(evidence).map(([name, value]) => [
        name,
        value === Infinity ? 'none' : value,
      ]);
      return [key, examinedAtMs, Object.fromEntries(known)];
    }),
    cursors: {
      peaks: { ...peaks, hours: [...peaks.hours] },
      usage: { ...usage, hours: [...usage.hours].filter((read) => !ledger.partialHours.has(read)) },
      kills: { ...kills, hours: [...kills.hours] },
    },
    summaryHours: [...ledger.summaryHours],
    uncountedHours: [...ledger.uncountedHours],
    totals: [...ledger.totals],
    unlistedPods: [...ledger.unlistedPods.values()],
  };
  const facts = [
    Buffer.from('{'),
    ...jsonList('pods', ledger.pods, ([key, named]) => [
      key,
      named.mayReturn,
      named.peaks !== undefined,
      named.lives.map(storeLife),
    ]),
    ...jsonList(
      'templates',
      templates,
      ({ spec, firstHour, lastHour, lastSeen, containerPeaks, columns }) => ({
        spec,
        lastSeen,
        first: firstHour,
        last: lastHour,
        containers: [...containerPeaks.keys()],
        columns: [...columns.keys()],
      }),
    ),
    ...jsonList('owners', ledger.owners, (entry) => entry),
    ...jsonList('killSteps', killStepsOf(ledger), (step) => step),
    Buffer.from(JSON.stringify(others).slice(1)),
  ];
  const rows = [
    ...templates.flatMap(({ podPeaks, containerPeaks, columns }) => [
      podPeaks,
      ...containerPeaks.values(),
      ...columns.values(),
    ]),
    ...[...ledger.pods.values()].flatMap(({ peaks }) => peaks ?? []),
  ];
  return { facts, rows };
}

/** Fills an empty ledger. @returns its rows, which are still empty. */
export function restoreLedger(ledger: Ledger, facts: z.output<typeof factsSchema>): HourRow[] {
  const rows: HourRow[] = [];
  const nextRow = (): HourRow => rows[rows.push(ledger.rows.take()) - 1] as HourRow;
  const templates = facts.templates.map(({ spec, first, last, lastSeen, containers, columns }) => {
    const template = noteTemplate(ledger, spec, { first, last });
    if (lastSeen) template.lastSeen = lastSeen;
    template.podPeaks = nextRow();
    for (const name of containers) template.containerPeaks.set(name, nextRow());
    for (const name of columns) template.columns.set(name, nextRow());
    return template;
  });
  for (const [key, mayReturn, hasRow, stored] of facts.pods) {
    const lives = stored.map(([uid, node, createdAtMs, lastHour, specs, firstPeaks]): Life => {
      const peaks = firstPeaks && Object.entries(firstPeaks).map(([at, bytes]) => [at, bytes ?? Number.NaN]);
      return {
        uid,
        node,
        createdAtMs,
        lastHour,
        specs: specs.flatMap(([fromHour, at]) =>
          templates[at] ? { fromHour, template: templates[at] } : [],
        ),
        firstPeaks: peaks ? Object.fromEntries(peaks) : undefined,
      };
    });
    ledger.pods.set(key, { lives, peaks: hasRow ? nextRow() : undefined, mayReturn });
  }
  for (const [key, owner] of facts.owners) ledger.owners.set(key, owner);
  recordKills(ledger, { afterMs: 0, untilMs: 0 }, facts.killSteps);
  for (const [key, examinedAtMs, stored] of facts.examinedKills) {
    const known = Object.entries(stored).map(([name, value]) => [name, value === 'none' ? Infinity : value]);
    ledger.examinedKills.set(key, { examinedAtMs, evidence: Object.fromEntries(known) });
  }
  for (const name of ['peaks', 'usage', 'kills'] as const) {
    ledger.cursors[name].untilMs = facts.cursors[name].untilMs;
    for (const one of facts.cursors[name].hours) ledger.cursors[name].hours.add(one);
  }
  for (const one of facts.uncountedHours ?? facts.cursors.usage.hours) ledger.uncountedHours.add(one);
  for (const one of facts.summaryHours) ledger.summaryHours.add(one);
  for (const [at, totals] of facts.totals) ledger.totals.set(at, totals);
  for (const pod of facts.unlistedPods) ledger.unlistedPods.set(keyOfPod(pod), pod);
  return rows;
}

export const namesSchema = z.object({
  /** Key, and index of the workload. */
  pods: z.array(z.tuple([text, z.int()])),
  workloads: z.array(text),
});

/**
 * Format 1 has only the peaks of pods and of whole workloads. They count until they leave the window, and all else is read
 * again.
 * @returns the rows of pods and then of workloads, which are still empty.
 */
export function restoreFormat1(
  ledger: Ledger,
  { pods, workloads }: z.output<typeof namesSchema>,
  { newestHour, covered }: { readonly newestHour: number; readonly covered: readonly number[] },
): HourRow[] {
  for (const one of covered) if (one < newestHour) ledger.summaryHours.add(one);
  // Set the cursor, so that it is noticed if the clock was set back.
  ledger.cursors.usage.untilMs = (newestHour - 1) * hourMs;
  const ofPods = pods.map(
    ([key]) => Object.assign(podsNamed(ledger, key), { peaks: ledger.rows.take(), mayReturn: true }).peaks,
  );
  const ofWorkloads = workloads.map((key) => {
    const [cluster, namespace = '', kind = '', name = ''] = key.split(joinKey('', ''));
    const spec = {
      cluster: cluster || undefined,
      namespace,
      creator: { kind, name },
      containers: [],
      isSummary: true,
    } as const;
    const template = noteTemplate(ledger, spec, { first: newestHour, last: newestHour });
    return Object.assign(template, { podPeaks: ledger.rows.take() }).podPeaks;
  });
  return [...ofPods, ...ofWorkloads];
}
