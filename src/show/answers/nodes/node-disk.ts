import { z } from 'zod';
import { answerSchemas, time } from '../schema.ts';

export const diskSignal = z.enum([
  'nodefs.available',
  'nodefs.inodesFree',
  'imagefs.available',
  'imagefs.inodesFree',
]);

export const nodeDisk = z
  .object({
    signal: diskSignal,
    points: z
      .array(z.object({ at: time, available: z.number().describe('In the unit of the signal.') }))
      .describe('Each minute of the hour, oldest first. Empty if Prometheus does not have the filesystem.'),
  })
  .register(answerSchemas, { id: 'NodeDisk' });
export type NodeDisk = z.infer<typeof nodeDisk>;
