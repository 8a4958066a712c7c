import type { Sample } from '../../../base/prometheus/client.ts';
import type { QueryScope } from '../queries/scope.ts';

/** A CronJob names each Job after itself and the minute of the run (kubernetes `pkg/controller/cronjob/utils.go`). */
const runName = /^(.+)-\d{8}$/;

/**
 * Returns the rows of `kube_job_owner` for these Jobs. If Prometheus has none, a command makes them from the Kubernetes API.
 * That has deleted most Jobs of the week, so their CronJobs are found by name.
 */
export async function withListedOwners(
  stored: readonly Sample[],
  jobNames: readonly string[],
  { list, labels: { ksm: keys } }: QueryScope,
): Promise<readonly Sample[]> {
  if (list === undefined || stored.length > 0 || jobNames.length === 0) return stored;
  const [jobs, cronJobs] = await Promise.all([list('jobs'), list('cronjobs')]);
  const cluster =
    keys.cluster === undefined ? {} : { [keys.cluster]: jobs.cluster ?? cronJobs.cluster ?? '' };
  const rowOf = (namespace: string, job_name: string, owner_kind: string, owner_name: string): Sample => ({
    labels: { ...cluster, [keys.namespace]: namespace, job_name, owner_kind, owner_name },
    value: 1,
  });
  const wanted = new Set(jobNames);
  const listed = (jobs.objects ?? []).filter(({ name }) => wanted.has(name));
  const known = new Set(listed.map(({ namespace, name }) => `${namespace}/${name}`));
  const byName = Map.groupBy(cronJobs.objects ?? [], ({ name }) => name);
  return [
    ...listed.flatMap(({ namespace, name, owner }) =>
      owner ? rowOf(namespace, name, owner.kind, owner.name) : [],
    ),
    ...[...wanted].flatMap((job) =>
      (byName.get(runName.exec(job)?.[1] ?? '') ?? [])
        .filter(({ namespace }) => !known.has(`${namespace}/${job}`))
        .map(({ namespace, name }) => rowOf(namespace, job, 'CronJob', name)),
    ),
  ];
}
