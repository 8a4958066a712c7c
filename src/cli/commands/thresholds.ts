import type { Command } from 'commander';
import { asUsage, bytesOf } from '../../advice/scenario.ts';
import { formatMebibytes } from '../../foundation/byte-text.ts';
import { UsageError } from '../../foundation/errors.ts';
import { formatQuantity, wholeValue } from '../../foundation/quantity.ts';
import { formatDuration } from '../../foundation/time.ts';
import { minorVersion, rulesOfKubelet } from '../../kubelet/kubelet-version.ts';
import {
  isHardThreshold,
  isSignal,
  SIGNALS,
  type Signal,
  type Threshold,
  type ThresholdValue,
  thresholdQuantity,
} from '../../kubelet/threshold.ts';
import { addExamples, type CommandContext } from '../command-context.ts';
import { readKubeletConfig } from '../load-source.ts';
import { repeatable } from '../source-options.ts';
import { dataFormats, type OutputOptions, outputOption, print } from '../terminal/output.ts';
import { type Column, table } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';

interface ThresholdsOptions extends OutputOptions {
  readonly capacity?: readonly string[];
  readonly kubeletVersion?: string;
}

/** `evictrank thresholds`: the thresholds that a KubeletConfiguration sets, and its errors. */
export function define(command: Command, context: CommandContext): void {
  command
    .argument('<FILE>', 'KubeletConfiguration (YAML or JSON) or answer of configz; - is standard input')
    .addOption(
      repeatable(
        '--capacity <SIGNAL=QUANTITY>',
        'base of percentages: memory.available=16Gi; may be repeated',
      ),
    )
    .option('--kubelet-version <VERSION>', 'version of the kubelet, such as v1.29.4 (default: the newest)')
    .addOption(outputOption());
  addExamples(command, [
    'evictrank thresholds /var/lib/kubelet/config.yaml --capacity memory.available=16Gi',
    'kubectl get --raw /api/v1/nodes/node-7/proxy/configz | evictrank thresholds -',
  ]);
  command.action(async (file: string, given: ThresholdsOptions) => {
    const capacities = new Map((given.capacity ?? []).map(capacityOf));
    const rules = rulesOfKubelet(checkedVersion(given.kubeletVersion));
    const config = await readKubeletConfig(file, rules, context);
    const thresholds = config.thresholds.map((one) => factsOf(one, capacities.get(one.signal)));
    print(context.terminal, given.output, {
      table: (layout) => thresholdsText(thresholds, layout),
      ...dataFormats({
        thresholds,
        maxPodGracePeriodSeconds: config.maxPodGracePeriodSeconds,
        pressureTransitionPeriodSeconds: config.pressureTransitionPeriodMs / 1000,
        droppedDefaults: config.droppedDefaults,
      }),
    });
  });
}

/** @throws UsageError */
function capacityOf(entry: string): readonly [Signal, number] {
  const [signal = '', quantity] = entry.split('=', 2);
  if (!isSignal(signal) || quantity === undefined) {
    const signals = Object.keys(SIGNALS).join(', ');
    throw new UsageError(`--capacity ${entry} must be written SIGNAL=QUANTITY with one of ${signals}`);
  }
  const capacity = asUsage(`--capacity ${signal}`, () => bytesOf(quantity));
  if (capacity < 0) throw new UsageError(`--capacity ${entry} must not be negative`);
  return [signal, capacity];
}

function checkedVersion(version: string | undefined): string | undefined {
  if (version === undefined || minorVersion(version) !== undefined) return version;
  throw new UsageError(`--kubelet-version ${version} must be written like v1.29.4`);
}

export type ThresholdAmount = ReturnType<typeof amountOf>;
export type ThresholdFacts = ReturnType<typeof factsOf>;

/** @param capacity base of percentages, in units of the signal. */
function factsOf(threshold: Threshold, capacity: number | undefined) {
  const { signal, operator, value, minimumReclaim, gracePeriodMs } = threshold;
  return {
    signal,
    kind: isHardThreshold(threshold) ? 'hard' : 'soft',
    /** False if the kubelet accepts the threshold but never acts on it. */
    isWatched: operator === 'LessThan',
    threshold: amountOf(value, capacity),
    gracePeriodSeconds: gracePeriodMs / 1000,
    minimumReclaim: minimumReclaim === undefined ? null : amountOf(minimumReclaim, capacity),
    stopsAtUnits: stopsAt(threshold, capacity),
  };
}

/** What must be available for evictions to stop: threshold plus minimum reclaim, rounded up after adding. */
function stopsAt({ value, minimumReclaim }: Threshold, capacity: number | undefined): number | null {
  const parts = minimumReclaim === undefined ? [value] : [value, minimumReclaim];
  if (parts.some((part) => amountOf(part, capacity).units === null)) return null;
  const nanos = parts.reduce((sum, part) => sum + thresholdQuantity(part, capacity ?? 0).nanos, 0n);
  return Number(wholeValue({ nanos, format: 'DecimalSI' }));
}

/** Either a quantity or a fraction. The fraction is null for `NaN%` and `Inf%`, too. */
function amountOf(value: ThresholdValue, capacity: number | undefined) {
  const isQuantity = 'quantity' in value;
  const isKnown = isQuantity || capacity !== undefined;
  return {
    quantity: isQuantity ? formatQuantity(value.quantity) : null,
    /** The float32 that the kubelet computes with: 0.10000000149011612 for `10%`. */
    fraction: isQuantity || !Number.isFinite(value.percentage) ? null : value.percentage,
    /** Bytes, inodes or processes, rounded up. */
    units: isKnown ? Number(wholeValue(thresholdQuantity(value, capacity ?? 0))) : null,
  };
}

const columns: readonly Column<ThresholdFacts>[] = [
  { title: 'SIGNAL', text: ({ signal }) => signal },
  { title: 'KIND', text: ({ kind }) => kind },
  {
    title: 'EVICTS BELOW',
    align: 'right',
    text: (one) => (one.isWatched ? amountText(one, one.threshold) : 'never'),
  },
  {
    title: 'AFTER',
    align: 'right',
    text: ({ gracePeriodSeconds: seconds }) => (seconds === 0 ? 'at once' : formatDuration(seconds * 1000)),
  },
  {
    title: 'RECLAIMS',
    align: 'right',
    text: (one) => (one.minimumReclaim === null ? '-' : amountText(one, one.minimumReclaim)),
  },
];

function thresholdsText(thresholds: readonly ThresholdFacts[], layout: Layout): string {
  if (thresholds.length === 0) {
    return 'No threshold is set: this kubelet evicts no pods if memory, disk or processes run short.\n';
  }
  return `${table(columns, thresholds, layout).join('\n')}\n`;
}

/** `100Mi`, or `10% = 614Mi`. */
function amountText(threshold: ThresholdFacts, { quantity, fraction, units }: ThresholdAmount): string {
  if (quantity !== null) return unitsText(threshold, units);
  const percent = fraction === null ? 'NaN%' : `${Number((fraction * 100).toPrecision(6))}%`;
  return units === null ? percent : `${percent} = ${unitsText(threshold, units)}`;
}

function unitsText({ signal }: ThresholdFacts, units: number | null): string {
  if (units === null) return '?';
  const { resource } = SIGNALS[signal];
  return resource === 'inodes' || resource === 'pids' ? String(units) : formatMebibytes(units);
}
