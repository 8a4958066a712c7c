import type { Command } from 'commander';
import { asUsage, bytesOf } from '../../advice/scenario.ts';
import { thresholdFacts } from '../../answers/thresholds.ts';
import { UsageError } from '../../foundation/errors.ts';
import { minorVersion, rulesOfKubelet } from '../../kubelet/kubelet-version.ts';
import { isSignal, SIGNALS, type Signal } from '../../kubelet/threshold.ts';
import { addExamples, type CommandContext } from '../command-context.ts';
import { readKubeletConfig } from '../load-source.ts';
import { repeatable } from '../source-options.ts';
import { dataFormats, type OutputOptions, outputOption, print } from '../terminal/output.ts';
import { thresholdsText } from '../views/thresholds.ts';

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
    const thresholds = config.thresholds.map((one) => thresholdFacts(one, capacities.get(one.signal)));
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
