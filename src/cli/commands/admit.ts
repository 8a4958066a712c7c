import type { Command } from 'commander';
import { parseAllDocuments } from 'yaml';
import { z } from 'zod';
import { admitWorkload } from '../../advice/admission.ts';
import { count } from '../../advice/wording.ts';
import { classPriorities } from '../../cluster/priority.ts';
import { readableBytes } from '../../foundation/byte-text.ts';
import { describeError } from '../../foundation/errors.ts';
import { quantityToNumber } from '../../foundation/quantity.ts';
import { computeQosClass } from '../../kubelet/qos.ts';
import { memoryLimit, podRequest } from '../../kubelet/request.ts';
import { parseObject } from '../../kubernetes/documents.ts';
import { kinds } from '../../kubernetes/objects.ts';
import { addExamples, type CommandContext, CommandError, requireOneCluster } from '../command-context.ts';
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
import { estimateNotes, hostColumns } from './lose-node.ts';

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
Exit code 1: a pod would be evicted, a new one fits on no node, or its memory usage is unknown.`,
  );
  addExamples(command, [
    'evictrank admit -f deploy.yaml',
    'kustomize build . | evictrank admit -f - -o markdown --prometheus.url=http://localhost:9090 > comment.md',
  ]);
  command.action(async (given: AdmitOptions) => {
    const file = given.filename;
    const objects = readObjects(file, await readText(file));
    const source = chooseSource(given, context.terminal.environment);
    const { snapshot, priorityClasses } = await load(source, context, { needsWindow: true });
    requireOneCluster(snapshot);
    const ofPods = snapshot.priorities.map((one) => [one.priorityClass ?? '', one.priority] as const);
    const classes = new Map([...ofPods, ...priorityClasses]);
    const wanted = readWorkloads(objects, given.namespace, classes, context);
    const kindNames = supported.shape.kind.options.join(', ');
    if (wanted.length === 0) throw new CommandError(`${file} has none of the kinds ${kindNames}`);
    const results = wanted.map((one) => admitWorkload(snapshot.nodes, one));
    if (results.some(({ evicted = 1, pending }) => evicted + pending > 0)) context.markFailed();
    print(context.terminal, given.output, {
      ...joinFindings([...results.map(findingOf), ...objects.flatMap(uncheckedFinding)]),
      ...dataFormats(results),
    });
    noteProblems(snapshot, snapshot.nodes, context);
  });
}

/** The objects of all documents, and of the lists in them. @throws CommandError */
function readObjects(file: string, text: string): readonly unknown[] {
  try {
    return parseAllDocuments(text).flatMap((document) => {
      if (document.errors[0] !== undefined) throw document.errors[0];
      const content = document.toJS() as { items?: unknown } | null;
      return content?.items ?? content;
    });
  } catch (cause) {
    // The other lines quote the file.
    const [reason] = describeError(cause).split(/:?\n/);
    throw new CommandError(`${file}: is not valid YAML: ${reason}`, { cause });
  }
}

const supported = z.looseObject({
  kind: z.enum(['Deployment', 'StatefulSet', 'ReplicaSet', 'Job', 'CronJob', 'Pod']),
});
const isSupported = (object: unknown): object is z.output<typeof supported> =>
  supported.safeParse(object).success;
const controller = z.looseObject({
  replicas: z.int().optional(),
  parallelism: z.int().optional(),
  template: z.object({ spec: z.looseObject({}) }).optional(),
});
const manifest = z.object({
  kind: z.string(),
  // Jobs may have a generateName instead.
  metadata: z.object({ name: z.string().default('unnamed'), namespace: z.string().optional() }),
  spec: controller.extend({ jobTemplate: z.object({ spec: controller }).optional() }),
});

function readWorkloads(
  objects: readonly unknown[],
  defaultNamespace: string,
  classes: ReadonlyMap<string, number>,
  { note }: CommandContext,
) {
  const { priorityOf, problems } = classPriorities(classes);
  const workloads = objects.filter(isSupported).map((object) => {
    const { kind, metadata, spec: own } = parseObject(object, manifest, [object.kind]);
    const { name, namespace = defaultNamespace } = metadata;
    const spec = own.jobTemplate?.spec ?? own;
    const podObject = { metadata: { name, namespace }, spec: spec.template?.spec ?? spec };
    const pod = parseObject(podObject, kinds.pods.schema, [kind, name]);
    return {
      workload: { cluster: undefined, namespace, kind, name },
      replicas: spec.replicas ?? spec.parallelism,
      pod: {
        requestBytes: quantityToNumber(podRequest(pod.spec, 'memory')),
        qosClass: computeQosClass(pod.spec),
        priority: pod.priority ?? priorityOf(pod.priorityClass),
        priorityClass: pod.priorityClass,
      },
      limitBytes: memoryLimit(pod.spec),
    };
  });
  for (const { message, remedy } of problems()) note(`${message} (${remedy})`);
  return workloads;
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

/** Names objects of other kinds that have pods, such as DaemonSets. */
function uncheckedFinding(object: unknown): readonly Answer[] {
  const { data } = manifest.safeParse(object);
  if (isSupported(object) || data?.spec.template === undefined) return [];
  return [findingFormats({ head: `${data.kind} ${data.metadata.name}: not checked (unsupported kind).` })];
}
