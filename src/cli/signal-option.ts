/** `--signal`, and the signal that it means on a node. */

import { Option } from 'commander';
import { enumerate } from '../advice/wording.ts';
import type { SignalChoice } from '../answers/signal-choice.ts';
import { UsageError } from '../foundation/errors.ts';
import { groupBy } from '../foundation/maps.ts';
import {
  isPressureSignal,
  isSignal,
  type PressureSignal,
  SIGNALS,
  type Signal,
} from '../kubelet/threshold.ts';
import { firstMet, nearestOfResource } from '../ranking/pressure-distances.ts';
import { pressureSourceOf } from '../ranking/signal-rows.ts';
import type { RankedNode } from '../ranking/snapshot.ts';
import { isThresholdOff } from '../ranking/worst-signal.ts';
import type { CommandContext } from './command-context.ts';

const shortNames = {
  memory: 'memory.available',
  disk: 'nodefs.available',
  inodes: 'nodefs.inodesFree',
  pid: 'pid.available',
} as const satisfies Record<string, Signal>;

type SignalName = Signal | keyof typeof shortNames;

export interface SignalOptions {
  readonly signal?: SignalName;
}

export function signalOption(byDefault: string): Option {
  return new Option('--signal <NAME>', `resource that runs short; default: ${byDefault}`).choices([
    ...Object.keys(shortNames),
    ...Object.keys(SIGNALS),
  ]);
}

export function signalNamed(name: SignalName = 'memory'): Signal {
  return isSignal(name) ? name : shortNames[name];
}

export type SignalOn = (ranked: RankedNode) => PressureSignal;

/** Undefined for memory. `disk` and `inodes` mean the filesystem of each node that is nearest to its threshold. */
export function pressureChoice({ signal: name }: SignalOptions): SignalOn | undefined {
  const signal = signalNamed(name);
  if (!isPressureSignal(signal)) return undefined;
  return (ranked) => (name === signal ? signal : nearestOfResource(ranked, signal));
}

/** The same with memory; undefined without the option. */
export function signalChoice(given: SignalOptions): SignalChoice | undefined {
  return given.signal && (pressureChoice(given) ?? (() => 'memory.available'));
}

/**
 * Names the nodes on which the order or the distances are missing or assumed.
 * @throws UsageError if no order is known, because an empty table would look like good news.
 */
export function checkPressureData(
  nodes: readonly RankedNode[],
  signalOn: SignalOn,
  { note }: CommandContext,
): void {
  const withPods = nodes.filter(({ pods }) => pods.length > 0);
  const gaps = withPods.map((ranked) => ({ name: ranked.node.name, gap: gapOf(ranked, signalOn(ranked)) }));
  const [first] = withPods;
  if (first !== undefined && gaps.every(({ gap }) => gap === noOrder)) {
    throw new UsageError(
      `this source has no usage by pod for ${signalOn(first)}: use kubectl evictrank on the running cluster, or files of it`,
    );
  }
  for (const [gap, affected] of groupBy(gaps, (one) => one.gap ?? '')) {
    if (gap !== '') note(`${gap} on ${enumerate(affected.map(({ name }) => name))}`);
  }
}

const noOrder = 'pods are left out, because their order for this signal is unknown';

function gapOf(ranked: RankedNode, signal: PressureSignal): string | undefined {
  if (ranked.signals[signal]?.order === undefined) return noOrder;
  const limiting = firstMet(ranked, signal);
  if (ranked.signals[limiting]?.headroom === undefined) return `the headroom of ${limiting} is unknown`;
  const isAssumed = pressureSourceOf(ranked, limiting) === 'default';
  if (isThresholdOff(ranked, limiting))
    return `the kubelet ${isAssumed ? 'is assumed to have' : 'has'} no threshold for ${limiting}`;
  return isAssumed ? `the default threshold of ${limiting} is assumed` : undefined;
}
