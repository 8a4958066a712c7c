/** The kubelet's decision to evict a pod. These decisions are the truth that evictrank is compared with. */
export interface LoggedEviction {
  readonly namespace: string;
  readonly pod: string;
  readonly uid: string;
  readonly message: string;
  readonly timeMs: number;
}

/** The eviction that a line of the log starts, if any. The log has local time without a year. */
export function evictionIn(line: string): LoggedEviction | undefined {
  const [, month, day, time, namespace = '', pod = '', uid, message = ''] =
    /I(\d\d)(\d\d) (\S+) .*"Evicting pod" pod="([^/]+)\/([^"]+)" podUID="([^"]+)" message=(".*")/.exec(
      line,
    ) ?? [];
  if (uid === undefined) return undefined;
  const timeMs = Date.parse(`${new Date().getFullYear()}-${month}-${day}T${time}`);
  return { namespace, pod, uid, message: JSON.parse(message), timeMs };
}

/** Each pod once, although the kubelet may choose a pod again while it is being killed. */
export function evictionsInLog(lines: readonly string[]): readonly LoggedEviction[] {
  const all = lines.flatMap((line) => evictionIn(line) ?? []);
  return all.filter(({ uid }, index) => all.findIndex((other) => other.uid === uid) === index);
}

/** The pod whose eviction this line ends. If killing a pod takes long, the kubelet logs a failure although it is evicted. */
export function killedIn(line: string): string | undefined {
  return /pod (?:is evicted|failed to evict).* pod="[^/]*\/([^"]*)"/.exec(line)?.[1];
}

/** How often the kubelet chose a pod that it was already killing. Its counter includes these. */
export function repeatsInLog(lines: readonly string[]): number {
  return lines.filter((line) => evictionIn(line) !== undefined).length - evictionsInLog(lines).length;
}
