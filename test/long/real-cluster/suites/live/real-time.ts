/** Runs scenarios side by side, each on its own node, with the whole chain from the exporters to a receiver. */
import { randomBytes } from 'node:crypto';
import { parseArgs } from 'node:util';
import { obtainTools } from '../../../../../demo/tool-install.ts';
import { findTool } from '../../../../../demo/tools.ts';
import { describeError } from '../../../../../src/base/foundation/errors.ts';
import { startControlPlane } from '../../control-plane.ts';
import { nodeAddress } from '../../node.ts';
import { installedVersions } from '../../parts/parts.ts';
import { writeProofSection } from '../../proof-sections.ts';
import { priorityClasses } from '../../scenarios.ts';
import type { Machine } from '../../suite.ts';
import { diceOf } from './dice.ts';
import { type Judge, judgeRun } from './judge.ts';
import { startChain } from './monitoring.ts';
import { proofOf } from './proof.ts';
import { startRecording, watchPods, writeRecording } from './recording.ts';
import type { Scenario } from './scenarios.ts';
import { Stage, type StageSetup, sleep } from './stage.ts';

/** For the scrapes and notifications that follow the last eviction. */
const aftermathSeconds = 150;

interface Plan {
  readonly suite: string;
  readonly scenarios: Readonly<Record<string, Scenario>>;
  /** How long the leaks take by default. */
  readonly minutes: number;
  readonly judge: Judge;
}

export async function prepareChain(report: (line: string) => void): Promise<Record<string, string>> {
  obtainTools(['alertmanager'], report);
  return { ALERTMANAGER_BIN: findTool('alertmanager') ?? 'alertmanager' };
}

/** Arguments: `[--seed=WORD] [--minutes=NUMBER] [SCENARIO...]`. */
export async function runInRealTime({ root, image, args }: Machine, plan: Plan): Promise<void> {
  const { seed, minutes, names, isFull } = readArguments(args, plan);
  const [startMs, versions] = [Date.now(), installedVersions()];
  const folder = startRecording(seed, root);
  console.log(`Seed ${seed}. The recording is kept in ${folder}`);
  // By default, the server ends the watch of pods after half an hour.
  const api = await startControlPlane(root, { apiServerFlags: ['--min-request-timeout=86400'] });
  for (const [name, value] of Object.entries(priorityClasses))
    await api.create('/apis/scheduling.k8s.io/v1/priorityclasses', { metadata: { name }, value });
  const createdPods = watchPods(root);
  const setups = names.map((scenario, index) => setupOf(scenario, index, seed));
  const [notifications, ...stages] = await Promise.all([
    startChain(
      root,
      folder,
      setups.map(({ address }) => address),
    ),
    ...setups.map((setup) => Stage.start(setup, { root, image, api })),
  ]);
  const outcomes = await Promise.all(
    stages.map((stage, index) =>
      plan.scenarios[names[index] ?? '']?.(stage, minutes * 60).catch((error: unknown) => {
        stage.say(describeError(error));
        return { failure: describeError(error) };
      }),
    ),
  );
  await sleep(aftermathSeconds);
  const nodes = stages.map((stage, index) => stage.truth(outcomes[index] ?? {}));
  const truth = { seed, startMs, endMs: Date.now(), versions, nodes, pods: createdPods() };
  writeRecording(folder, { truth, notifications });
  for (const { node } of stages) node.stop();
  const checks = await judgeRun(folder, folder, plan.judge);
  if (isFull) writeProofSection(plan.suite, proofOf(truth, checks));
}

interface Choices {
  readonly seed: string;
  /** How long the leaks take. */
  readonly minutes: number;
  readonly names: readonly string[];
  /** True if it has all scenarios at their full length. */
  readonly isFull: boolean;
}

function readArguments(args: readonly string[], plan: Plan): Choices {
  const { values, positionals } = parseArgs({
    args: [...args],
    options: { seed: { type: 'string' }, minutes: { type: 'string' } },
    allowPositionals: true,
  });
  const { seed = randomBytes(4).toString('hex'), minutes = plan.minutes } = values;
  const all = Object.keys(plan.scenarios);
  const unknown = positionals.find((name) => !all.includes(name));
  if (unknown !== undefined)
    throw new Error(`There is no scenario "${unknown}". Choose from: ${all.join(', ')}`);
  if (!/^\w+$/.test(seed)) throw new Error('--seed must consist of letters and digits');
  if (!(Number(minutes) > 0)) throw new Error('--minutes must be a number above 0');
  const isFull = positionals.length === 0 && values.minutes === undefined;
  return { seed, minutes: Number(minutes), names: positionals.length > 0 ? positionals : all, isFull };
}

function setupOf(scenario: string, index: number, seed: string): StageSetup {
  const dice = diceOf(`${seed} ${scenario}`);
  const address = nodeAddress(`node${index}-${dice.between(1000, 9999)}`, index);
  return { scenario, address, dice, capacityMib: 64 * dice.between(14, 18) };
}
