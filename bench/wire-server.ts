import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { isDeepStrictEqual, parseArgs } from 'node:util';
import { createGzip } from 'node:zlib';
import { type BenchPod, briefPods, lastingPods, makeCluster } from './cluster.ts';
import { matrixBody, ruleFor, vectorHead, vectorRows, vectorTail, wireRules } from './wire-answers.ts';
import { serveKubernetes } from './wire-kubernetes.ts';
import { ledgerRows } from './wire-ledger.ts';
import type { Row, WireRule } from './wire-rule.ts';

/** Prepared answers to each instant query, for different times, one for each refresh in turn. */
const variants = 3;

/**
 * A process that answers the queries of a refresh like a Prometheus with a cluster of the given size: the same JSON,
 * compressed with gzip. Answers about most pods are prepared, so that they take no time while a refresh is measured; their
 * samples have the time of preparation. It also serves that cluster's Kubernetes API. `start-wire-server.ts` has the options.
 *
 * With `--start-ms`, its time is that of the latest query, or of `GET /clock/MILLISECONDS`.
 */
export async function run(args: string[]): Promise<void> {
  const text = { type: 'string' } as const;
  const options = {
    port: text,
    pods: text,
    nodes: text,
    'kubernetes-port': text,
    folder: text,
    'start-ms': text,
  };
  const { values } = parseArgs({ args, options });
  const size = { pods: Number(values.pods), nodes: Number(values.nodes) };
  const hasGivenClock = values['start-ms'] !== undefined;
  const startedMs = Number(values['start-ms'] ?? Date.now());
  let latestMs = startedMs;
  let refreshes = 0;
  const cluster = { ...makeCluster(size), pastUntilMs: startedMs };
  const place = { port: Number(values['kubernetes-port']), folder: values.folder ?? '' };
  await serveKubernetes(cluster, place, hasGivenClock ? () => latestMs : Date.now);
  const lasting = lastingPods(cluster);
  const prepared = new Map<WireRule, readonly Buffer[]>();
  for (const rule of wireRules) {
    if ([...rule.rows(lasting, startedMs)].length === 0) continue;
    const bodies: Buffer[] = [];
    for (let i = 0; i < (isChanging(rule) ? variants : 1); i++) {
      const timeMs = startedMs + i * 60_000;
      bodies.push(await packed(vectorRows(rule.rows(lasting, timeMs), timeMs)));
    }
    prepared.set(rule, bodies);
  }
  const head = await packed([vectorHead]);
  const nothing = Buffer.alloc(0);
  const byName = new Map(cluster.pods.map((pod) => [pod.name, pod]));
  const byNode = Map.groupBy(lasting.pods, ({ node }) => node);

  function advanceTo(timeMs: number): void {
    if (timeMs > latestMs) [latestMs, refreshes] = [timeMs, refreshes + 1];
  }

  /** Only new pods are queried by uid. The exporter of disk usage names the node. Undefined if the query is about all pods. */
  function podsNamedIn(query: string, brief: readonly BenchPod[]): readonly BenchPod[] | undefined {
    const names = /(?:pod|uid|node_name)=~?"([^"]+)"/.exec(query)?.[1]?.replaceAll('\\', '').split('|');
    if (names === undefined) return undefined;
    const named = new Set(names);
    return [
      ...names.flatMap((name) => byName.get(name) ?? byNode.get(name) ?? []),
      ...brief.filter(({ name, uid, node }) => [name, uid, node].some((one) => named.has(one))),
    ];
  }

  /** Earlier times get other values, so that some nodes grow. */
  function rowsOfPart(query: string, part: number, brief: readonly BenchPod[], timeMs: number): Row[] {
    const pods = podsNamedIn(query, brief) ?? [];
    const atMs = timeMs - 60_000 * Number(/ offset (\d+)m/.exec(query)?.[1] ?? 0);
    const namespaces = /namespace=~?"([^"]+)"/.exec(query)?.[1]?.replaceAll('\\', '').split('|');
    return [...(ruleFor(query)?.rows({ ...cluster, pods }, atMs) ?? [])]
      .filter(([{ namespace = '' }]) => namespaces?.includes(namespace) ?? true)
      .map(([labels, value]) => [{ ...labels, evictrank_part: String(part) }, value]);
  }

  async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (request.method === 'GET') {
      advanceTo(Number(request.url?.split('/clock/')[1]));
      response.end('ready');
      return;
    }
    const form = new URLSearchParams(await bodyOf(request));
    const query = form.get('query') ?? '';
    response.sendDate = !hasGivenClock;
    response.setHeader('Content-Type', 'application/json');
    response.setHeader('Content-Encoding', 'gzip');
    if (request.url === '/api/v1/query_range') {
      const [startMs = 0, endMs = 0, stepMs = 1] = ['start', 'end', 'step'].map(
        (name) => Number(form.get(name)) * 1000,
      );
      const pieces = matrixBody(query, cluster, { startMs, endMs, stepMs });
      await pipeline(Readable.from(pieces), createGzip({ level: 1 }), response);
      return;
    }
    const ofLedger = ledgerRows(query, cluster);
    if (ofLedger !== undefined) {
      const atMs = Number(form.get('time')) * 1000;
      const parts = [head, await packed([...vectorRows(ofLedger(atMs), atMs), vectorTail])];
      response.end(Buffer.concat(parts));
      return;
    }
    const joined = partsOf(query);
    const rule = joined.length > 0 ? undefined : ruleFor(query);
    const bodies = (rule && prepared.get(rule)) ?? [];
    const timeMs = Number(form.get('time')) * 1000;
    advanceTo(timeMs);
    const brief = briefPods(cluster, timeMs);
    const node = /kube_node_info\{node=~?"([^"|]+)"/.exec(query)?.[1]?.replaceAll('\\', '');
    const nodes = node === undefined ? brief.nodes : cluster.nodes.filter(({ name }) => name === node);
    const asked = node === undefined ? podsNamedIn(query, brief.pods) : [];
    const rows =
      rule?.rows({ ...brief, nodes, pods: asked ?? brief.pods }, timeMs) ??
      joined.flatMap((part, i) => rowsOfPart(part, i, brief.pods, timeMs));
    const lastingRows = asked === undefined ? (bodies[refreshes % bodies.length] ?? nothing) : nothing;
    const separator = lastingRows.length > 0 ? ',' : '';
    const rest = await packed([...vectorRows(rows, timeMs, separator), vectorTail]);
    // Several gzip files in a row are one.
    response.end(Buffer.concat([head, lastingRows, rest]));
  }

  const server = createServer((request, response) => {
    answer(request, response).catch((error: unknown) => response.destroy(error as Error));
  });
  server.listen(Number(values.port), '127.0.0.1');
}

/** The queries that share a request; none if it has only one. */
function partsOf(query: string): string[] {
  const parts = query.split(/, "evictrank_part", "\d+", "", ""\)(?: or )?/).slice(0, -1);
  return parts.map((part) => part.slice('label_replace('.length));
}

function isChanging({ rows }: WireRule): boolean {
  const small = makeCluster({ pods: 100, nodes: 4 });
  return !isDeepStrictEqual([...rows(small, 0)], [...rows(small, 60_000)]);
}

async function packed(pieces: Iterable<string>): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of Readable.from(pieces).pipe(createGzip({ level: 1 })))
    chunks.push(chunk as Buffer);
  return Buffer.concat(chunks);
}

async function bodyOf(request: IncomingMessage): Promise<string> {
  let text = '';
  for await (const chunk of request.setEncoding('utf8')) text += chunk as string;
  return text;
}
