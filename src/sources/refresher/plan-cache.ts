/** Adds the plan of changes to the snapshots of the service. Containers come from the ledger, so it needs few queries. */

import type { Pod, WorkloadKey } from '../../cluster/pod.ts';
import { workloadText } from '../../cluster/workload.ts';
import { finishInBackground } from '../../foundation/background.ts';
import { valueAt } from '../../foundation/maps.ts';
import { quantityOfBytes } from '../../foundation/quantity.ts';
import type { Steps } from '../../foundation/steps.ts';
import type { ContainerSpec, PodSpec, ResourceList } from '../../kubelet/pod-spec.ts';
import type { PodSpecs } from '../../kubernetes/pod-specs.ts';
import type { TemplateContainer, TemplateSpec } from '../../ledger/ledger.ts';
import type { Snapshot, WorkloadSummary } from '../../ranking/snapshot.ts';
import { groupPods } from '../../ranking/workload-pods.ts';
import { planEntries, planInSteps } from '../../review/plan.ts';
import { reviewInSteps } from '../../review/review.ts';
import { noFacts, type ReviewFacts } from '../../review/workload-sizing.ts';
import type { History, PodTemplate, WorkloadHistory } from '../../sizing/history.ts';
import type { PlanEntry } from '../../sizing/plan-entry.ts';
import type { LedgerReader } from '../ledger/reader.ts';
import type { Policies } from './policies.ts';

export interface PlanParts {
  readonly policies: Policies;
  readonly podSpecs: PodSpecs | undefined;
  readonly ledger: Pick<LedgerReader, 'read'>;
}

/** A plan, and what it was made from. */
export interface MadePlan {
  /** Both by `workloadText`. */
  readonly entries: ReadonlyMap<string, PlanEntry>;
  readonly premises: ReadonlyMap<string, string>;
  readonly policies: Policies;
  readonly circumstances: string;
  readonly atMs: number;
}

/** Don't call it concurrently. */
export type Planner = (snapshot: Snapshot, parts: PlanParts) => Promise<MadePlan>;

/** Headroom changes all the time, and decides whether a cut is safe. */
const longestPlanMs = 5 * 60_000;
/** On a large cluster something changes at every refresh. This is a minute for 10,000 pods. */
const pauseMsPerPod = 6;

/** Makes a new plan only if a workload, a policy or the state of a node has changed, or the last one is old. */
export function createPlanner(): Planner {
  let last: MadePlan | undefined;
  return async (snapshot, parts) => {
    const { evaluatedAtMs: atMs, nodes, workloads } = snapshot;
    const ageMs = Math.abs(atMs - (last?.atMs ?? 0));
    const pods = nodes.reduce((sum, node) => sum + node.pods.length, 0);
    if (last !== undefined && ageMs < pods * pauseMsPerPod) return last;
    const circumstances = nodes
      .map((one) => `${one.requestsBytes} ${one.signals['memory.available'].state}`)
      .join();
    const { policies, ledger } = parts;
    if (
      last?.policies === policies &&
      last.circumstances === circumstances &&
      ageMs < longestPlanMs &&
      changedSince(last, snapshot).size === 0
    )
      return last;
    const entries = await ledger.read(atMs, (history) =>
      finishInBackground(planFor(snapshot, history, parts)),
    );
    const premises = new Map(workloads.map((one) => [workloadText(one.workload), premiseOf(one)]));
    last = { entries, premises, policies, circumstances, atMs };
    return last;
  };
}

function premiseOf({
  requestBytes,
  recommendedRequestBytes,
  limitBytes,
  oomKills,
  leak,
}: WorkloadSummary): string {
  return [requestBytes, recommendedRequestBytes, limitBytes, Boolean(oomKills), Boolean(leak)].join();
}

function changedSince({ premises }: MadePlan, { workloads }: Snapshot): ReadonlySet<string> {
  const changed = workloads.filter((one) => premises.get(workloadText(one.workload)) !== premiseOf(one));
  return new Set(changed.map(({ workload }) => workloadText(workload)));
}

/** Adds the entries that still hold. */
export function withPlan(snapshot: Snapshot, made: MadePlan | undefined): Snapshot {
  if (made === undefined) return snapshot;
  const unplanned = changedSince(made, snapshot);
  return { ...snapshot, unplanned, plan: new Map([...made.entries].filter(([key]) => !unplanned.has(key))) };
}

function* planFor(
  snapshot: Snapshot,
  history: History,
  { policies, podSpecs }: PlanParts,
): Steps<MadePlan['entries']> {
  const running = groupPods(snapshot.nodes);
  // The review takes one workload after another, so only one week of containers is in memory at a time.
  let open:
    | { key: string; past: WorkloadHistory; templates: ReadonlyMap<string, PodTemplate> | undefined }
    | undefined;
  function opened(workload: WorkloadKey): NonNullable<typeof open> {
    const key = workloadText(workload);
    if (open?.key === key) return open;
    const past = history.ofWorkload(workload, running.get(key)?.map(({ pod }) => pod) ?? []);
    open = { key, past: { ...past, hours: undefined }, templates: past.podTemplates?.() };
    return open;
  }
  const templateOf = ({ cluster, namespace, workload, name }: Pod): PodTemplate | undefined =>
    opened({ cluster, namespace, ...workload }).templates?.get(name);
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
    historyOf: (workload) => opened(workload).past,
  };
  const review = yield* reviewInSteps(snapshot, facts, {
    margin: snapshot.requestMargin,
    changesLimits: false,
  });
  return planEntries(yield* planInSteps(review));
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
