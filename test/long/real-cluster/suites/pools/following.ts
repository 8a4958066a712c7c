/** The part of the suite that follows the advice of reviews. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { KubernetesApi } from '../../kubernetes-api.ts';
import { writeProofSection } from '../../proof-sections.ts';
import { readAdvice } from './advice.ts';
import { generateCluster } from './cluster.ts';
import { failuresOf, harmText, proofOf, rowOf, type Trial, tableHead } from './result.ts';
import { openCluster } from './scheduling.ts';
import { followAdvice, healthyState } from './trial.ts';

/** @param range the first and the last seed. Only the default seeds write their result to README.md. */
export async function followReviews(
  api: KubernetesApi,
  root: string,
  range: readonly number[],
): Promise<void> {
  const [first = 1, last = first] = range.length > 0 ? range : [1, 8];
  const trials: Trial[] = [];
  console.log(tableHead);
  for (let seed = first; seed <= last; seed++) {
    const trial = await runTrial(seed, api);
    // The logs of a failed run are kept.
    writeFileSync(join(root, `seed-${seed}.log`), JSON.stringify(trial));
    console.log(rowOf(trial));
    trials.push(trial);
  }
  const { gitVersion } = await api.get<{ gitVersion: string }>('/version');
  if (range.length === 0) writeProofSection('advice', proofOf(trials, gitVersion));
  console.log(`\nFor the section "Placement" of docs/evidence.md: ${harmText(trials)}`);
  const failures = failuresOf(trials);
  if (failures.length > 0) throw new Error(failures.join('\n'));
}

async function runTrial(seed: number, api: KubernetesApi): Promise<Trial> {
  const cluster = generateCluster(seed);
  const schedule = await openCluster(cluster, api);
  const today = await healthyState(cluster, schedule);
  const advice = await readAdvice(today.nodes, today.pods);
  const harms = await followAdvice(today, advice, schedule);
  await schedule([], []);
  for (const { name } of cluster.nodes) await api.remove(`/api/v1/nodes/${name}`);
  return { seed, today, advice, harms };
}
