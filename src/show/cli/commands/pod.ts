import type { Command } from 'commander';
import { addExamples, bareName, type CommandContext } from '../options/command-context.ts';
import { addSourceOptions } from '../options/source-options.ts';
import { explainPod } from '../subject/explain-pod.ts';
import { orIdleWorkload } from '../subject/or-idle-workload.ts';
import type { PodOptions } from '../subject/pod-question.ts';
import { outputOption, verboseOption } from '../terminal/output.ts';

/** `evictrank pod`: when and why a pod is evicted, and what would change that. */
export function define(command: Command, context: CommandContext): void {
  command
    .argument(
      '<NAMESPACE/NAME>',
      'pod, or its name with -n or if it is unique; for deploy/NAME, its pod in the nearest danger',
      bareName,
    )
    .option('-n, --namespace <NAME>', 'namespace of the pod')
    .option('--kubelet-config <FILE>', 'KubeletConfiguration of the node, which adds Memory QoS to the JSON')
    .addOption(verboseOption())
    .addOption(outputOption());
  addSourceOptions(command);
  addExamples(command, [
    'evictrank pod -n prod api-7d9f',
    'evictrank pod prod/api-7d9f --prometheus.url=http://localhost:9090',
  ]);
  command.action((name: string, given: PodOptions) =>
    orIdleWorkload(explainPod(name, given, context), { name, given }, context),
  );
}
