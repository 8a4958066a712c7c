/** `evictrank NAMESPACE/NAME` for a workload without pods, such as a CronJob between runs. Ratio alerts name this command. */

import { longestPrefix } from '../../../rank/cluster/names/generated-name.ts';
import { ownerNameOf } from '../../../rank/cluster/names/role.ts';
import { ownerMatcher, readWorkloadName } from '../../../rank/cluster/names/workload-name.ts';
import { unmeasuredPods } from '../../../sources/known-present.ts';
import { adviceExtras } from '../../../sources/refresher/extra-list.ts';
import { withoutOutdatedAdvice } from '../../../sources/review/workload-templates.ts';
import type { Loaded, Needs, Source } from '../../../sources/source.ts';
import type { CommandContext } from '../options/command-context.ts';
import { loadOwnPrometheus } from '../pods/load-pods.ts';
import { load, sourceContext } from '../reading/load-source.ts';
import { withClusterHead } from '../terminal/cluster-head.ts';
import { print } from '../terminal/output.ts';
import { idleWorkloadText } from '../views/workload-screen.ts';
import { findPendingPods } from './explain-pending.ts';

interface NameInNamespace {
  /** The name is as the user wrote it, and may include the namespace and the kind. */
  readonly name: string;
  readonly namespace: string;
  /** The objects of the running cluster, if it was asked. */
  readonly kubernetes: Loaded['kubernetes'];
}

/** Prints the history and the advice for each workload of this name that has no pods. Returns false if there is none. */
export async function explainIdleWorkload(
  { name, namespace, kubernetes }: NameInNamespace,
  source: Source,
  context: CommandContext,
): Promise<boolean> {
  const prefix = ownerNameOf(readWorkloadName(name).name).slice(0, longestPrefix);
  const needs: Needs = {
    needsWindow: true,
    subject: { prefixes: [{ namespace, prefix }] },
    isAbout: () => false,
    extras: adviceExtras,
  };
  const reading =
    source.kind === 'prometheus'
      ? { source, loaded: await load(source, context, needs) }
      : await loadOwnPrometheus(source, context, needs);
  if (reading === undefined) return false;
  const { snapshot, history } = reading.loaded;
  const isNamed = ownerMatcher(name);
  const found = snapshot.workloads.filter(
    ({ workload, replicas }) => replicas === 0 && isNamed({ namespace, workload }),
  );
  if (found.length === 0) return false;
  // The workload may have a pod that the snapshot lacks: a Pending pod has no node, and a new pod has no stats yet.
  const [pending] = await findPendingPods({ name, namespace, isOwner: true }, reading, context);
  const hasUnmeasuredPod = unmeasuredPods(kubernetes).some((pod) => pod.startsWith(`${namespace}/${prefix}`));
  for (const read of found) {
    const { snapshot: checked } = await withoutOutdatedAdvice(read, reading, sourceContext(context));
    const summary = checked.workloads.find(({ workload }) => workload === read.workload) ?? read;
    const hours = history?.ofWorkload(summary.workload, []).measuredHours;
    const facts = { summary, snapshot: checked, hours, pendingPod: pending?.name, hasUnmeasuredPod };
    const formats = withClusterHead(summary.workload.cluster, {
      table: (layout) => idleWorkloadText(facts, layout),
    });
    if (read !== found[0]) context.terminal.write('\n');
    print(context.terminal, 'table', formats);
  }
  return true;
}
