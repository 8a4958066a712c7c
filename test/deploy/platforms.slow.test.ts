import { beforeAll, describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { type MetricFamily, metrics } from '../../src/show/service/metrics/catalogue.ts';
import { missingProgram } from '../support/test-programs.ts';
import { minimum } from './chart-values.ts';
import { chart, Helm, objectsOf, only, type Values } from './helm.ts';

const missing = missingProgram('helm');
const onOpenShift = '--api-versions=security.openshift.io/v1';

it('the chart restores the labels of every metric with a namespace', async () => {
  const names = Object.values<MetricFamily>(metrics)
    .filter(({ labels }) => labels.includes('namespace'))
    .map(({ name }) => name);
  const header =
    '# Metrics with the label namespace. Written by `npx vitest run test/deploy/platforms -u`.\n';
  await expect(header + stringify(names)).toMatchFileSnapshot(`../../${chart}/files/namespaced-metrics.yaml`);
});

describe.skipIf(missing !== '')(`the pods of the Helm chart${missing}`, () => {
  let helm: Helm;
  beforeAll(async () => {
    helm = await Helm.obtain();
  });
  const podsOf = (values: Values, ...flags: string[]) => {
    const objects = objectsOf(helm.template({ ...minimum, ...values }, ...flags));
    return [only(objects, 'Deployment').spec.template, only(objects, 'Pod')];
  };
  const fixed = { runAsUser: 65532, runAsGroup: 65532, fsGroup: 65532 };

  it.each<[string, Values, string[], object]>([
    ['no ids on OpenShift', {}, [onOpenShift], {}],
    [
      'no ids on OpenShift after --reuse-values',
      { assignedUser: null, podSecurityContext: null },
      [onOpenShift],
      {},
    ],
    ['no ids with assignedUser', { assignedUser: true }, [], {}],
    ['fixed ids without assignedUser', { assignedUser: false }, [onOpenShift], fixed],
    [
      'the ids of podSecurityContext, including 0',
      { podSecurityContext: { runAsUser: 1000680000, runAsGroup: 0 } },
      [],
      { ...fixed, runAsUser: 1000680000, runAsGroup: 0 },
    ],
  ])('have %s', (_name, values, flags, ids) => {
    for (const { spec } of podsOf(values, ...flags)) {
      expect(spec.securityContext).toEqual({
        runAsNonRoot: true,
        seccompProfile: { type: 'RuntimeDefault' },
        ...ids,
      });
    }
  });

  it('run only on Linux, also with a node selector', () => {
    for (const { spec } of podsOf({ nodeSelector: { pool: 'a' } })) {
      expect(spec.nodeSelector).toEqual({ pool: 'a', 'kubernetes.io/os': 'linux' });
    }
  });

  it('have extra containers that never keep the test running', () => {
    const proxy = { name: 'proxy', image: 'proxy:1' };
    const [service, test] = podsOf({ extraContainers: [proxy] });
    expect(service.spec.containers).toEqual([expect.objectContaining({ name: 'evictrank' }), proxy]);
    expect(test.spec.containers).toHaveLength(1);
    expect(test.spec.initContainers).toEqual([{ ...proxy, restartPolicy: 'Always' }]);
    const older = helm.template({ ...minimum, extraContainers: [proxy] }, '--kube-version=1.28.0');
    expect(objectsOf(older).map(({ kind }) => kind)).toEqual(['ConfigMap', 'Service', 'Deployment']);
  });
});
