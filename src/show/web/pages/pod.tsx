import type { ComponentChildren } from 'preact';
import { percentText } from '../../../base/foundation/percent-text.ts';
import { capitalized, requestText } from '../../../base/foundation/words.ts';
import { oomKilledReason } from '../../../base/kubelet/ending-cause.ts';
import { requestRatioText } from '../../../explain/advice/words/ratio-wording.ts';
import { growthStep } from '../../../explain/sizing/growth-text.ts';
import type { DangerRow } from '../../answers/incidents/dangers.ts';
import type { KillList } from '../../answers/incidents/kills.ts';
import type { NodeDetail } from '../../answers/nodes/nodes.ts';
import type { PodExplanation } from '../../answers/pods/pod-explanation.ts';
import type { PodLead } from '../../answers/pods/pod-lead.ts';
import type { PodPeaks } from '../../answers/pods/pods.ts';
import type { WorkloadList } from '../../answers/workloads/workloads.ts';
import { type Address, apiPath, formatAddress, viewAddress } from '../address.ts';
import { CommandStep } from '../parts/actions.tsx';
import { priorityText } from '../parts/amount.tsx';
import { ContainerUses } from '../parts/container-use.tsx';
import { DecisionMark } from '../parts/decision.tsx';
import { EvictionNotice, useEvictions } from '../parts/evicted-pods.tsx';
import { KilledPod, Kills, LastKill } from '../parts/kills.tsx';
import { Answer, Card, Facts, Fold, Notice, PageHead, sentence } from '../parts/layout.tsx';
import { NodeLink } from '../parts/names.tsx';
import { PeakChart } from '../parts/peak-chart.tsx';
import { Queue } from '../parts/queue.tsx';
import { dangerQueue } from '../parts/queue-layout.ts';
import { ShortHistory } from '../parts/short-history.tsx';
import { TimePicker } from '../parts/time.tsx';
import { isLoading, ProblemError, useHistoryKnown, useResource } from '../service.tsx';
import { MemoryOrder, type PodProps, shortageAddress } from './pod-order.tsx';
import { Resources } from './pod-resources.tsx';

/** Shows a pod's danger and a command that helps, then why the pod has its rank and what would change that. */
export function PodPage({ address }: { readonly address: Address }) {
  const { path, scope } = address;
  const [, namespace = '', pod = ''] = path;
  const { data, error } = useResource<PodExplanation>('the pod', apiPath(path, scope), {
    isExplained: isGone,
  });
  const podsOfNamespace = formatAddress(['pods'], { namespace, cluster: scope.cluster });
  return (
    <>
      <PageHead
        title={pod}
        trail={[
          ['Pods', viewAddress('pods', scope)],
          [namespace, podsOfNamespace],
        ]}
      >
        <TimePicker address={address} />
      </PageHead>
      {data !== undefined && <Explained pod={data} scope={scope} />}
      {error && isGone(error) && (
        <GonePod namespace={namespace} pod={pod} scope={scope} message={error.message} />
      )}
    </>
  );
}

const isGone = (error: Error): boolean => error instanceof ProblemError && error.problem.status === 404;

interface GonePodProps extends Pick<PodProps, 'scope'> {
  readonly namespace: string;
  readonly pod: string;
  readonly message: string;
}

/** Leads from a pod that is gone to its kill or eviction. It says nothing until both have been read. */
function GonePod({ namespace, pod, scope: { cluster }, message }: GonePodProps) {
  const killed = useResource<KillList>('OOM kills', apiPath(['kills'], { cluster, namespace, name: pod }));
  const evicted = useEvictions({ cluster, namespace });
  if (isLoading(killed) || isLoading(evicted)) return null;
  const eviction = evicted.data?.evictions.find((one) => one.pod === pod);
  return (
    <>
      {killed.data && <KilledPod list={killed.data} name={pod} />}
      {eviction && <EvictionNotice eviction={eviction} />}
      <Notice>
        {sentence(message)}{' '}
        <a href={formatAddress(['pods'], { namespace, cluster })}>See the pods in {namespace}</a>
      </Notice>
    </>
  );
}

const tones: Readonly<Record<PodLead['level'], string>> = { bad: 'evicting', watch: 'tight', safe: 'fine' };

/** A safe pod doesn't need a better rank, so its page shows the review's advice instead, unless a limit needs a step. */
function leadingStep({ verdict, limitActions }: PodExplanation): PodLead['steps'][number] | undefined {
  return verdict?.level === 'safe' && limitActions.length === 0 ? undefined : verdict?.steps[0];
}

function Explained({ pod, scope }: PodProps) {
  const { explanation, verdict, namespace } = pod;
  const isKilled = verdict?.state === 'oom_killed';
  const isAboutLimit = verdict?.kind === 'memory_limit' || isKilled;
  // Only the current window is kept, so a past time has no peaks.
  const peaks = useHistoryKnown() && scope.at === null && <Peaks pod={pod} scope={scope} />;
  const wasKilled = explanation.resources?.containers.some(
    (container) => container.lastTerminatedReason === oomKilledReason,
  );
  const otherSteps = verdict?.steps.filter((step) => step !== leadingStep(pod)) ?? [];
  return (
    <>
      <Lead pod={pod}>
        {isKilled && (
          <LastKill cluster={scope.cluster} namespace={namespace} name={pod.pod} owner={pod.workload.name} />
        )}
        {isAboutLimit ? peaks : <OwnQueue pod={pod} scope={scope} kind={verdict?.kind ?? 'memory'} />}
      </Lead>
      {explanation.cautions.map((text) => (
        <Notice key={text} tone="warning">
          {sentence(text)}
        </Notice>
      ))}
      <Whereabouts pod={pod} scope={scope} />
      {!isAboutLimit && peaks && <Card title="Highest memory use in each hour">{peaks}</Card>}
      <ContainerUses containers={pod.containers} />
      <div>
        {otherSteps.length > 0 && (
          <Fold title="Other steps" isFolded>
            {otherSteps.map((step) => (
              <CommandStep key={step.command} step={step} />
            ))}
          </Fold>
        )}
        {scope.at === null && wasKilled && !isKilled && (
          <Kills cluster={scope.cluster} namespace={namespace} name={pod.pod} />
        )}
        <Fold title="Why it has its rank for memory" isFolded>
          <MemoryOrder pod={pod} scope={scope} />
        </Fold>
        {explanation.resources !== null && <Resources resources={explanation.resources} />}
      </div>
    </>
  );
}

/** The verdict and the cause are the same as in `evictrank pod`. A past time has no verdict, so only the rank is shown. */
function Lead({ pod, children }: Pick<PodProps, 'pod'> & { readonly children: ComponentChildren }) {
  const { verdict, explanation, warnings, limitActions } = pod;
  const step = leadingStep(pod);
  const others = warnings.filter(
    ({ cause, sentence }) => cause !== verdict?.kind && sentence !== verdict?.order,
  );
  const { whyNoRequest } = explanation;
  // The last kill already has the step for usage that keeps growing.
  const isSaid = verdict?.state === 'oom_killed' && whyNoRequest?.includes(growthStep);
  return (
    <section class={`card verdict tone-${verdict ? tones[verdict.level] : 'system'}`} aria-label="Verdict">
      {verdict === null ? (
        <p class="lead">At that time: {explanation.summary}</p>
      ) : (
        <h2 class="headline">
          <span class="chip when">{verdict.word}</span> {capitalized(verdict.reason)}
        </h2>
      )}
      {(verdict?.cause ?? verdict?.order) && (
        <p>
          {verdict?.cause} {verdict?.order}
        </p>
      )}
      {children}
      {others.map(({ cause, sentence }) => (
        <p key={cause}>{sentence}</p>
      ))}
      {limitActions.length === 0 && whyNoRequest !== null && !isSaid && <p>{whyNoRequest}</p>}
      {step && <CommandStep step={step} />}
      {verdict !== null && <RequestAdvice pod={pod} />}
    </section>
  );
}

/** A pod can be safe now, while its workload has a ratio alert. Without the review's advice, the step has the pod's own amount. */
function RequestAdvice({ pod }: Pick<PodProps, 'pod'>): ComponentChildren {
  const { cluster, namespace, workload, explanation } = pod;
  const { kind, name } = workload;
  const { data } = useResource<WorkloadList>(
    'its workload',
    apiPath(['workloads'], { cluster, namespace, kind, workload: name }),
  );
  if (data === undefined) return null;
  const {
    advice,
    workloads: [row],
  } = data;
  const address = formatAddress(['workloads', namespace, name], { cluster, kind });
  const question = row?.decision && (
    <p>
      <DecisionMark /> For its workload: <a href={address}>{row.decision.question}</a>
    </p>
  );
  if (pod.limitActions.length > 0) return question;
  const { change } = explanation.counterfactuals.find((one) => one.kind === 'request') ?? {};
  const ownBytes = leadingStep(pod)?.kind === 'set_memory' && change?.requestBytes;
  const needsPriority = explanation.whyNoRequest !== null && change?.priority !== undefined;
  // A step for one pod stays within today's limit, which the review may raise.
  const goesFurther = ownBytes && (advice?.requestBytes ?? 0) > ownBytes;
  const requestBytes = !needsPriority && (goesFurther ? ownBytes : (advice?.requestBytes ?? ownBytes));
  return (
    <>
      {needsPriority && <RequestWithPriority pod={pod} />}
      {question}
      {advice && !advice.isQuestion && (
        <p>
          {needsPriority ? 'For ordinary days, the review' : 'The review'} of its workload{' '}
          {goesFurther ? 'advises more than this step:' : 'says:'}{' '}
          <a href={address}>{goesFurther ? 'see its change' : advice.step}</a>.
          {advice.note && advice.note !== explanation.whyNoRequest && ` ${advice.note}`}{' '}
          <ShortHistory rows={data.workloads} />
        </p>
      )}
      {requestBytes && explanation.distance.bytes !== null && (
        <p>
          <a href={shortageAddress(pod, { cluster }, { request: requestText(requestBytes) })}>
            Simulate a shortage with a request of {requestText(requestBytes)}
          </a>
        </p>
      )}
    </>
  );
}

/** If a request alone is not enough, this is the change that moves the pod back in the order. */
function RequestWithPriority({ pod }: Pick<PodProps, 'pod'>): ComponentChildren {
  const { change, priorityClass } =
    pod.explanation.counterfactuals.find(({ kind }) => kind === 'request') ?? {};
  if (change?.priority === undefined || change.requestBytes === undefined || pod.isEvictionOff) return null;
  const [request, priority] = [requestText(change.requestBytes), String(change.priority)];
  return (
    <p>
      <a href={shortageAddress(pod, { cluster: pod.cluster }, { request, priority })}>
        Simulate a shortage with a request of {request} and{' '}
        {priorityClass ? `the priority class ${priorityClass}` : `a priority of ${priority}`}
      </a>
    </p>
  );
}

/** The queue of its node, with this pod marked. */
function OwnQueue({ pod, scope, kind }: PodProps & { readonly kind: DangerRow['kind'] }) {
  const { data } = useResource<NodeDetail>('its node', apiPath(['nodes', pod.node], scope));
  const queue = data && dangerQueue(data, kind);
  return queue ? <Queue queue={queue} scope={scope} subject={`${pod.namespace}/${pod.pod}`} /> : null;
}

function Peaks({ pod: { namespace, pod, containers }, scope }: PodProps) {
  // A container is killed at its own limit, so the sum over several containers is not drawn.
  const limitBytes = containers?.length === 1 ? containers[0]?.limitBytes : undefined;
  return (
    <Answer to={apiPath(['pods', namespace, pod, 'peaks'], scope)} what="peaks">
      {(peaks: PodPeaks) => <PeakChart {...peaks} limitBytes={limitBytes ?? undefined} />}
    </Answer>
  );
}

function Whereabouts({ pod: { now, workload, ...pod }, scope }: PodProps) {
  const { namespace, cluster } = pod;
  return (
    <Facts
      facts={{
        Node: <NodeLink node={pod.node} {...scope} />,
        Workload: (
          <a href={formatAddress(['workloads', namespace, workload.name], { kind: workload.kind, cluster })}>
            {workload.kind} {workload.name}
          </a>
        ),
        'Peak / request': requestRatioText({
          ratio: pod.peakRequestRatio,
          requestBytes: now.requestBytes,
          hours: pod.shortHistoryHours,
        }),
        "Its workload's peak / request":
          pod.higherWorkloadRatio !== undefined && percentText(pod.higherWorkloadRatio),
        'QoS class': now.qosClass,
        Priority: priorityText({ ...now, ...pod }),
      }}
    />
  );
}
