/** Two small weeks with the same series. In one of them, each rollout changed a request. */
import type { DemoPod } from '../../demo/cluster/description.ts';
import { makeSystemCluster } from '../system/cluster.ts';
import { writeDataFolder } from '../system/store/data-folder.ts';
import { stackSeries, storedSpan } from '../system/store/stack-series.ts';

const smallPods = 300;

export function writeSmallStore(folder: string, hasChanges: boolean): void {
  const cluster = makeSystemCluster(smallPods);
  const pods = hasChanges ? cluster.pods.map(withEarlierRequest) : cluster.pods;
  writeDataFolder(folder, stackSeries({ ...cluster, pods }), storedSpan);
}

/** A pod that was replaced requested half as much as its successor. */
function withEarlierRequest(pod: DemoPod): DemoPod {
  if (pod.deletedMs === undefined || pod.end !== undefined) return pod;
  const containers = pod.containers.map(({ requests, ...container }) => ({
    ...container,
    requests: { ...requests, memoryBytes: requests.memoryBytes && requests.memoryBytes / 2 },
  }));
  return { ...pod, containers };
}
