/** Adds the plan of changes to the snapshots of the service. Containers come from the ledger, so it needs few queries. */
import { settersFromSeries } from '../../cluster/amount-setters.ts';
import { boundsFromSeries } from '../../cluster/namespace-bounds.ts';
import type { Pod } from '../../cluster/pod.ts';
import { problem } from '../../cluster/problem.ts';
import { ownerText, workloadText } from '../../cluster/workload.ts';
import { valueAt } from '../../foundation/maps.ts';
import { quantityOfBytes } from '../../foundation/quantity.ts';
import { planInputIds } from '../../inputs/catalogue/catalogue.ts';
import type { Backend } from '../../inputs/queries/ask-in-parts.ts';
import { collectInputs } from '../../inputs/refresh/collect.ts';
import { createTimer } from '../../inputs/refresh/schedule.ts';
import type { ContainerSpec, PodSpec, ResourceList } from '../../kubelet/pod-spec.ts';
import type { TemplateContainer, TemplateSpec } from '../../ledger/ledger.ts';
import { isHistoryKnown, type Snapshot } from '../../ranking/snapshot.ts';
import { planOf } from '../../review/plan.ts';
import { reviewCapacity } from '../../review/review.ts';
import { noFacts, type ReviewFacts } from '../../review/workload-sizing.ts';
import { noWorkloadHistory, type PodTemplate } from '../../sizing/history.ts';
import type { SnapshotHistory } from '../review/review.ts';

/** If a query fails, its last answer is used and a problem reported. Don't call it concurrently. */
export type PlanCache = (snapshot: Snapshot, history: SnapshotHistory | undefined) => Promise<Snapshot>;

type Policies = Pick<ReviewFacts, 'boundsOf' | 'setterOf'>;

/** A snapshot gets no plan until its history and the policies have been read. */
export function createPlanCache(backend: Backend): PlanCache {
  const timer = createTimer('plan');
  let policies: Policies | undefined;
  let problems: Snapshot['problems'] = [];

  async function readPolicies(timeMs: number): Promise<void> {
    const { rows } = await collectInputs(planInputIds, { ...backend, timeMs, isOptional: true });
    const [error] = planInputIds.flatMap((id) => rows[id].error ?? []);
    if (error === undefined) {
      policies = { boundsOf: boundsFromSeries(rows), setterOf: settersFromSeries(rows) };
      problems = [];
      return timer.succeeded(timeMs);
    }
    timer.failed(timeMs);
    const message = `A query for the plan of changes failed: ${error.message}. The last result is used; if there is none, workloads have no status`;
    const remedy = 'see the error of the backend; the query is retried within ten minutes';
    problems = [problem('input_failed', { subject: 'plan', message, remedy })];
  }

  return async (snapshot, history) => {
    if (history === undefined || !isHistoryKnown(snapshot)) return snapshot;
    if (timer.isDue(snapshot.evaluatedAtMs)) await readPolicies(snapshot.evaluatedAtMs);
    const plan = policies && planFor(snapshot, history, policies);
    return Object.freeze({ ...snapshot, plan, problems: [...snapshot.problems, ...problems] });
  };
}

function planFor(
  snapshot: Snapshot,
  { workloads, podSpecs }: SnapshotHistory,
  policies: Policies,
): Snapshot['plan'] {
  const templateOf = (pod: Pod): PodTemplate | undefined =>
    workloads.get(ownerText(pod))?.podTemplates?.().get(pod.name);
  const specs = new Map<TemplateSpec, PodSpec | undefined>();
  const facts: ReviewFacts = {
    ...noFacts,
    ...policies,
    specOf(pod) {
      const template = templateOf(pod)?.spec;
      return (
        podSpecs?.byUid.get(pod.uid ?? '')?.podLevelSpec ??
        (template && valueAt(specs, template, () => podSpecOf(template)))
      );
    },
    // An hour number instead of milliseconds is enough, because the value is only used to order pods.
    createdAtMs: (pod) => templateOf(pod)?.firstHour,
    historyOf: (workload) => workloads.get(workloadText(workload)) ?? noWorkloadHistory,
  };
  const review = reviewCapacity(snapshot, facts, { margin: snapshot.requestMargin, changesLimits: false });
  return new Map(
    [...planOf(review)].flatMap(([{ workload }, { entry }]) =>
      entry ? [[workloadText(workload), entry] as const] : [],
    ),
  );
}

/** A pod spec with only the memory amounts. Undefined if containers without requests may be missing from the template. */
function podSpecOf({ containers, overheadBytes }: TemplateSpec): PodSpec | undefined {
  if (containers.every(({ image }) => image === undefined)) return undefined;
  const memory = (bytes: number | undefined): ResourceList =>
    bytes === undefined ? {} : { memory: quantityOfBytes(bytes) };
  const specOf = ({ name, requestBytes, limitBytes }: TemplateContainer): ContainerSpec => ({
    name,
    requests: memory(requestBytes),
    limits: memory(limitBytes),
  });
  return {
    containers: containers.filter(({ kind }) => kind === 'container').map(specOf),
    initContainers: containers
      .filter(({ kind }) => kind !== 'container')
      .map((one) => ({ ...specOf(one), isSidecar: one.kind === 'sidecar' })),
    overhead: memory(overheadBytes),
  };
}
