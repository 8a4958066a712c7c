/** OOM kills: evictrank must name the kernel's victim beforehand, and state no wrong cause afterwards. The argument is a seed. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { mebibyte } from '../../../../src/base/foundation/byte-units.ts';
import { queryInstant } from '../../../support/prometheus.ts';
import { startControlPlane } from '../control-plane.ts';
import { querySeries } from '../full-recording.ts';
import type { KubernetesApi } from '../kubernetes-api.ts';
import { nodeAddress } from '../node.ts';
import { readObjects, withoutDetails } from '../objects.ts';
import { prometheusUrl, startMonitoring } from '../observers.ts';
import { installedVersions } from '../parts/parts.ts';
import { installPlugin } from '../plugin.ts';
import { until } from '../processes.ts';
import type { Suite } from '../suite.ts';
import { askFirst, askKills, type Program } from './kills/answers.ts';
import { isAsPlanned, startKillNode } from './kills/kill-node.ts';
import { planRounds, scrapeSeconds, type TestNode, testNodes, type Usage } from './kills/plan.ts';
import { type Moment, type RecordedTrial, writeKillRecording } from './kills/recording.ts';

interface Cluster {
  readonly root: string;
  readonly image: string;
  readonly api: KubernetesApi;
  readonly program: Program;
}

export const suite: Suite = {
  async run({ root, image, args: [word = '1'] }) {
    if (!/^\d{1,9}$/.test(word)) throw new Error(`The seed must be a whole number, not "${word}"`);
    const seed = Number(word);
    const startMs = Date.now();
    const kubeconfig = join(root, 'kubeconfig');
    const api = await startControlPlane(root, { hasScheduler: false, hasControllers: false });
    const nodes = testNodes.map(({ name }, index) => nodeAddress(name, index));
    await startMonitoring(root, { kubeconfig, nodes, intervalMs: scrapeSeconds * 1000 });
    const plugin = installPlugin(root, kubeconfig);
    const program: Program = (...words) => plugin.run('evictrank', ...words);
    const trials = await Promise.all(
      testNodes.map((node) => runTrials(seed, node, { root, image, api, program })),
    );
    const endMs = Date.now();
    const series = await querySeries(startMs, endMs);
    writeKillRecording({
      seed,
      startMs,
      endMs,
      versions: installedVersions(),
      trials: trials.flat(),
      series,
    });
    // Judges the answers, and writes the proof.
    const test = 'test/long/real-cluster/suites/kills/recorded.slow.test.ts';
    execFileSync('node_modules/.bin/vitest', ['run', test, '--update'], { stdio: 'inherit' });
  },
};

async function runTrials(
  seed: number,
  testNode: TestNode,
  cluster: Cluster,
): Promise<readonly RecordedTrial[]> {
  const { api, program } = cluster;
  const { name } = testNode;
  const node = await startKillNode(testNode, cluster);
  const trials: Promise<RecordedTrial>[] = [];
  /** Does not wait for evictrank's answer, so that the next trial is prepared in the meantime. */
  const record = async (
    trial: Pick<RecordedTrial, 'kind' | 'before' | 'kills'>,
    first: readonly string[],
  ) => {
    const after = await momentOf(name, api);
    const killed = trial.kills.map(({ pod, cause }) => `${pod} (${cause})`).join(', ');
    console.log(`${name}, ${trial.kind}: killed ${killed}${first.map((pod) => `; named ${pod}`).join('')}`);
    trials.push(
      askKills(program, name).then((kills) => ({ ...trial, node: name, after, live: { first, kills } })),
    );
  };
  for (const round of await planRounds(seed, testNode)) {
    await node.replacePods(round.containers);
    for (const trial of round.trials) {
      const { kind, grower } = trial;
      const unplanned = await node.prepare(trial);
      if (unplanned.length > 0) await record({ kind: 'unplanned', kills: unplanned }, []);
      // Two scrapes show that it does not grow.
      if (kind === 'near its limit') await untilScraped(name);
      const [first] = await Promise.all([
        grower === undefined ? askFirst(program, name) : [],
        untilScraped(name),
        grower === undefined && untilUsageScraped(name, trial.usage),
        trials.at(-1),
      ]);
      const before = grower === undefined ? await momentOf(name, api) : undefined;
      await record({ kind, before, kills: await node.provoke(trial) }, first);
    }
    await Promise.all([untilScraped(name), trials.at(-1)]);
  }
  return Promise.all(trials);
}

async function momentOf(node: string, api: KubernetesApi): Promise<Moment> {
  const events = withoutDetails(await api.get<object>('/api/v1/events?fieldSelector=type%3DWarning'));
  return { objects: { ...(await readObjects(node, node, api)), events }, atMs: Date.now() };
}

/** Waits until Prometheus has the present state of a node and its pods. */
async function untilScraped(node: string): Promise<void> {
  const ups = [`up{node="${node}",metrics_path=~"/metrics/.+"}`, 'up{job="kube-state-metrics"}'];
  const query = ups.map((up) => `(timestamp(${up}) > ${Date.now() / 1000} and ${up} == 1)`).join(' or ');
  await until(`a scrape of ${node}`, 180, async () => {
    const response = await fetch(`${prometheusUrl}/api/v1/query?${new URLSearchParams({ query })}`);
    const { data } = (await response.json()) as { data: { result: readonly object[] } };
    return data.result.length === 3;
  });
}

/** What the sandbox adds to the containers of a pod. */
const sandboxBytes = 2 * mebibyte;

/**
 * Waits until Prometheus has the planned usage. A new scrape is not enough: cAdvisor measures each cgroup at its own time, so a
 * scrape can still have the earlier usage of a pod or container.
 */
async function untilUsageScraped(node: string, usage: Usage): Promise<void> {
  const rss = (matchers: string): string => `container_memory_rss{node="${node}",pod!="",${matchers}}`;
  const all = rss('container!=""');
  // After a restart, the series of the previous container stays current, too.
  const newest = `${all} and on (id) topk by (pod, container) (1, timestamp(${all}))`;
  await until(`the usage on ${node} in Prometheus`, 120, async () => {
    const samples = await queryInstant(
      prometheusUrl,
      `${newest} or ${rss('container="",image=""')}`,
      Date.now(),
    );
    const bytesOf = (pod: string, container?: string): number =>
      samples.find(({ labels }) => labels.pod === pod && labels.container === container)?.value ?? Number.NaN;
    return [...usage].every(([{ pod, name, workers }, amount]) => {
      const own = [...usage.keys()].filter((one) => one.pod === pod);
      const restBytes = own.reduce((bytes, one) => bytes - bytesOf(pod, one.name), bytesOf(pod));
      return isAsPlanned(bytesOf(pod, name), amount, workers) && restBytes >= 0 && restBytes < sandboxBytes;
    });
  });
}
