import { describe, expect, it } from 'vitest';
import { allInputs } from '../../../src/rank/inputs/catalogue/catalogue.ts';
import { stagedInputs } from '../../../src/rank/inputs/catalogue/detail-inputs.ts';
import { byDefault, type Page, type ScrapeJob, withSettings } from './collectors.ts';

/** The first source of each input. The others stand in for it. */
const wanted = [
  ...Object.values(allInputs).map(({ sources }) => sources[0].metric),
  ...Object.values(stagedInputs).map(({ metric }) => metric),
].flatMap((text) => text.match(/\b(kube|container)_[a-z_]+/g) ?? []);

/** kube-scheduler's, and one that only adds a column to the page of a pod. */
const notNeeded = /^kube_pod_(resource_request|restart_policy)$/;

interface Rule {
  readonly source_labels: readonly string[];
  readonly regex: string;
  readonly action: string;
}

/** For a series without other labels, as that of a pod's cgroup has no container and no image. */
function isStored(metric: string, jobs: readonly ScrapeJob[]): boolean {
  const page: Page = metric.startsWith('kube_') ? 'kube-state-metrics' : 'cadvisor';
  const rules = jobs.find((job) => job.page === page)?.rules as readonly Rule[];
  return rules.every(({ source_labels: labels, regex, action }) => {
    const text = labels.map((label) => (label === '__name__' ? metric : '')).join(';');
    return new RegExp(`^(?:${regex})$`).test(text) === (action === 'keep');
  });
}

describe.each(['grafana-with-settings', 'azure-with-settings'] as const)('%s', (id) => {
  it('stores every series that an input reads', () => {
    const needed = [...new Set(wanted)].filter((name) => !notNeeded.test(name));
    expect(needed).toContain('container_memory_max_usage_bytes');
    expect(needed.filter((metric) => !isStored(metric, withSettings[id]))).toEqual([]);
  });
});

it.each(['grafana-with-settings', 'azure-with-settings', 'google-with-settings'] as const)(
  '%s stores the labels of pools and teams',
  (id) => {
    const metrics = ['kube_node_labels', 'kube_pod_labels', 'kube_namespace_labels'];
    expect(metrics.filter((metric) => !isStored(metric, withSettings[id]))).toEqual([]);
  },
);

it("Google's rule stores what the rule in Google's manifest does, and all that an input reads of kube-state-metrics", () => {
  const kinds = ['daemonset', 'deployment', 'statefulset', 'namespace', 'persistentvolume', 'job'];
  const theirs = kinds.map((kind) => `kube_${kind}_created`);
  const manifest = byDefault['google-managed-with-kube-state-metrics'];
  expect(theirs.filter((metric) => !isStored(metric, manifest))).toEqual([]);
  const needed = [...theirs, ...wanted.filter((name) => name.startsWith('kube_'))];
  expect(needed.filter((metric) => !isStored(metric, withSettings['google-with-settings']))).toEqual([]);
});
