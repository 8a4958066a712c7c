import { z } from 'zod';
import { availablePoints } from '../../../explain/incidents/past-shortage.ts';
import { filesystemOf } from '../../../rank/cluster/pods/disk-and-pids.ts';
import { collectDiskHour } from '../../../rank/inputs/incidents/node-hour.ts';
import { diskSignal, nodeDisk } from '../../answers/nodes/node-disk.ts';
import { at, name } from '../../answers/schema.ts';
import { findNode, operation, snapshotAt } from './operation.ts';

const stepMs = 60_000;

export const getNodeDisk = operation({
  id: 'getNodeDisk',
  method: 'get',
  path: '/api/v1/nodes/{node}/disk',
  summary: 'Disk space or inodes available on a node in the last hour',
  pathParameters: z.strictObject({ node: name }),
  query: z.strictObject({ cluster: name.optional(), at, signal: diskSignal.default('nodefs.available') }),
  answer: nodeDisk,
  problems: [404],
  async answerTo({ node, cluster, at, signal }, deps) {
    const snapshot = await snapshotAt(deps, at, { node, cluster });
    const ranked = findNode(snapshot, node, cluster);
    const timeMs = snapshot.evaluatedAtMs;
    return deps.past.ask(
      `disk ${ranked.node.cluster} ${node} ${signal} ${timeMs}`,
      async ({ client, scope }) => {
        const filesystem = filesystemOf(signal) ?? 'nodefs';
        const hour = await collectDiskHour(ranked.node, filesystem, { client, scope, timeMs }, stepMs);
        return { signal, points: availablePoints(ranked, signal, hour) };
      },
    );
  },
});
