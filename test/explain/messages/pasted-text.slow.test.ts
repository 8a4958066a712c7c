import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { comparableSizes } from '../../../src/explain/messages/amounts.ts';
import { explainPastedText as explain } from '../../../src/explain/messages/findings.ts';
import { compareOrder, type RankedPods } from '../../../src/explain/messages/kubelet-log.ts';

const low = 'The node was low on resource: memory. Threshold quantity: 100Mi, available: 70124Ki. ';
const using = (who: string, usage: string, request: string) =>
  `${who} was using ${usage}, request is ${request}, has larger consumption of memory. `;
const over = low + using('Container api', '614404Ki', '128Mi');
const order = '"Eviction manager: pods ranked for eviction" pods=["jobs/a","web/b"]';
const reclaim = '"Eviction manager: attempting to reclaim" resourceName="ephemeral-storage"';
const recorded = (file: string) =>
  gunzipSync(
    readFileSync(new URL(`../../real-kubelets/kubernetes-1.34/disk/${file}.gz`, import.meta.url)),
  ).toString();

test.each([
  ['after a headline', `The node was low on resource: memory\n${over}`],
  ['without a period', over.slice(0, -2)],
  ['with no-break spaces', over.replaceAll(' ', '\u00a0')],
  ['in bold', over.replace('614404Ki', '**614404Ki**')],
  [
    'twice in a description',
    `Message: ${over}\nContainers:\n Exit Code: 137\nEvents:\n Warning Evicted 2m kubelet ${over}`,
  ],
])('reads a message %s', (_name, text) => {
  expect(explain(text)).toEqual(explain(over));
  expect(explain(text)).toMatchObject([{ named: [{ name: 'api', usage: '614404Ki', request: '128Mi' }] }]);
});

test('reads a message with a placeholder for the name', () => {
  expect(explain(over.replace('api', '<APP>'))).toMatchObject([
    { named: [{ name: '<APP>', request: '128Mi' }] },
  ]);
});

test('advises the highest usage among replicas, and says that this is unchecked', () => {
  const rows = Object.entries({ 'a-1': '300Mi', 'a-2': '819204Ki', 'b-1': '50Mi' }).map(
    ([pod, usage]) => `9m  Warning  Evicted  pod/${pod}  ${low}${using('Container main', usage, '0')}`,
  );
  expect(explain(rows.join('\n'))).toMatchObject(
    Object.entries({ 'a-1': '801Mi', 'a-2': '801Mi', 'b-1': '50Mi' }).map(([pod, request]) => ({
      pod,
      remedies: [expect.stringContaining(`${request}, plus the default margin`)],
      caveats: expect.arrayContaining([expect.stringContaining('unchecked')]),
    })),
  );
});

test('does not take a word of five letters for the suffix of a replica', () => {
  const usages = Object.entries({ 'batch-small': '100Mi', 'batch-large': '8192Mi' });
  const rows = usages.map(
    ([pod, usage]) => `9m  Warning  Evicted  pod/${pod}  ${low}${using('Container main', usage, '0')}`,
  );
  expect(explain(rows.join('\n'))).toMatchObject([
    { pod: 'batch-small', remedies: [expect.stringContaining('152Mi')] },
    { pod: 'batch-large', remedies: [expect.stringContaining('9088Mi')] },
  ]);
});

test.each([
  ['7340036Ki', '8589934720', ['7 GiB', '8 GiB']],
  ['102396Ki', '100Mi', ['99.996 MiB', '100 MiB']],
  ['2Gi', '128Mi', ['2048 MiB', '128 MiB']],
  ['96Ki', '0', ['96 KiB', '0']],
])('writes %s and %s in one unit', (first, second, sizes) => {
  expect(comparableSizes(first, second)).toEqual(sizes);
});

test.each([
  [
    'The node was low on resource: inodes. Threshold quantity: 320Ki, available: 18. ',
    /18 available.* 327680\./,
  ],
  [low.replace('70124Ki', '150Mi'), /150 MiB available, with a threshold of 100 MiB/],
  ['Pod The node was low on resource: [DiskPressure]. ', /^Never started.*DiskPressure/],
  ['Pod was rejected: The node had condition: [PIDPressure]. ', /^Never started.*PIDPressure/],
  ["Pod was rejected: Node didn't have enough resource: memory", /^Never started.*did not fit/],
  ['Reason: OOMKilled\nExit Code: 137', /OOM kill: a container/],
  ['System OOM encountered, victim process: java', /OOM kill: the node/],
  ['Eviction manager: unable to evict any pods from the node', /found no pod/],
  ['Exit Code: 137', /can all cause it/],
  ['Preempted by pod cda53d17 on node n4', /scheduler preempted/],
  ['Preempted in order to admit critical pod', /critical pod/],
  ['4m Normal Evicted pod/cart-1 Evicted pod: Underutilized', /Karpenter drained/],
  ['evicting pod shop/cart-1\npod/cart-1 evicted', /kubectl drain/],
  ['Marking for deletion Pod shop/cart-1', /NoExecute/],
  ['Pod was terminated in response to imminent node shutdown.', /shutdown/],
  ['cart-1  0/1  Evicted  0  4m', /message .* is missing/],
  [reclaim, /low on ephemeral-storage.*does not show that a pod was evicted/],
])('names the cause and a next step for %j', (text, summary) => {
  expect(explain(text)).toMatchObject([
    { summary: expect.stringMatching(summary), remedies: expect.arrayContaining([expect.any(String)]) },
  ]);
});

describe('a logged order', () => {
  const pods = [
    { name: 'a', namespace: 'jobs' },
    { name: 'b', namespace: 'web' },
  ];
  test.each([
    JSON.stringify({ MESSAGE: order, _EXE: '/usr/bin/kubelet' }),
    JSON.stringify({ msg: 'Eviction manager: pods ranked for eviction', v: 0, pods }, null, 1),
    JSON.stringify({ pods, msg: 'Eviction manager: pods ranked for eviction' }, null, 1),
    '"Eviction manager: pods ranked for eviction" pods=[jobs/a we\nb/b] file=/usr/bin',
  ])('is read from %j', (text) => {
    expect(explain(text)).toMatchObject([{ pods: ['jobs/a', 'web/b'], caveats: [] }]);
  });

  test('for disk is not compared with the order for memory', () => {
    const [ranked] = explain(`${reclaim}\n${order}`);
    expect(compareOrder(ranked as RankedPods, []).notes).toEqual([
      expect.stringContaining('for ephemeral-storage'),
    ]);
  });
});

describe('a full disk on Kubernetes 1.34', () => {
  test.each([
    ['pods', recorded('after/pods.json')],
    ['pods as YAML', stringify(JSON.parse(recorded('after/pods.json')))],
    ['events', recorded('after/events.json')],
  ])('is explained from its %s, without a request that ignores the emptyDir', (_name, text) => {
    const found = explain(text);
    const about = (pod: string) => found.filter((one) => 'pod' in one && one.pod === `disk/${pod}`);
    expect(about('disk-emptydir')).toMatchObject([
      {
        resource: 'ephemeral-storage',
        caveats: expect.arrayContaining([expect.stringContaining('emptyDir')]),
      },
    ]);
    expect(['innocent', 'sizelimit', 'ephlimit'].flatMap(about).map(({ kind }) => kind)).toEqual([
      'node_pressure',
      'storage_limit',
      'storage_limit',
    ]);
    expect(JSON.stringify(found)).not.toMatch(/Request \d+Mi/);
  });

  test('is explained from the log, once for each pod', () => {
    expect(
      explain(recorded('kubelet-eviction.log')).filter(({ kind }) => kind !== 'ranked_pods'),
    ).toMatchObject([
      { pod: 'disk/sizelimit', kind: 'storage_limit' },
      { pod: 'disk/ephlimit', kind: 'storage_limit' },
      { pod: 'disk/innocent', kind: 'node_pressure' },
      { pod: 'disk/disk-emptydir', kind: 'node_pressure' },
    ]);
  });

  test('is explained from a log without the messages', () => {
    expect(
      explain(recorded('kubelet-eviction.log').replaceAll(/"Evicting pod".*/g, '')).filter(
        ({ kind }) => kind === 'logged_eviction',
      ),
    ).toMatchObject([
      { pod: 'disk/sizelimit', resource: undefined },
      { pod: 'disk/ephlimit', resource: undefined },
      { pod: 'disk/innocent', resource: 'ephemeral-storage' },
      { pod: 'disk/disk-emptydir', resource: 'ephemeral-storage' },
    ]);
  });
});

describe("the kubelet's messages", () => {
  const messages = fc.constantFrom(
    over,
    over + using('Container side-car', '1288490188', '0'),
    low + using('Pod p', '1Gi', '1200Mi') + using('Container c', '1Gi', '0'),
    low + using('Pod p', '1300Mi', '1200M'),
    over.replaceAll('memory', 'ephemeral-storage'),
    'The node was low on resource: memory. Container api was using 1408Mi, which exceeds its request of 128Mi. ',
    'Usage of EmptyDir volume "scratch" exceeds the limit "300Mi". ',
    'Container packer exceeded its local ephemeral storage limit "7G". ',
    'Pod ephemeral local storage usage exceeds the total limit of containers 10Gi. ',
    'Pod was rejected: The node had condition: [MemoryPressure DiskPressure]. ',
    order,
  );
  const pastings = fc
    .record({
      quote: fc.constantFrom<(text: string) => string>(
        String,
        JSON.stringify,
        (text) => `message: '${text.trim()}'`,
        (text) => `“${text}”`,
      ),
      width: fc.integer({ min: 7, max: 200 }),
      newline: fc.constantFrom('\n', '\r\n', '\n     ', '\n> ', ' │\n│ '),
      color: fc.constantFrom('', '\u001b[1;31m'),
    })
    .map(
      ({ quote, width, newline, color }) =>
        (text: string) =>
          quote(text).replaceAll(new RegExp(`.{${width}}`, 'g'), (line) => color + line + color + newline),
    );
  const seeded = { seed: 1, numRuns: 2000 };

  test('mean the same when wrapped, quoted and colored', async () => {
    await fc.assert(
      fc.property(messages, pastings, (message, paste) => {
        expect(explain(message)).toHaveLength(1);
        expect(explain(paste(message)), paste(message)).toEqual(explain(message));
      }),
      seeded,
    );
  });

  test('mean the same or say what is missing when cut off, never something else', async () => {
    const cuts = fc.constantFrom<(text: string, at: number) => string>(
      (text, at) => text.slice(0, at),
      (text, at) => `${text.slice(0, at)}...`,
      (text, at) => text.slice(at),
    );
    await fc.assert(
      fc.property(messages, pastings, cuts, fc.nat(), (message, paste, cut, at) => {
        const text = paste(cut(message, at % message.length));
        const [whole] = explain(message);
        for (const part of explain(text)) {
          if (part.kind === 'other_cause') {
            expect(part.cause, text).toBe(whole?.kind);
            continue;
          }
          const known = Object.entries(part).filter(
            ([key, value]) => value !== undefined && ['kind', 'resource', 'threshold', 'group'].includes(key),
          );
          expect(whole, text).toMatchObject(Object.fromEntries(known));
          if ('named' in part)
            expect(whole, text).toMatchObject({ named: expect.arrayContaining([...part.named]) });
          if ('pods' in part)
            expect(whole, text).toMatchObject({ pods: expect.arrayContaining([...part.pods]) });
          const verdict = (one: typeof whole) =>
            one && [one.summary, 'pods' in one ? one.pods : one.reasons.at(-1)];
          if (!part.caveats.join().includes('missing')) expect(verdict(part), text).toEqual(verdict(whole));
        }
      }),
      seeded,
    );
  });
});

test('joins the entries of a JSON log about one eviction', () => {
  const pod = { name: 'a', namespace: 'jobs' };
  const entries = [
    { msg: 'Evicting pod', v: 3, pod, message: over },
    { msg: 'Eviction manager: pod is evicted successfully', v: 0, pod },
  ];
  expect(explain(entries.map((one) => JSON.stringify(one)).join('\n'))).toMatchObject([
    { pod: 'jobs/a', named: [{ name: 'api' }] },
  ]);
});

describe('a repetition', () => {
  const whole = over + using('Container proxy', '90000Ki', '64Mi');

  test('counts once wherever it is cut off, before or after the whole message', () => {
    for (let length = 1; length < whole.length; length++) {
      const cut = `job failed: "${whole.slice(0, length)}`;
      expect(explain(`${whole}\n${cut}`), cut).toEqual(explain(whole));
      expect(explain(`${cut}…\nevent: ${whole}`), cut).toEqual(explain(whole));
    }
  });

  test('counts once if its start is cut off', () => {
    expect(explain(`${whole}\nlog: …${whole.slice(over.length)}`)).toEqual(explain(whole));
  });

  test.each([
    ['Usage of EmptyDir volume "cache" exceeds the limit "1Gi". ', 30],
    ['Container app exceeded its local ephemeral storage limit "1Gi". ', 45],
    [order, -6],
  ])('of %s counts once', (text, length) => {
    expect(explain(`${text}\nlog: ${text.slice(0, length)}`)).toEqual(explain(text));
  });

  test.each([
    ['another amount', whole, low.replace('70124Ki', '70000Ki')],
    ['another pod', `Warning Evicted pod/a ${whole}`, `Warning Evicted pod/b ${low}`],
    ['a shorter order that is whole', order, order.replace(',"web/b"', '')],
  ])('is not assumed for %s', (_name, first, second) => {
    expect(explain(`${first}\n${second}`)).toHaveLength(2);
  });
});

// cspell:ignore nodeutilization lownodeutilization Descheduled
test.each([
  ['killed', 'ended with exit code (137), reason [Error]'],
  ['killed', 'Exited (137) 2 minutes ago'],
  ['killed', 'returned non-zero exit status 137.'],
  ['killed', 'Task exited with return code -9'],
  ['killed', '{"exit_code": 137}'],
  ['killed', 'process exited with 137'],
  ['killed', 'make: *** [build] Error 137'],
  ['killed', 'worker 3 was ended by signal 9'],
  ['killed', 'Worker (pid:8) was sent SIGKILL!'],
  ['killed', 'go build: signal: killed'],
  ['killed', 'Main process exited, code=killed, status=9/KILL'],
  ['killed', 'run.sh: line 4:    17 Killed    python train.py'],
  [undefined, 'ended with exit code (1) after 137 seconds'],
  [undefined, 'was ended by signal 15 (SIGTERM)'],
  [undefined, 'the query returned 137 rows'],
  ['descheduler', 'nodeutilization.go:257] "Evicting pods from node" node="a" usage=map[pods:21]'],
  ['descheduler', '{"caller":"nodeutilization/lownodeutilization.go:215","msg":"Node has been classified"}'],
  ['descheduler', '"Number of evicted pods" totalEvicted=0'],
  ['descheduler', 'evictions.go:160] "Evicted pod in dry run mode" pod="web/a"'],
  ['drained', 'evictions.go:162] "Evicted pod" pod="web/a" strategy="PodLifeTime"'],
  ['drained', '2m Normal Descheduled pod/a'],
])('finds the cause %s in: %s', (cause, text) => {
  expect(explain(text)).toMatchObject(cause === undefined ? [] : [{ cause }]);
});
