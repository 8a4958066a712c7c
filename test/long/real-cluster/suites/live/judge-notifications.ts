/** Compares what the receiver got with the truth. */
import { amountsIn, type Check, check, clockOf, isImpossible } from './check.ts';
import type { Notification, Recording } from './recording.ts';
import { type ContainerAtLimit, evictionsOn, type NodeTruth, type Truth, workloadOf } from './truth.ts';

const minuteMs = 60_000;
const minWarningMs = 3 * minuteMs;
/** Of the count in EvictrankPodsEvicted. */
const windowMs = 15 * minuteMs;
/** A count is at most this old: the kill, a scrape, a step of the rule, and the minute after which Prometheus sends it again. */
const delayMs = 3 * minuteMs;
/** The alert's wait and the delay. */
const reportedWithinMs = 5 * minuteMs + delayMs;

interface OnNode {
  readonly sent: Notification;
  readonly node: NodeTruth;
}

export function judgeNotifications({ truth, notifications }: Recording): readonly Check[] {
  const firing = notifications.filter(({ status }) => status === 'firing');
  const onNodes = firing.flatMap((sent) =>
    truth.nodes.filter((node) => isAbout(sent, node)).map((node) => ({ sent, node })),
  );
  const counts = onNodes.filter(({ sent }) => sent.labels.alertname === 'EvictrankPodsEvicted');
  const afterRestart = counts.filter(({ sent, node }) =>
    node.kubeletRestartsMs.some((atMs) => atMs < sent.atMs && atMs > sent.atMs - windowMs),
  );
  const overdue = truth.nodes.filter((node) => firstEvictionMs(node) < truth.endMs - reportedWithinMs);
  return [
    check(
      'A node that evicts pods is reported',
      overdue,
      (node) =>
        !onNodes.some(
          (one) =>
            one.node === node && /PodsEvicted|UnderMemoryPressure/.test(one.sent.labels.alertname ?? ''),
        ) && node.scenario,
    ),
    {
      ...check('A notification has the number of evictions', counts, countFault),
      remark: `${afterRestart.length} after a restart of the kubelet`,
    },
    check('A notification names only evicted pods as evicted', counts, (one) => namesFault(one, truth)),
    check(
      'A notification names an evicted pod',
      counts,
      ({ sent }) => !/Evicted: [\w-]+\/\w/.test(textOf(sent)) && quote(sent),
    ),
    check(
      'The amounts of a notification are possible',
      onNodes,
      ({ sent, node }) =>
        amountsIn(textOf(sent)).some((mib) => isImpossible(mib, node.capacityMib)) && quote(sent),
    ),
    ...truth.nodes.flatMap((node) => judgeOutcome(node, firing)),
  ];
}

function judgeOutcome(node: NodeTruth, firing: readonly Notification[]): readonly Check[] {
  const { isLeak, isQuiet, leakIntoLimit: leak, cacheAtLimit: cache } = node;
  const named = (alert: string) => firing.filter(({ labels }) => labels.alertname === alert);
  const checks = [
    isLeak &&
      warning(
        `A leak of ${minutesOfLeak(node)} minutes is announced 3 minutes before the first eviction`,
        named('EvictrankNodeNearEviction').find((sent) => isAbout(sent, node)),
        firstEvictionMs(node),
        minWarningMs,
      ),
    isQuiet &&
      silence(
        'A quiet node raises no alert',
        firing.filter((sent) => isAbout(sent, node) && !(leak && concerns(sent, leak))),
      ),
    leak &&
      warning(
        'A leak into a limit is announced before the kill',
        named('EvictrankContainerNearingLimit').find(
          (sent) => concerns(sent, leak) && sent.labels.container === 'main',
        ),
        leak.killedAtMs,
        0,
      ),
    leak && judgeTimeLeft(firing, [leak]),
    cache && {
      ...silence(
        'Page cache that fills a limit raises no alert',
        firing.filter((sent) => concerns(sent, cache)),
      ),
      remark: `the working set was ${Math.round(100 * cache.workingSetRatio)}% of the limit`,
    },
  ];
  return checks.filter((one) => one !== undefined);
}

/** The age of a text: a scrape of the kubelet, a refresh, a scrape of the service, a step of the rule, and its sending. */
const textAgeMs = 3.5 * minuteMs;

/** A time left may be off by a third, and by the age of the text. */
export function judgeTimeLeft(
  firing: readonly Notification[],
  leaks: readonly NonNullable<NodeTruth['leakIntoLimit']>[],
): Check {
  const cases = leaks.flatMap((leak) =>
    firing
      .filter((sent) => concerns(sent, leak))
      .flatMap((sent) => {
        const [stated, hours = 0, minutes = 0] =
          /OOM-killed in (?:(\d+)h ?)?(?:(\d+)m)?/.exec(textOf(sent)) ?? [];
        const statedMs = (60 * Number(hours) + Number(minutes)) * minuteMs;
        const [, asOf] = /\(as of (.+) UTC\)/.exec(textOf(sent)) ?? [];
        // The text has only the minute.
        const fromMs = asOf === undefined ? sent.atMs : Date.parse(`${asOf}:30Z`);
        return stated === undefined ? [] : [{ sent, statedMs, leftMs: leak.killedAtMs - fromMs }];
      }),
  );
  return check(
    'The time left until a kill is about right',
    cases,
    ({ sent, statedMs, leftMs }) =>
      (leftMs < (2 / 3) * statedMs - textAgeMs || leftMs > (4 / 3) * statedMs + minuteMs) &&
      `${quote(sent)}, but ${(leftMs / minuteMs).toFixed(1)} minutes were left`,
  );
}

export function warning(
  title: string,
  first: Notification | undefined,
  eventMs: number,
  leastMs: number,
): Check {
  if (first === undefined) return { title, judged: 1, faults: ['no notification'] };
  const aheadMs = eventMs - first.atMs;
  const remark = `${(Math.abs(aheadMs) / minuteMs).toFixed(1)} minutes ${aheadMs < 0 ? 'late' : 'ahead'}`;
  return { title, judged: 1, faults: aheadMs < leastMs ? [quote(first)] : [], remark };
}

export function silence(title: string, [first]: readonly Notification[]): Check {
  return { title, judged: 1, faults: first ? [quote(first)] : [] };
}

function countFault({ sent, node }: OnNode): string | false {
  const count = Number(/\((?:at least )?(\S+) in 15 minutes\)/.exec(textOf(sent))?.[1]);
  const evictedBetween = (fromMs: number, untilMs: number): number =>
    evictionsOn(node).filter(({ timeMs }) => timeMs > fromMs && timeMs <= untilMs).length;
  const least = evictedBetween(sent.atMs - windowMs, sent.atMs - delayMs);
  const most = evictedBetween(sent.atMs - windowMs - delayMs, sent.atMs);
  return !(count >= least && count <= most) && `${quote(sent)}, but there were ${least} to ${most}`;
}

function namesFault({ sent, node }: OnNode, { pods }: Truth): string | false {
  const evicted = evictionsOn(node)
    .filter(({ timeMs }) => timeMs < sent.atMs)
    .map(({ pod }) => pod);
  const words = textOf(sent).split(/[\s,./]+/);
  const others = pods.filter(({ name }) => words.includes(name) && !evicted.includes(name));
  return others.length > 0 && `${quote(sent)}, but not ${others.map(({ name }) => name).join(', ')}`;
}

function minutesOfLeak(node: NodeTruth): number {
  return Math.round((firstEvictionMs(node) - (node.episodes[0]?.fromMs ?? 0)) / minuteMs);
}

function firstEvictionMs(node: NodeTruth): number {
  return evictionsOn(node)[0]?.timeMs ?? Number.NaN;
}

function isAbout({ labels }: Notification, { node, namespace, leakIntoLimit }: NodeTruth): boolean {
  return (
    labels.node === node ||
    [namespace, leakIntoLimit?.namespace ?? namespace].includes(labels.namespace ?? '')
  );
}

export function concerns({ labels }: Notification, { namespace, workload }: ContainerAtLimit): boolean {
  return labels.namespace === namespace && workloadOf(labels.pod ?? labels.workload ?? '') === workload;
}

function textOf({ annotations }: Notification): string {
  return annotations.description ?? '';
}

function quote(sent: Notification): string {
  return `${sent.labels.alertname} at ${clockOf(sent.atMs)}: "${textOf(sent)}"`;
}
