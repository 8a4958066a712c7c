import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ChildServer, startChildServer } from '../../demo/child-server.ts';
import { findFreePort } from '../../demo/loopback.ts';
import { remoteWrite, type WrittenSeries } from '../../demo/remote-write.ts';
import { requireTool } from '../../demo/tools.ts';

/** A real VictoriaMetrics that holds exactly the given series. Stop it in `afterAll`. */
export async function startVictoriaMetricsWith(
  series: Iterable<WrittenSeries>,
  flags: readonly string[] = [],
): Promise<ChildServer & { readonly url: string }> {
  const program = requireTool('victoriaMetrics');
  const folder = await mkdtemp(join(tmpdir(), 'evictrank-victoria-'));
  const address = `127.0.0.1:${await findFreePort()}`;
  const url = `http://${address}`;
  const server = await startChildServer({
    name: 'VictoriaMetrics',
    command: program,
    args: [`-storageDataPath=${folder}`, `-httpListenAddr=${address}`, ...flags],
    readyUrl: `${url}/health`,
    folder,
  });
  try {
    await remoteWrite(series, { url });
    // Queries find samples only after a flush.
    await fetch(`${url}/internal/force_flush`);
  } catch (error) {
    await server.stop();
    throw error;
  }
  return { ...server, url };
}
