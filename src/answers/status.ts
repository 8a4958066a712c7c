import { z } from 'zod';
import { problemKinds } from '../cluster/problem.ts';
import { countsOf, currentProblems, freshnessOf } from '../service/refresh-state.ts';
import { operation } from '../service/routes/operation.ts';
import { answerSchemas, time } from './schema.ts';

const status = z
  .object({
    version: z.string(),
    ready: z.boolean(),
    stale: z.boolean(),
    lastRefresh: z.object({
      outcome: z.enum(['ok', 'failed']).nullable(),
      error: z.string().nullable(),
      durationSeconds: z.number().nullable(),
      finishedAt: time.nullable(),
    }),
    data: z
      .object({
        evaluatedAt: time,
        ageSeconds: z.number(),
        windowSeconds: z.number(),
        windowCoverageRatio: z.number(),
        nodes: z.int(),
        incompleteNodes: z.int(),
        pods: z.int(),
        inputs: z.array(
          z.object({
            id: z.string(),
            outcome: z.enum(['ok', 'empty', 'failed']),
            source: z.string().nullable(),
            series: z.int(),
            error: z.string().nullable(),
          }),
        ),
        problems: z.array(
          z.object({
            kind: z.enum(problemKinds),
            subject: z.string(),
            message: z.string(),
            remedy: z.string(),
          }),
        ),
      })
      .nullable(),
  })
  .register(answerSchemas, { id: 'Status' });
export type Status = z.infer<typeof status>;

/** State of the service and its data. */
export const getStatus = operation({
  id: 'getStatus',
  method: 'get',
  path: '/api/v1/status',
  summary: 'Age of the data, inputs, and problems',
  answer: status,
  answerTo(_given, deps) {
    const state = deps.state();
    const { snapshot, lastFinishedAtMs } = state;
    const { ageMs = 0, isStale } = freshnessOf(state, deps);
    return {
      version: deps.version,
      ready: !isStale,
      stale: isStale,
      lastRefresh: {
        outcome: state.lastOutcome,
        error: state.lastError,
        durationSeconds: state.lastDurationSeconds,
        finishedAt: lastFinishedAtMs === undefined ? undefined : new Date(lastFinishedAtMs).toISOString(),
      },
      data: snapshot && {
        evaluatedAt: new Date(snapshot.evaluatedAtMs).toISOString(),
        ageSeconds: ageMs / 1000,
        windowSeconds: snapshot.windowSeconds,
        windowCoverageRatio: snapshot.windowCoverageRatio,
        ...countsOf(snapshot),
        inputs: snapshot.inputs,
        problems: currentProblems(state).map(({ nodes: _nodes, cluster: _cluster, ...problem }) => problem),
      },
    };
  },
});
