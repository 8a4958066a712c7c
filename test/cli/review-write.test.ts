import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { filesIn, repositoryWith } from '../repository/sample-repository.ts';
import { nowMs, seriesOfPod } from '../sources/revised-cluster.ts';
import { startPrometheusWith, type TestPrometheus } from '../support/prometheus.ts';
import { startSession } from './session.ts';

const podOf = (name: string, request: number, use: number) =>
  seriesOfPod({ name: `${name}-1-a`, owner: `ReplicaSet/${name}-1`, containers: { app: { request, use } } });

let prometheus: TestPrometheus;
beforeAll(async () => {
  const guaranteed = podOf('cache', 1024, 200);
  const limits = guaranteed
    .filter(({ labels }) => labels.__name__ === 'kube_pod_container_resource_requests')
    .map((one) => ({ ...one, labels: { ...one.labels, __name__: 'kube_pod_container_resource_limits' } }));
  prometheus = await startPrometheusWith([...podOf('api', 256, 470), ...guaranteed, ...limits]);
});
afterAll(() => prometheus.stop());

const manifest = `apiVersion: apps/v1
kind: Deployment
metadata: { name: api, namespace: shop }
spec:
  template:
    spec:
      containers:
        - name: app
          image: api
          resources:
            requests:
              memory: 256Mi # a comment
`;

function startRepository() {
  const session = startSession({ nowMs, environment: { PATH: process.env.PATH ?? '' } });
  onTestFinished(() => session.end());
  const root = repositoryWith({ 'api.yaml': manifest });
  const source = [`--prometheus.url=${prometheus.url}`, '--window.duration=48h'];
  return {
    text: () => filesIn(root)['api.yaml'],
    write: (...flags: string[]) => session.run('review', '--write', root, ...source, ...flags),
  };
}

it('previews the edit, and says why another workload is left out', async () => {
  const { write, text } = startRepository();
  const { stdout, stderr, status } = await write('--dry-run');
  expect(stdout).toMatch(/^- +memory: 256Mi # a comment\n\+ +memory: 536Mi # a comment$/m);
  expect(stderr).toContain('Dry run. 1 workload edited: 1 proven by rendering, 0 unproven.');
  expect(stderr).toMatch(/Limits are not lowered, because OOM kills are unknown .*: shop\/Deployment\/cache/);
  expect({ status, text: text() }).toEqual({ status: 0, text: manifest });
});

it('edits the file, and prints the text of a pull request', async () => {
  const { write, text } = startRepository();
  const { stdout, status } = await write();
  expect({ status, text: text() }).toEqual({ status: 0, text: manifest.replace('256Mi', '536Mi') });
  expect(stdout).toMatch(/^# Change the memory requests of 1 workload\n/);
  expect(stdout).toContain('### shop/Deployment/api: 256Mi → 536Mi per pod');
  expect(stdout).toMatch(/Peak of 470Mi in \d+ hours of data, over its request in 100% of them/);
  expect(stdout).toContain('Proven by rendering. Edited: api.yaml');
});
