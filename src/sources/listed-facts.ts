/** What the Kubernetes API adds to the facts that the series lack. */

import { type ObjectLister, type Resource, templateResources } from '../base/kubernetes/listed-objects.ts';
import type { FactId, Unchecked } from '../rank/inputs/facts/catalogue.ts';

const resourcesOf: Readonly<Partial<Record<FactId, readonly Resource[]>>> = {
  horizontal_autoscalers: ['horizontalpodautoscalers'],
  vertical_autoscalers: ['verticalpodautoscalers'],
  limit_ranges: ['limitranges'],
  quotas: ['resourcequotas'],
  deployment_owners: ['deployments'],
  job_owners: ['jobs', 'cronjobs'],
  init_containers: templateResources,
  templates: ['cronjobs'],
  pools: ['nodes'],
  budgets: ['poddisruptionbudgets'],
};

/** Returns the facts that stay unchecked once the API has been asked. Their step is then about the API. */
export async function withoutListed(
  unchecked: readonly Unchecked[],
  list: ObjectLister | undefined,
): Promise<readonly Unchecked[]> {
  if (list === undefined) return unchecked;
  const left = unchecked.map(async (one): Promise<Unchecked[]> => {
    const resources = resourcesOf[one.fact];
    if (resources === undefined) return [one];
    const listings = await Promise.all(resources.map(list));
    const at = listings.findIndex(({ failure }) => failure !== undefined);
    const { failure, isDenied } = listings[at] ?? {};
    if (failure !== undefined) {
      const step = isDenied
        ? `get permission to list ${resources[at]}`
        : 'use the context of this cluster, and choose it with --cluster';
      return [{ ...one, reason: `${one.reason}, and ${failure}`, step }];
    }
    // Requests are sized from series, so the templates can only show that there is nothing to miss.
    if (one.fact !== 'init_containers') return [];
    const templates = await Promise.all(templateResources.map(list));
    const hasAny = templates.some(({ objects }) => objects?.some(({ hasInitRequest }) => hasInitRequest));
    return hasAny ? [{ ...one, needsSeries: true }] : [];
  });
  return (await Promise.all(left)).flat();
}
