/** Lets a real Prometheus scrape evictrank as OpenShift's monitoring of user workloads would. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { compareText } from '../../../../../src/base/foundation/text.ts';
import { type KubernetesObject, only } from '../../../../deploy/helm.ts';
import { type ObserverOptions, prometheusUrl } from '../../observers.ts';
import { until } from '../../processes.ts';

type Labels = Readonly<Record<string, string>>;

const targetsFile = (root: string): string => join(root, 'evictrank-targets.json');

/**
 * The job `evictrank` imitates the Prometheus operator with `overrideHonorLabels` and `enforcedNamespaceLabel`
 * (its pkg/namespacelabeler). The job `honored` scrapes the same target for comparison.
 */
export function enforcedScraping(
  root: string,
  objects: readonly KubernetesObject[],
): Pick<ObserverOptions, 'moreJobs' | 'ruleFiles'> {
  const rules = join(root, 'rules.json');
  writeFileSync(rules, JSON.stringify(only(objects, 'PrometheusRule').spec));
  writeFileSync(targetsFile(root), '[]');
  const relabelings = only(objects, 'ServiceMonitor').spec.endpoints[0].metricRelabelings.map(
    ({ sourceLabels, targetLabel, ...rest }: Record<string, unknown>) => ({
      ...rest,
      source_labels: sourceLabels,
      target_label: targetLabel,
    }),
  );
  const discovery = { file_sd_configs: [{ files: [targetsFile(root)], refresh_interval: '5s' }] };
  const enforcement = { target_label: 'namespace', replacement: 'monitoring' };
  return {
    ruleFiles: [rules],
    moreJobs: [
      { job_name: 'honored', ...discovery, honor_labels: true },
      { job_name: 'evictrank', ...discovery, metric_relabel_configs: [...relabelings, enforcement] },
    ],
  };
}

export function startScraping(root: string, address: string): void {
  const labels = { namespace: 'monitoring', pod: 'evictrank-0', container: 'evictrank' };
  writeFileSync(targetsFile(root), JSON.stringify([{ targets: [address], labels }]));
}

/** Waits until both jobs have the same series. */
export async function untilLabelsRestored(): Promise<void> {
  await until('the restored labels', 120, async () => {
    const [restored, honored] = await Promise.all([seriesOf('evictrank'), seriesOf('honored')]);
    assert.ok(honored.some((labels) => labels.includes('"namespace":"shop"')));
    assert.deepEqual(restored, honored);
    return true;
  });
}

async function seriesOf(job: string): Promise<readonly string[]> {
  const query = new URLSearchParams({ query: `{__name__=~"evictrank_.+", job="${job}"}` });
  const response = await fetch(`${prometheusUrl}/api/v1/query?${query}`);
  const { data } = (await response.json()) as { data: { result: { metric: Labels }[] } };
  return data.result.map(({ metric }) => JSON.stringify({ ...metric, job: undefined })).sort(compareText);
}
