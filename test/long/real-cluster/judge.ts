import { setTimeout as delay } from 'node:timers/promises';
import pLimit from 'p-limit';
import { runDisruption } from './disruptions.ts';
import { evictionsInLog, type LoggedEviction } from './kubelet-log.ts';
import type { KubernetesApi } from './kubernetes-api.ts';
import type { ClusterNode } from './node.ts';
import { withoutDetails } from './objects.ts';
import type { Tools } from './observation.ts';
import type { Plugin } from './plugin.ts';
import { stepMs } from './recording.ts';
import { startPods } from './scenario-pods.ts';
import { priorityClasses, type Scenario, scenarios } from './scenarios.ts';
import { type EndedTrial, runTrial, type Trial, type TrialRecord, withLaterEvictions } from './trial.ts';
import { findFaults } from './verdict.ts';

/** Number of nodes that run at once. Each takes 2 GiB of memory. */
const concurrency = 6;

export interface TestCluster {
  readonly api: KubernetesApi;
  readonly plugin: Plugin;
  startNode(scenario: Scenario): Promise<ClusterNode>;
}

/** What happened on the node of a scenario. */
export interface NodeRecord {
  readonly scenario: string;
  readonly trials: readonly TrialRecord[];
  readonly evictions: readonly LoggedEviction[];
  /** Lines of the eviction manager. */
  readonly log: readonly string[];
  readonly configz: object;
  readonly stoppedAtMs: number;
  /** Why the scenario did not run to its end. */
  readonly failure: string | undefined;
}

export interface Judgement {
  readonly trials: readonly Trial[];
  readonly nodes: readonly NodeRecord[];
  readonly isAsPredicted: boolean;
}

/** The scenarios with these names, or all if no name is given. */
export function chooseScenarios(names: readonly string[]): readonly Scenario[] {
  const known = scenarios.map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new Error(`There is no scenario "${unknown}". Choose from: ${known.join(', ')}`);
  return scenarios.filter(({ name }) => names.length === 0 || names.includes(name));
}

/** Runs each scenario on its own node, and reports whether evictions happened as predicted. */
export async function judge(
  { api, plugin, startNode }: TestCluster,
  chosen: readonly Scenario[],
): Promise<Judgement> {
  for (const [name, value] of Object.entries(priorityClasses)) {
    await api.create('/apis/scheduling.k8s.io/v1/priorityclasses', { metadata: { name }, value });
  }
  const limit = pLimit(concurrency);
  const nodes = await limit.map(chosen, async (scenario) => {
    const say = (line: string): void => console.log(`${scenario.name}: ${line}`);
    return runScenario(scenario, await startNode(scenario), { api, plugin, say });
  });
  const trials = nodes.flatMap((node) => node.trials.map(({ result }) => result));
  const faults = [
    ...nodes.flatMap(({ scenario, failure }) => (failure === undefined ? [] : `${scenario}: ${failure}`)),
    ...trials.flatMap((trial) => findFaults(trial).map((fault) => `${trial.scenario}: ${fault}`)),
  ];
  for (const fault of faults) console.log(`WRONG: ${fault}`);
  const isAsPredicted = faults.length === 0;
  if (isAsPredicted) console.log('Every eviction happened as predicted');
  else process.exitCode = 1;
  return { trials, nodes, isAsPredicted };
}

async function runScenario(scenario: Scenario, started: ClusterNode, tools: Tools): Promise<NodeRecord> {
  const { api } = tools;
  const log: string[] = [];
  const node: ClusterNode = {
    ...started,
    evictionLog() {
      const lines = started.evictionLog();
      log.push(
        ...lines.filter((line) => !/housekeeping|FileSystem detection|no resources are starved/.test(line)),
      );
      return lines;
    },
  };
  const configz = await api.get<object>(`/api/v1/nodes/${node.name}/proxy/configz`);
  const trials: EndedTrial[] = [];
  let failure: string | undefined;
  try {
    await startPods(scenario, node, api);
    if (scenario.disruptions === undefined) trials.push(await runTrial(scenario, node, tools));
    for (const disruption of scenario.disruptions ?? []) {
      trials.push(await runDisruption(disruption, scenario, node, tools));
    }
  } catch (error) {
    // The other scenarios continue, and the run fails at its end.
    failure = String(error);
    tools.say(failure);
  }
  node.setMemory('daemon', 1);
  // Waits until the last eviction is in the pod's status and in the recording.
  await delay(3 * stepMs);
  node.evictionLog();
  node.stop();
  if (scenario.isDeleted) await api.remove(`/api/v1/nodes/${node.name}`);
  const evictions = evictionsInLog(log);
  return {
    scenario: scenario.name,
    trials: withLaterEvictions(trials, evictions),
    evictions,
    log,
    configz: withoutDetails(configz),
    stoppedAtMs: Date.now(),
    failure,
  };
}
