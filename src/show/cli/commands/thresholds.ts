import type { Command } from 'commander';
import { readSize } from '../../../base/foundation/amount.ts';
import { UsageError } from '../../../base/foundation/errors.ts';
import { FileError, fileTitle, inFile } from '../../../base/foundation/file-limits.ts';
import { readText } from '../../../base/foundation/files.ts';
import { sentences } from '../../../base/foundation/words.ts';
import { type FoundSettings, findKubeletSettings, type Search } from '../../../base/kubelet/find-settings.ts';
import { KubeletConfigError, kubeletConfigOf } from '../../../base/kubelet/kubelet-config.ts';
import { type KubeletRules, minorVersion, rulesOfKubelet } from '../../../base/kubelet/kubelet-version.ts';
import type { UnknownSetting } from '../../../base/kubelet/placeholders.ts';
import { isSignal, SIGNALS, type Signal } from '../../../base/kubelet/threshold.ts';
import { asUsage } from '../../../explain/advice/simulation/scenario.ts';
import { softThresholdWarnings, type ThresholdFacts, thresholdFacts } from '../../answers/thresholds.ts';
import { addExamples, type CommandContext } from '../options/command-context.ts';
import { repeatable } from '../options/source-options.ts';
import { dataFormats, type OutputOptions, outputOption, print } from '../terminal/output.ts';
import { thresholdsText } from '../views/thresholds.ts';

interface ThresholdsOptions extends OutputOptions {
  readonly capacity?: readonly string[];
  readonly kubeletVersion?: string;
}

/** `evictrank thresholds`: the thresholds that a file sets for a kubelet, and its errors. */
export function define(command: Command, context: CommandContext): void {
  command
    .argument('<FILE>', 'file with kubelet settings or flags, or answer of configz; - is standard input')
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
    const { found, unreadLines } = await readSettings(file);
    const results = found.map((one) => checkedAnswer(one, rules, capacities));
    const answers = results.filter((one) => 'thresholds' in one);
    const invalid = results.filter((one) => 'problems' in one);
    const isAlone = results.length === 1;
    const problems = invalid.flatMap((one) =>
      one.problems.map((problem) => (isAlone ? problem : `${one.foundIn}: ${problem}`)),
    );
    const [first, ...others] = answers;
    if (first === undefined) throw new KubeletConfigError(problems);
    for (const { foundIn, warnings } of answers) {
      for (const warning of warnings) context.note(`${isAlone ? fileTitle(file) : foundIn}: ${warning}`);
    }
    if (unreadLines.length > 0) context.note(`${fileTitle(file)}: ${unreadText(unreadLines)}`);
    const headOf = ({ foundIn }: ThresholdsAnswer): string =>
      isAlone && /^kubeletconfig(?:uration)?$/i.test(foundIn) ? '' : `Found in ${foundIn}:\n`;
    print(context.terminal, given.output, {
      table: (layout) =>
        answers.map((one) => headOf(one) + thresholdsText(one.thresholds, one.unknown, layout)).join('\n'),
      ...dataFormats({ ...first, others, unreadLines, invalid }),
    });
    if (problems.length > 0) throw new KubeletConfigError(problems);
  });
}

const activeSettings = 'kubectl get --raw /api/v1/nodes/NODE/proxy/configz | evictrank thresholds -';

function unreadText(lines: readonly number[]): string {
  const shown = [...lines.slice(0, 10), ...(lines.length > 10 ? ['…'] : [])].join(', ');
  return `the answer is incomplete: it lacks a value in ${lines.length > 1 ? 'lines' : 'line'} ${shown}. Pass that part alone, or check with ${activeSettings}`;
}

/** @throws FileError */
async function readSettings(file: string): Promise<Search> {
  const text = await readText(file);
  try {
    const search = findKubeletSettings(text);
    if (search.found.length > 0) return search;
    throw new FileError(
      'has no KubeletConfiguration, and no setting such as evictionHard or --eviction-hard',
      {
        remedy: `read the active thresholds with ${activeSettings}`,
      },
    );
  } catch (error) {
    throw inFile(file, error);
  }
}

interface ThresholdsAnswer {
  readonly foundIn: string;
  readonly thresholds: readonly ThresholdFacts[];
  readonly maxPodGracePeriodSeconds: number;
  readonly pressureTransitionPeriodSeconds: number;
  readonly droppedDefaults: readonly Signal[];
  readonly warnings: readonly string[];
  readonly unknown: readonly UnknownSetting[];
}

interface InvalidSettings {
  readonly foundIn: string;
  readonly problems: readonly string[];
}

function checkedAnswer(...given: Parameters<typeof answerOf>): ThresholdsAnswer | InvalidSettings {
  const [{ place: foundIn, problems }] = given;
  try {
    return problems === undefined ? answerOf(...given) : { foundIn, problems };
  } catch (error) {
    if (error instanceof KubeletConfigError) return { foundIn, problems: error.problems };
    throw error;
  }
}

/** @throws KubeletConfigError */
function answerOf(
  { place, form, settings, unknown }: FoundSettings,
  rules: KubeletRules,
  capacities: ReadonlyMap<Signal, number>,
): ThresholdsAnswer {
  // Flags and most installers cannot merge the defaults, so the warning must not suggest it.
  const isPart = form === 'fragment' || form === 'flags';
  const canMergeDefaults =
    rules.canMergeDefaults && (!isPart || settings.mergeDefaultEvictionSettings === true);
  const config = kubeletConfigOf(settings, { ...rules, canMergeDefaults });
  const thresholds = config.thresholds.map((one) => thresholdFacts(one, capacities.get(one.signal)));
  return {
    foundIn: place,
    thresholds,
    maxPodGracePeriodSeconds: config.maxPodGracePeriodSeconds,
    pressureTransitionPeriodSeconds: config.pressureTransitionPeriodMs / 1000,
    droppedDefaults: config.droppedDefaults,
    warnings: sentences(
      ...config.warnings,
      ...softThresholdWarnings(thresholds),
      isPart &&
        `this assumes that nothing else is set, but installers and other files can add thresholds. Check with ${activeSettings}`,
      form === 'file' &&
        unknown.length === 0 &&
        !thresholds.some(({ signal }) => signal === 'memory.available') &&
        `flags of the kubelet, such as --eviction-hard, take precedence over this file. Check with ${activeSettings}`,
    ),
    unknown,
  };
}

/** @throws UsageError */
function capacityOf(entry: string): readonly [Signal, number] {
  const [signal = '', quantity] = entry.split('=', 2);
  if (!isSignal(signal) || quantity === undefined) {
    const signals = Object.keys(SIGNALS).join(', ');
    throw new UsageError(`--capacity ${entry} must be written SIGNAL=QUANTITY with one of ${signals}`);
  }
  return [signal, asUsage(`--capacity ${signal}`, () => readSize(quantity))];
}

function checkedVersion(version: string | undefined): string | undefined {
  if (version === undefined || minorVersion(version) !== undefined) return version;
  throw new UsageError(`--kubelet-version ${version} must be written like v1.29.4`);
}
