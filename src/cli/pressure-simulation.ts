/** `simulate --signal` for disk and process IDs. */
import type { Scenario } from '../advice/scenario.ts';
import { amountText } from '../advice/signal-wording.ts';
import { evictableRows } from '../answers/pressure.ts';
import { podFilter } from '../cluster/pod.ts';
import { UsageError } from '../foundation/errors.ts';
import type { RankedNode } from '../ranking/snapshot.ts';
import type { Selection } from './selection.ts';
import { type SignalOn, type SignalOptions, signalNamed } from './signal-option.ts';
import type { Answer } from './terminal/output.ts';
import { pressureSimulationFormats } from './views/pressure-pods.ts';

/** @throws UsageError if the scenario changes more than the usage of the node. */
export function requireUsageOnly({ threshold, minimumReclaim, pods = [] }: Scenario): void {
  if (threshold !== undefined || minimumReclaim !== undefined || pods.length > 0) {
    throw new UsageError(
      '--pod, --threshold and --minimum-reclaim work only for memory: with this signal, give only a quantity',
    );
  }
}

/** @throws UsageError if no node can be simulated. */
export function simulatePressure(
  nodes: readonly RankedNode[],
  { extraPodUsageBytes = 0, extraNodeUsageBytes = 0 }: Scenario,
  signalOn: SignalOn,
  given: Selection & SignalOptions,
): Answer {
  const signal = signalNamed(given.signal);
  const unknown = nodes.filter((ranked) => {
    const row = ranked.signals[signalOn(ranked)];
    return row?.order === undefined || row.headroom === undefined;
  });
  if (unknown.length === nodes.length) {
    throw new UsageError(
      `this source has no headroom for ${signal}: use kubectl evictrank on the running cluster`,
    );
  }
  const extra = extraPodUsageBytes + extraNodeUsageBytes;
  const { namespace, minPriority } = given;
  const evictions = nodes
    .flatMap((ranked) => evictableRows(ranked, signalOn(ranked), extra))
    .filter(podFilter({ namespace, minPriority }));
  const place = nodes.length === 1 ? nodes[0]?.node.name : 'each node';
  const change = `${place} ${extra < 0 ? 'frees' : 'uses another'} ${amountText(Math.abs(extra), signal)}`;
  const among = namespace === undefined && minPriority === undefined ? '' : ', among the selected pods';
  return pressureSimulationFormats(
    `If ${extra === 0 ? 'nothing changes' : change}${among}`,
    evictions,
    unknown.map(({ node }) => node.name),
  );
}
