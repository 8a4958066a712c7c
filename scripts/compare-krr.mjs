// Runs `evictrank review` and KRR, one after the other, on the same week of one Prometheus.
//   node scripts/compare-krr.mjs URL COMMAND…          COMMAND starts an installed KRR: krr, or python krr.py
// KRR lists workloads through the Kubernetes API. A server on loopback lists those of the review, so no cluster is needed.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const [url, ...krr] = process.argv.slice(2);
if (url === undefined || krr.length === 0) {
  console.error('usage: node scripts/compare-krr.mjs PROMETHEUS_URL KRR_COMMAND…');
  process.exit(2);
}
const mebibyte = 1_048_576;
/** Numbers that differ by less count as equal. */
const sameRatio = 0.1;

/** What Prometheus has done since it started, for all of its clients and rules. */
async function prometheusTotals() {
  const text = await (await fetch(`${url}/metrics`)).text();
  const requests = text.matchAll(
    /^prometheus_http_requests_total\{.*"\/api\/v1\/query(?:_range)?"\} (\S+)$/gm,
  );
  return {
    seconds: Number(/^process_cpu_seconds_total (\S+)$/m.exec(text)?.[1]),
    queries: [...requests].reduce((sum, [, count]) => sum + Number(count), 0),
  };
}

/** Of the programs that have ended, on Linux (cutime and cstime in proc_pid_stat(5), in ticks of 10 ms). */
function childSeconds() {
  const [user, system] = readFileSync('/proc/self/stat', 'utf8').split(') ')[1].split(' ').slice(13, 15);
  return (Number(user) + Number(system)) / 100;
}

/** Runs a program that prints JSON, and measures the CPU time that it and Prometheus take. */
async function measure(command, ...args) {
  const [startMs, startOwn, before] = [performance.now(), childSeconds(), await prometheusTotals()];
  const child = spawn(command, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text) => {
    output += text;
  });
  const [status] = await once(child, 'close');
  if (status !== 0) throw new Error(`${command} failed with exit code ${status}`);
  const seconds = (performance.now() - startMs) / 1000;
  const after = await prometheusTotals();
  return {
    seconds,
    own: childSeconds() - startOwn,
    cpu: after.seconds - before.seconds,
    queries: after.queries - before.queries,
    answer: JSON.parse(output.slice(output.indexOf('{'))),
  };
}

/** Objects as the Kubernetes API lists them, with only the fields that KRR reads. */
function kubernetesObjects(workloads) {
  const lists = { deployments: [], statefulsets: [], daemonsets: [], cronjobs: [], jobs: [] };
  for (const { namespace, workload: name, workloadKind, containers } of workloads) {
    const memory = (bytes) => (bytes ? { memory: String(bytes) } : {});
    const podSpec = {
      containers: containers.map((one) => ({
        name: one.name,
        resources: { requests: memory(one.requestBytes), limits: memory(one.limitBytes) },
      })),
    };
    const template = { metadata: {}, spec: podSpec };
    const spec =
      workloadKind === 'CronJob'
        ? { schedule: '@hourly', jobTemplate: { spec: { template } } }
        : { selector: { matchLabels: { app: name } }, serviceName: name, template };
    lists[`${workloadKind.toLowerCase()}s`]?.push({ metadata: { namespace, name, uid: name }, spec });
  }
  const memoryTarget = { type: 'Utilization', averageUtilization: 80 };
  lists.horizontalpodautoscalers = workloads
    .filter(({ noRecommendation }) => noRecommendation?.startsWith('scaled on memory'))
    .map(({ namespace, workload: name, workloadKind: kind }) => ({
      metadata: { namespace, name },
      spec: {
        maxReplicas: 10,
        scaleTargetRef: { kind, name },
        metrics: [{ type: 'Resource', resource: { name: 'memory', target: memoryTarget } }],
      },
      status: { desiredReplicas: 1, currentMetrics: [], conditions: [] },
    }));
  return lists;
}

const program = fileURLToPath(new URL('../dist/main.js', import.meta.url));
const review = [program, 'review', `--prometheus.url=${url}`, '--output=json', '--window.cache=none'];
const sameMargin = await measure(process.execPath, ...review, '--review.margin=15%');
const own = await measure(process.execPath, ...review);
// KRR sizes containers, so listing a workload without them would count against it.
const reviewed = own.answer.workloads.filter(
  ({ workloadKind: kind, namespace, containers }) =>
    containers.length > 0 &&
    ['Deployment', 'StatefulSet', 'DaemonSet', 'CronJob'].includes(kind) &&
    namespace !== 'kube-system',
);

const objects = kubernetesObjects(reviewed);
const api = createServer((request, response) => {
  const items = objects[new URL(request.url, 'http://x').pathname.split('/').at(-1)];
  response.writeHead(items === undefined ? 404 : 200, { 'content-type': 'application/json' });
  response.end(JSON.stringify(items === undefined ? { code: 404 } : { metadata: {}, items }));
}).listen(0, '127.0.0.1');
await once(api, 'listening');
const folder = await mkdtemp(join(tmpdir(), 'evictrank-krr-'));
const kubeconfig = join(folder, 'config');
await writeFile(
  kubeconfig,
  JSON.stringify({
    'current-context': 'compared',
    contexts: [{ name: 'compared', context: { cluster: 'compared', user: 'nobody' } }],
    clusters: [{ name: 'compared', cluster: { server: `http://127.0.0.1:${api.address().port}` } }],
    users: [{ name: 'nobody', user: {} }],
  }),
);
let other;
try {
  // The first start of KRR fills caches, which must not count.
  execFileSync(krr[0], [...krr.slice(1), '--help']);
  // With --quiet, KRR doesn't look up its latest version and its greeting on the internet.
  const flags = ['--quiet', '--formatter=json', `--kubeconfig=${kubeconfig}`, `--prometheus-url=${url}`];
  other = await measure(...krr, 'simple', ...flags, '--history_duration=168');
} finally {
  api.close();
  await rm(folder, { recursive: true });
}

const sums = new Map();
for (const { object, recommended } of other.answer.scans) {
  const key = `${object.namespace}/${object.kind}/${object.name}`;
  // KRR returns `?` if it recommends nothing.
  sums.set(key, (sums.get(key) ?? 0) + Number(recommended.requests.memory.value ?? Number.NaN));
}
const nameOf = (one) => `${one.namespace}/${one.workloadKind}/${one.workload}`;
const withSameMargin = new Map(sameMargin.answer.workloads.map((one) => [nameOf(one), one]));
const rows = reviewed.map((one) => {
  const name = nameOf(one);
  const krrBytes = sums.get(name);
  return {
    ...one,
    name,
    ownBytes: one.recommendedRequestBytes ?? undefined,
    sameMarginBytes: withSameMargin.get(name)?.recommendedRequestBytes ?? undefined,
    krrBytes: Number.isFinite(krrBytes) ? krrBytes : undefined,
  };
});
const both = rows.filter(({ ownBytes, krrBytes }) => ownBytes !== undefined && krrBytes !== undefined);
const isSame = (a, b) => Math.abs(a - b) <= Math.max(a, b) * sameRatio;
const agreeing = (field) => both.filter((row) => isSame(row[field], row.krrBytes)).length;
const mi = (bytes) => (bytes === undefined || bytes === null ? 'none' : `${Math.ceil(bytes / mebibyte)}Mi`);
const countOf = (field) => rows.filter((row) => row[field] !== undefined).length;
const totalOf = (field) => both.reduce((sum, row) => sum + row[field] * row.replicas, 0);
const inSeconds = (seconds) => `${seconds.toFixed(1)} s`;
const inGibibytes = (bytes) => `${(bytes / 1024 / mebibyte).toFixed(0)} GiB`;
const line = (title, a, b, format = String) =>
  `| ${title} | ${format(a)} | ${format(b)} | ${((100 * a) / b).toFixed(0)}% |`;

console.log(`| | evictrank | KRR | share |
| --- | ---: | ---: | ---: |
${line('time', own.seconds, other.seconds, inSeconds)}
${line('own CPU time', own.own, other.own, inSeconds)}
${line('CPU time of Prometheus', own.cpu, other.cpu, inSeconds)}
${line('queries', own.queries, other.queries)}
${line(`workloads with a recommendation, of ${rows.length}`, countOf('ownBytes'), countOf('krrBytes'))}
${line(`requests of the ${both.length} that both size`, totalOf('ownBytes'), totalOf('krrBytes'), inGibibytes)}

${agreeing('ownBytes')} are within ${100 * sameRatio}%, and ${agreeing('sameMarginBytes')} with KRR's margin. These differ even then:

| workload | request | peak | evictrank | with KRR's margin | KRR |
| --- | ---: | ---: | ---: | ---: | ---: |`);
for (const row of rows.filter((one) => !isSame(one.sameMarginBytes, one.krrBytes))) {
  const { name, requestBytes, peakBytes, ownBytes, sameMarginBytes, krrBytes, setBy, noRecommendation } = row;
  const why = noRecommendation ?? setBy?.replaceAll('_', ' ');
  const ownText = `${mi(ownBytes)}${why ? ` (${why})` : ''}`;
  console.log(
    `| \`${name}\` | ${mi(requestBytes)} | ${mi(peakBytes)} | ${ownText} | ${mi(sameMarginBytes)} | ${mi(krrBytes)} |`,
  );
}
