import { groupBy } from '../../foundation/maps.ts';
import { extend } from '../../foundation/objects.ts';
import type { RankedPod, Snapshot } from '../../ranking/snapshot.ts';
import { clusterGauges, totalGauges } from './cluster-gauges.ts';
import { enabledGauges } from './disabled.ts';
import type { Gauge } from './gauge.ts';
import { type PackedText, packText } from './metrics-page.ts';
import { nodeGauges } from './node-gauges.ts';
import { podGauges } from './pod-gauges.ts';
import { TextWriter } from './text-writer.ts';
import { workloadGauges } from './workload-gauges.ts';

/** `renderSnapshot`, compressed. */
export function packSnapshot(
  snapshot: Snapshot,
  maxRank: number,
  disabled: readonly string[],
): Promise<PackedText> {
  return packText(renderSnapshot(snapshot, maxRank, disabled, new TextWriter({ reusesPieces: true })));
}

/**
 * Everything about pods, nodes and workloads in the text format, piece by piece. prom-client takes many times as long.
 * @param maxRank only pods within this rank on either basis; 0 = all.
 * @param disabled the value of `--metrics.disable`.
 */
export function* renderSnapshot(
  snapshot: Snapshot,
  maxRank = 0,
  disabled: readonly string[] = [],
  text = new TextWriter(),
): Generator<Buffer, void> {
  const { nodes, workloads, hasClusterLabel } = snapshot;
  const within = (cluster: string | undefined, ...labels: readonly string[]): string =>
    (hasClusterLabel ? [label('cluster', cluster ?? ''), ...labels] : labels).join(',');
  yield* renderGauges(
    enabledGauges(podGauges, disabled),
    nodes.flatMap((node) => node.pods).filter((pod) => isExported(pod, maxRank)),
    ({ pod: { cluster, namespace, name, node } }) =>
      within(cluster, label('namespace', namespace), label('pod', name), label('node', node)),
    text,
  );
  yield* renderGauges(
    enabledGauges(nodeGauges, disabled),
    nodes,
    ({ node: { cluster, name } }) => within(cluster, label('node', name)),
    text,
  );
  yield* renderGauges(
    enabledGauges(workloadGauges, disabled),
    workloads.map((summary) => extend(summary, { windowHours: snapshot.windowSeconds / 3600 })),
    ({ workload: { cluster, namespace, kind, name } }) =>
      within(cluster, label('namespace', namespace), label('workload_kind', kind), label('workload', name)),
    text,
  );
  yield* renderGauges(
    enabledGauges(clusterGauges, disabled),
    [...groupBy(nodes, ({ node }) => node.cluster ?? '').values()],
    ([first]) => within(first?.node.cluster),
    text,
  );
  yield* renderGauges(enabledGauges(totalGauges, disabled), [snapshot], () => '', text);
}

/**
 * The gauges of each subject, in pieces of whole lines. A family ends with an empty line.
 * @param labelsOf the labels that name a subject, such as `namespace="shop",pod="api-1",node="n1"`.
 */
export function* renderGauges<Subject>(
  gauges: readonly Gauge<Subject>[],
  subjects: readonly Subject[],
  labelsOf: (subject: Subject) => string,
  text = new TextWriter(),
): Generator<Buffer, void> {
  // Encoded once for all gauges: copying bytes takes half the time of adding up strings.
  const labelBytes: Buffer[] = [];
  let nameBytes = nothing;
  let labels = nothing;
  let own: readonly ((value: string) => Buffer)[] = [];
  const add = (value: number | undefined, ...values: readonly string[]): void => {
    if (value === undefined) return;
    text.add(nameBytes);
    text.add(labels);
    let isOpen = labels.length > 0;
    for (let i = 0; i < own.length; i++) {
      text.addAscii(isOpen ? ',' : '{');
      text.add(own[i]?.(values[i] ?? '') ?? nothing);
      isOpen = true;
    }
    text.addAscii(isOpen ? '} ' : ' ');
    text.addNumber(value);
    text.addAscii('\n');
  };
  for (const { name, help, samples, ownLabels } of gauges) {
    text.add(Buffer.from(`# HELP ${name} ${help}\n# TYPE ${name} gauge\n`));
    nameBytes = Buffer.from(name);
    own = ownLabels.map(encoderOf);
    // Without an iterator, which would allocate an object for each of a million samples.
    for (let i = 0; i < subjects.length; i++) {
      const subject = subjects[i] as Subject;
      labels = labelBytes[i] ??= encodeLabels(labelsOf(subject));
      samples(subject, add);
      if (text.isFull()) yield text.take();
    }
    text.addAscii('\n');
  }
  yield text.take();
}

/** Enough for the workloads of the largest clusters. Uids don't repeat, so keeping all of them would only take memory. */
const mostEncoded = 20_000;

/** Encodes the values of one label, and keeps the results. */
function encoderOf(name: string): (value: string) => Buffer {
  const known = new Map<string, Buffer>();
  return (value) => {
    let bytes = known.get(value);
    if (bytes === undefined) {
      bytes = Buffer.from(label(name, value));
      if (known.size < mostEncoded) known.set(value, bytes);
    }
    return bytes;
  };
}

const encodeLabels = (labels: string): Buffer => Buffer.from(labels === '' ? '' : `{${labels}`);

const nothing: Buffer = Buffer.alloc(0);

function isExported({ now, peak }: RankedPod, maxRank: number): boolean {
  if (maxRank === 0) return true;
  return [now.rank, peak.rank].some((rank) => rank !== undefined && rank <= maxRank);
}

/** `name="value"`, with backslash, double quote and line feed escaped. */
export function label(name: string, value: string): string {
  // Most values need no escaping, and this runs millions of times per refresh on the largest clusters.
  const escaped = /[\\"\n]/.test(value)
    ? value.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n')
    : value;
  return `${name}="${escaped}"`;
}
