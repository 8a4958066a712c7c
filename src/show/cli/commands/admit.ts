import type { Command } from 'commander';
import { enumerate, sentences } from '../../../base/foundation/words.ts';
import { readManifests } from '../../../base/kubernetes/manifest-files.ts';
import { manifestName } from '../../../base/kubernetes/manifests.ts';
import { admitWorkloads, isPartlyChecked } from '../../../plan/placement/admission.ts';
import { wantedWorkloads } from '../../../plan/placement/wanted-workloads.ts';
import { clustersIn } from '../../../rank/ranking/ranked-node.ts';
import { readNamespaceObjects } from '../../../sources/namespaces/namespace-objects.ts';
import { readingText } from '../../../sources/source.ts';
import { addExamples, type CommandContext } from '../options/command-context.ts';
import { addSourceOptions, type SourceOptions } from '../options/source-options.ts';
import { assumedThresholdText, noteAssumedThreshold } from '../reading/assumed-threshold.ts';
import { chooseSource } from '../reading/choose-source.ts';
import { loadForPlacement, requireHosts } from '../reading/load-placement.ts';
import { noteProblems, sourceContext } from '../reading/load-source.ts';
import { withClusterHead } from '../terminal/cluster-head.ts';
import { type OutputOptions, outputOption, print } from '../terminal/output.ts';
import { admissionFormats } from '../views/admit.ts';

interface AdmitOptions extends SourceOptions, OutputOptions {
  readonly filename: readonly string[];
  readonly recursive?: boolean;
  readonly strict?: boolean;
  readonly namespace: string;
}

/** `evictrank admit`: where the pods of manifests would start, how they would rank, and which pods they would evict. */
export function define(command: Command, context: CommandContext): void {
  command
    .requiredOption(
      '-f, --filename <FILE>',
      'file or directory with manifests (YAML or JSON), repeatable; - reads standard input',
      (path: string, earlier: readonly string[] = []) => [...earlier, path],
    )
    .option('-R, --recursive', 'also read subdirectories')
    .option('-n, --namespace <NAME>', 'namespace for manifests without one', 'default')
    .option('--strict', 'also fail if an object, a rule or a node was not checked')
    .addOption(outputOption('markdown'));
  addSourceOptions(command);
  command.addHelpText(
    'after',
    `
Exit code 1: a pod would be evicted or OOM-killed, a new one is refused or fits on no node that the cluster has or adds, or its memory usage is unknown.`,
  );
  addExamples(command, [
    'evictrank admit -f deploy.yaml',
    'kustomize build . | evictrank admit -f - -o markdown --prometheus.url=http://localhost:9090 > comment.md',
  ]);
  command.action(async (given: AdmitOptions) => {
    const { filename, namespace, recursive: isRecursive = false } = given;
    context.terminal.progress?.show(readingText(filename.includes('-') ? '-' : 'manifests'));
    const manifests = await readManifests(filename, { namespace, isRecursive });
    const source = chooseSource(given, context);
    const { snapshot, priorityClasses, scheduling, namespaceObjects } = await loadForPlacement(
      source,
      context,
      {
        needsWindow: true,
      },
    );
    requireHosts(snapshot, source);
    const namespaces = [...new Set(manifests.workloads.map((one) => one.namespace))];
    const objects =
      source.kind === 'live'
        ? await readNamespaceObjects(source.flags, namespaces, sourceContext(context))
        : namespaceObjects;
    const { wanted, problems } = wantedWorkloads(manifests, snapshot, priorityClasses, objects);
    if (objects === undefined)
      context.note(
        'the LimitRanges and ResourceQuotas of the cluster are not read from this source; add them with -f',
      );
    if (manifests.helmTests.length > 0)
      context.note(
        `left out, because only helm test creates them: ${enumerate(manifests.helmTests.map(manifestName))}`,
      );
    for (const { message, remedy } of problems) context.note(`${message} (${remedy})`);
    const admissions = admitWorkloads(snapshot.nodes, wanted, scheduling);
    if (admissions.length === 0 || admissions.some(({ verdict }) => verdict === 'fails'))
      context.markFailed();
    if (given.strict && (manifests.unchecked.length > 0 || admissions.some(isPartlyChecked))) {
      context.note('--strict fails, because not everything was checked');
      context.markFailed();
    }
    const [cluster] = clustersIn(snapshot.nodes);
    const assumptions = sentences(assumedThresholdText(snapshot.nodes));
    const formats = admissionFormats(admissions, manifests.unchecked, assumptions);
    print(context.terminal, given.output, withClusterHead(cluster, formats));
    noteAssumedThreshold(snapshot.nodes, context);
    noteProblems({ snapshot, source }, context);
  });
}
