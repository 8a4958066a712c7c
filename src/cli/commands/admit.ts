import type { Command } from 'commander';
import { admitWorkload } from '../../advice/admission.ts';
import { wantedWorkloads } from '../../advice/wanted-workloads.ts';
import { count } from '../../advice/wording.ts';
import { readableBytes } from '../../foundation/byte-text.ts';
import { type ManifestObject, parseManifests } from '../../kubernetes/manifests.ts';
import { addExamples, type CommandContext, requireOneCluster } from '../command-context.ts';
import { load, noteProblems, readText } from '../load-source.ts';
import { addSourceOptions, chooseSource, type SourceOptions } from '../source-options.ts';
import {
  type Answer,
  dataFormats,
  findingFormats,
  joinFindings,
  type OutputOptions,
  outputOption,
  print,
} from '../terminal/output.ts';
import { estimateNotes, hostColumns } from '../views/lose-node.ts';

interface AdmitOptions extends SourceOptions, OutputOptions {
  readonly filename: string;
  readonly namespace: string;
}

/** `evictrank admit`: where the pods of a manifest would start, how they would rank, and which pods they would evict. */
export function define(command: Command, context: CommandContext): void {
  command
    .requiredOption('-f, --filename <FILE>', 'manifests (YAML or JSON); - reads standard input')
    .option('-n, --namespace <NAME>', 'namespace for manifests without one', 'default')
    .addOption(outputOption('markdown'));
  addSourceOptions(command);
  command.addHelpText(
    'after',
    `
Exit code 1: a pod would be evicted or OOM-killed, a new one fits on no node, or its memory usage is unknown.`,
  );
  addExamples(command, [
    'evictrank admit -f deploy.yaml',
    'kustomize build . | evictrank admit -f - -o markdown --prometheus.url=http://localhost:9090 > comment.md',
  ]);
  command.action(async (given: AdmitOptions) => {
    const { filename, namespace } = given;
    const { workloads, unsupported } = parseManifests(filename, await readText(filename), namespace);
    const source = chooseSource(given, context.terminal.environment);
    const { snapshot, priorityClasses } = await load(source, context, { needsWindow: true });
    requireOneCluster(snapshot);
    const { wanted, problems } = wantedWorkloads(workloads, snapshot, priorityClasses);
    for (const { message, remedy } of problems) context.note(`${message} (${remedy})`);
    const results = wanted.map((one) => admitWorkload(snapshot.nodes, one));
    if (results.some(({ evicted = 1, pending }) => evicted + pending > 0)) context.markFailed();
    if (results.some(({ hosts }) => hosts.some(({ isOutOfMemory }) => isOutOfMemory))) context.markFailed();
    print(context.terminal, given.output, {
      ...joinFindings([...results.map(findingOf), ...unsupported.map(uncheckedFinding)]),
      ...dataFormats(results),
    });
    noteProblems(snapshot, snapshot.nodes, context);
  });
}

type Admission = ReturnType<typeof admitWorkload>;

function findingOf(admission: Admission): Answer {
  const { workload, replicas, hosts, evicted, pending, usageBytes, usageSource } = admission;
  const name = `${workload.namespace}/${workload.kind}/${workload.name}`;
  if (usageBytes === undefined) {
    const head = `${name}: not checked. Its memory usage is unknown, because no memory request or limit is set.`;
    return findingFormats({ head });
  }
  const room = pending === 0 ? '' : ` ${count(pending, 'pod')} would fit on no node.`;
  return findingFormats({
    head: `${name}: ${count(replicas - pending, 'pod')} would start on ${count(hosts.length, 'node')}, and ${count(evicted ?? 0, 'pod')} would be evicted.${room}`,
    notes: [
      `Each new pod is assumed to use ${readableBytes(usageBytes)}, ${usageSource}.`,
      ...estimateNotes(admission),
    ],
    columns: hostColumns,
    rows: hosts,
  });
}

function uncheckedFinding({ kind, name }: ManifestObject): Answer {
  return findingFormats({ head: `${kind} ${name}: not checked (unsupported kind).` });
}
