/** Keeps bookmarks and links of earlier releases working. */
import type { Address } from './address.ts';

const scenarioParameters = ['extra-node-usage', 'threshold', 'minimum-reclaim', 'pod'];

/** Column headings by view and earlier sort name. */
const headings: Readonly<Record<string, string>> = {
  'nodes node': 'Node',
  'nodes headroom': 'Headroom',
  'nodes first': 'Next eviction',
  'workloads workload': 'Workload',
  'workloads kind': 'Kind',
  'workloads replicas': 'Pods',
  'workloads request': 'Request',
  'workloads peak': 'Peak',
  'workloads recommended': 'Recommended',
  'workloads effect': 'Total change',
};

export function currentAddress(address: Address): Address {
  const { path } = address;
  const [view = 'nodes'] = path;
  const parameters = new URLSearchParams(address.parameters);
  if (view === 'nodes' && path.length === 2 && scenarioParameters.some((name) => parameters.has(name))) {
    return { ...address, path: [...path, 'simulate'] };
  }
  const [, sign, name] = /^(-?)(.*)/.exec(parameters.get('sort') ?? '') ?? [];
  const heading = headings[`${view} ${name}`];
  if (heading !== undefined) parameters.set('sort', `${sign}${heading}`);
  return { ...address, parameters };
}
