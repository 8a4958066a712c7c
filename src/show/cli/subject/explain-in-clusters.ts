/** `evictrank NAMESPACE/NAME` for a workload that several clusters have: one row for each, because one manifest may serve all. */

import { longestPrefix } from '../../../rank/cluster/names/generated-name.ts';
import { clusterNames } from '../../../rank/cluster/names/names.ts';
import { ownerNameOf } from '../../../rank/cluster/names/role.ts';
import { asPodName, ownerMatcher, podOrWorkloadMatcher } from '../../../rank/cluster/names/workload-name.ts';
import { clustersIn } from '../../../rank/ranking/ranked-node.ts';
import { adviceExtras } from '../../../sources/refresher/extra-list.ts';
import type { CommandContext } from '../options/command-context.ts';
import { load, noteProblems } from '../reading/load-source.ts';
import { print } from '../terminal/output.ts';
import { clustersText } from '../views/workload-clusters.ts';
import { includesAdvice, type Subject } from './find-subject.ts';

/** Returns false, and prints nothing, unless the name is a workload in several clusters. */
export async function explainInClusters(subject: Subject, context: CommandContext): Promise<boolean> {
  const { given, reading } = subject;
  const { source, loaded: present } = reading;
  if (subject.type === 'node' || !includesAdvice(given) || clustersIn(present.snapshot.nodes).length < 2)
    return false;
  const wanted = subject.type === 'pod' ? subject.path : subject.name;
  const { namespace, name } = asPodName(wanted, given.namespace);
  if (namespace === undefined) return false;
  const isNamed = ownerMatcher(wanted);
  const pods = present.snapshot.nodes.flatMap((node) => node.pods.map(({ pod }) => pod));
  const running = pods.filter(podOrWorkloadMatcher(wanted));
  // Only a job rests in some clusters while it runs in others. Any other name needs no second reading to be found in one.
  const mayRest = running.every(({ workload }) => /Job$/.test(workload.kind));
  if (clusterNames(running).length < 2 && !mayRest) return false;

  const { snapshot } =
    source.kind === 'prometheus'
      ? await load(source, context, {
          needsWindow: true,
          subject: { prefixes: [{ namespace, prefix: ownerNameOf(name).slice(0, longestPrefix) }] },
          isAbout: isNamed,
          extras: adviceExtras,
        })
      : present;
  const summaries = snapshot.workloads.filter(
    ({ workload }) => workload.namespace === namespace && isNamed({ namespace, workload }),
  );
  if (new Set(summaries.map(({ workload }) => workload.cluster)).size < 2) return false;
  const facts = { name: `${namespace}/${name}`, summaries, snapshot };
  print(context.terminal, 'table', { table: (layout) => clustersText(facts, layout) });
  noteProblems({ snapshot, source, isOfWorkloads: true }, context);
  return true;
}
