import { vi } from 'vitest';
import { startProcess, type TestProcess } from '../../support/process.ts';
import { startWireBackend } from '../../support/wire-backend.ts';
import { smallCluster } from '../../support/wire-cluster.ts';

/** The stages of a refresh in which the service may be stopped. */
export const stages: [name: string, morePods: number, moment: RegExp][] = [
  ['waits for an answer', 0, /"msg":"listening"/],
  ['joins the answers', 5_000, /"stage":"join"/],
  ['writes the metrics', 5_000, /"stage":"render"/],
];

/** Starts the service, and waits until its log matches. Without more pods, it waits for a query, which is never answered. */
export async function startUntil(moment: RegExp, morePods: number): Promise<TestProcess> {
  const neverAnswer = vi.fn();
  const backend = await startWireBackend(
    morePods === 0 ? neverAnswer : smallCluster(undefined, { morePods }),
  );
  const service = startProcess([
    ...['serve', `--prometheus.url=${backend.url}`, '--web.listen-address=127.0.0.1:0'],
    ...['--log.level=debug', '--window.duration=2h'],
  ]);
  await service.outputWhen(moment);
  if (morePods === 0) await vi.waitUntil(() => neverAnswer.mock.calls.length > 0, { timeout: 60_000 });
  return service;
}
