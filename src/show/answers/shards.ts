import { z } from 'zod';
import { answerSchemas } from './schema.ts';

export const shardList = z
  .object({ shards: z.array(z.object({ name: z.string(), clusters: z.array(z.string()) })) })
  .register(answerSchemas, { id: 'ShardList' });
export type ShardList = z.infer<typeof shardList>;
