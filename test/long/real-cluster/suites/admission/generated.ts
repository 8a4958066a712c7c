/** Seeded namespaces with LimitRanges, quotas, existing pods and workloads. */
import * as fc from 'fast-check';

export const priorityClass = 'gold';

const oneOf = fc.constantFrom;
/** Absent in `absent` of `absent` + 1 cases. */
const rarely = <Value>(value: fc.Arbitrary<Value>, absent = 3) =>
  fc.oneof({ arbitrary: fc.constant(undefined), weight: absent }, { arbitrary: value, weight: 1 });
const mostly = <Value>(value: fc.Arbitrary<Value>) => fc.option(value, { nil: undefined, freq: 4 });

/** Few sizes, so that values often equal their bounds. */
const sizes = {
  memory: ['32Mi', '64Mi', '128Mi', '200M', '256Mi', '512Mi', '1Gi'],
  cpu: ['25m', '50m', '100m', '0.15', '200m', '400m', '1'],
  'ephemeral-storage': ['10Mi', '20Mi', '50Mi', '100Mi', '200Mi', '1G', '1Gi'],
};
type Resource = keyof typeof sizes;
type Steps = Readonly<Record<string, number | undefined>>;

/** Turns steps by resource and field into quantities by field and resource. */
function byField(steps: Partial<Record<Resource, Steps | undefined>>): Record<string, object> {
  const fields: Record<string, object> = {};
  for (const [resource, own] of Object.entries(steps)) {
    for (const [field, step] of Object.entries(own ?? {}))
      if (step !== undefined)
        fields[field] = { ...fields[field], [resource]: sizes[resource as Resource][step] };
  }
  return fields;
}

const amounts = fc.record({ requests: mostly(oneOf(0, 1, 2, 2, 3)), limits: mostly(oneOf(3, 3, 4, 4, 5)) });
const resources = fc
  .record({ memory: mostly(amounts), cpu: mostly(amounts), 'ephemeral-storage': rarely(amounts) })
  .map(byField);
const containers = (prefix: string, minLength: number, restartPolicy: fc.Arbitrary<string | undefined>) =>
  fc
    .array(fc.record({ resources, restartPolicy }), { minLength, maxLength: minLength + 1 })
    .map((all) => all.map((one, i) => ({ name: `${prefix}-${i}`, image: 'example.org/app:1', ...one })));

const podLevel = fc.record({ requests: rarely(oneOf(3, 4, 5), 1), limits: mostly(oneOf(5, 6, 6)) });
const podSpec = fc.record({
  containers: containers('main', 1, fc.constant(undefined)),
  initContainers: containers('init', 0, oneOf(undefined, 'Always')),
  resources: rarely(fc.record({ memory: podLevel, cpu: rarely(podLevel, 1) }).map(byField), 5),
  priorityClassName: rarely(fc.constant(priorityClass)),
  activeDeadlineSeconds: rarely(fc.constant(600)),
});
const bestEffort = fc.constant({ containers: [{ name: 'main', image: 'example.org/app:1' }] });
const spec = fc.oneof({ arbitrary: podSpec, weight: 7 }, { arbitrary: bestEffort, weight: 1 });

const containerBounds = fc.record({
  min: rarely(oneOf(0, 1)),
  defaultRequest: rarely(oneOf(1, 2), 1),
  default: mostly(oneOf(2, 4, 4)),
  max: rarely(oneOf(4, 5, 6), 2),
});
const podBounds = fc.record({ min: rarely(oneOf(1, 2)), max: mostly(oneOf(5, 6, 6)) });
const limit = (type: string, resource: Resource, bounds: fc.Arbitrary<Steps>) =>
  fc.tuple(bounds, rarely(oneOf('2', '3.125', '4'), 6)).map(([steps, ratio]) => ({
    type,
    ...byField({ [resource]: steps }),
    ...(ratio && { maxLimitRequestRatio: { [resource]: ratio } }),
  }));
/** Each is for another resource, because the API server applies them in any order. */
const limitRange = (resource: Resource) =>
  fc
    .tuple(limit('Container', resource, containerBounds), rarely(limit('Pod', resource, podBounds)))
    .map((limits) => ({ limits: limits.filter((one) => one !== undefined) }));

const memory = oneOf('512Mi', '1Gi', '2Gi', '3G', '4Gi');
const cpu = oneOf('400m', '1', '1500m', '3');
const pods = oneOf('2', '4', '6', '9');
const compute = {
  pods: rarely(pods),
  memory: rarely(memory, 5),
  cpu: rarely(cpu, 8),
  'requests.memory': rarely(memory, 1),
  'limits.memory': rarely(memory, 2),
  'requests.cpu': rarely(cpu),
  'limits.cpu': rarely(cpu, 5),
};
const classScope = oneOf(
  { operator: 'In', values: [priorityClass] },
  { operator: 'NotIn', values: [priorityClass] },
  { operator: 'Exists' },
  { operator: 'DoesNotExist' },
).map((one) => ({ matchExpressions: [{ scopeName: 'PriorityClass', ...one }] }));
const quota = fc.oneof(
  fc.record({
    hard: fc.record({
      ...compute,
      'count/pods': rarely(pods),
      'requests.ephemeral-storage': rarely(oneOf('100Mi', '1Gi')),
      'limits.ephemeral-storage': rarely(oneOf('500Mi', '2Gi')),
    }),
  }),
  fc.record({
    hard: fc.record(compute),
    scopes: oneOf(['Terminating'], ['NotTerminating'], ['NotBestEffort']),
  }),
  fc.record({ hard: fc.record(compute), scopeSelector: classScope }),
  fc.record({ hard: fc.record({ pods: oneOf('0', '2') }), scopes: fc.constant(['BestEffort']) }),
);

const namespace = fc.record({
  ranges: fc.tuple(
    limitRange('memory'),
    mostly(limitRange('cpu')),
    rarely(limitRange('ephemeral-storage'), 6),
  ),
  quotas: fc.array(quota, { minLength: 1, maxLength: 2 }),
  residents: fc.array(spec, { maxLength: 2 }),
  workloads: fc.array(fc.record({ spec, parallelism: fc.integer({ min: 1, max: 5 }) }), {
    minLength: 1,
    maxLength: 3,
  }),
});

export const scenarios = (await fc.sample(fc.noBias(namespace), { seed: 53, numRuns: 100 })).map((one, n) => {
  const name = `team-${n}`;
  const object = <Spec>(kind: string, i: number, spec: Spec) => ({
    kind,
    metadata: { name: `${kind.toLowerCase()}-${i}`, namespace: name },
    spec,
  });
  return {
    namespace: name,
    limitRanges: one.ranges.flatMap((range, i) => (range ? [object('LimitRange', i, range)] : [])),
    quotas: one.quotas.map((own, i) => object('ResourceQuota', i, own)),
    residents: one.residents.map((own, i) => object('Pod', i, own)),
    jobs: one.workloads.map(({ spec, parallelism }, i) =>
      object('Job', i, { parallelism, template: { spec } }),
    ),
  };
});

export type Scenario = (typeof scenarios)[number];
