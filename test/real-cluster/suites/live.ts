import { randomBytes } from 'node:crypto';
import { parseArgs } from 'node:util';
import { obtainTools } from '../../../demo/tool-install.ts';
import { findTool } from '../../../demo/tools.ts';
import { describeError } from '../../../src/foundation/errors.ts';
import { startControlPlane } from '../control-plane.ts';
import { nodeAddress } from '../node.ts';
import { installedVersions } from '../parts/parts.ts';
import { writeProofSection } from '../proof-sections.ts';
import { priorityClasses } from '../scenarios.ts';
import type { Suite } from '../suite.ts';
import { diceOf } from './live/dice.ts';
import { judgeRun } from './live/judge.ts';
import { startChain } from './live/monitoring.ts';
import { proofOf } from './live/proof.ts';
import { startRecording, watchPods, writeRecording } from './live/recording.ts';
import { scenarios } from './live/scenarios.ts';
import { Stage, type StageSetup, sleep } from './live/stage.ts';

/** For the scrapes and notifications that follow the last eviction. */
const aftermathSeconds = 150;

/** The whole chain in real time. Arguments: `[--seed=WORD] [--minutes=20] [SCENARIO...]`. */
export const suite: Suite = {
  isOptional: true,
  async prepare(report) {
    obtainTools(['alertmanager'], report);
    return { ALERTMANAGER_BIN: findTool('alertmanager') ?? 'alertmanager' };
  },
  async run({ root, image, args }) {
    const { seed, minutes, names, isFull } = readArguments(args);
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
        scenarios[names[index] ?? '']?.(stage, minutes * 60).catch((error: unknown) => {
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
    const checks = await judgeRun(folder, folder);
    if (isFull) writeProofSection('live', proofOf(truth, checks));
  },
};

interface Choices {
  readonly seed: string;
  /** How long the leaks take. */
  readonly minutes: number;
  readonly names: readonly string[];
  /** True if it has all scenarios at their full length. */
  readonly isFull: boolean;
}

function readArguments(args: readonly string[]): Choices {
  const { values, positionals } = parseArgs({
    args: [...args],
    options: { seed: { type: 'string' }, minutes: { type: 'string' } },
    allowPositionals: true,
  });
  const { seed = randomBytes(4).toString('hex'), minutes = '20' } = values;
  const all = Object.keys(scenarios);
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
