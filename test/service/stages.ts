import { startProcess, type TestProcess } from '../support/process.ts';
import { startWireBackend } from '../support/wire-backend.ts';
import { smallCluster } from '../support/wire-cluster.ts';

/** The stages of a refresh in which the service may be stopped. */
export const stages: [name: string, morePods: number, moment: RegExp][] = [
  ['waits for an answer', 0, /"stage":"collect"/],
  ['joins the answers', 5_000, /"stage":"join"/],
  ['writes the metrics', 5_000, /"stage":"render"/],
];

/** Starts the service, and waits until its log matches. Without more pods, the backend never answers. */
export async function startUntil(moment: RegExp, morePods: number): Promise<TestProcess> {
  const backend = await startWireBackend(
    morePods === 0 ? () => undefined : smallCluster(undefined, { morePods }),
  );
  const service = startProcess([
    ...['serve', `--prometheus.url=${backend.url}`, '--web.listen-address=127.0.0.1:0'],
    ...['--log.level=debug', '--window.duration=2h'],
  ]);
  await service.outputWhen(moment);
  return service;
}
