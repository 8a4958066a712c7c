import type { Command } from 'commander';
import { describeError, UsageError } from '../../../base/foundation/errors.ts';
import { enumerate } from '../../../base/foundation/words.ts';
import { DiscoveryError } from '../../../sources/discovery/discover.ts';
import { readPodSpecs } from '../../../sources/pod-specs.ts';
import { failureOfSearch } from '../../../sources/preferred/preferred-prometheus.ts';
import { refreshParts } from '../../../sources/prometheus.ts';
import type { PrometheusSource } from '../../../sources/source.ts';
import { checkCluster } from '../../check/cluster.ts';
import { isProblem } from '../../check/findings.ts';
import { type CheckReport, checkInputs } from '../../check/report.ts';
import { addExamples, type CommandContext } from '../options/command-context.ts';
import { addSourceOptions, fileFlags, type SourceOptions } from '../options/source-options.ts';
import { chooseSource, prometheusSource } from '../reading/choose-source.ts';
import { prefersPrometheus } from '../reading/first-answer.ts';
import { sourceContext } from '../reading/load-source.ts';
import { withBackend } from '../reading/prometheus-source.ts';
import { withClusterHead } from '../terminal/cluster-head.ts';
import { dataFormats, type OutputOptions, outputOption, print } from '../terminal/output.ts';
import { reportCsv, reportText } from '../views/check.ts';

type CheckOptions = SourceOptions & OutputOptions;

/** `evictrank check`: whether the cluster, or a Prometheus, provides everything that ranking needs. */
export function define(command: Command, context: CommandContext): void {
  command.option('--team-label <LABEL>', 'also check that Prometheus has this label of pods or namespaces');
  addSourceOptions(command.addOption(outputOption('csv')));
  command.addHelpText(
    'after',
    `
Exit codes: 0 ranks are right, 1 they may be wrong or the source does not answer, 2 bad usage.`,
  );
  addExamples(command, [
    'evictrank check',
    'evictrank check --prometheus.url=http://localhost:9090',
    'evictrank check --prometheus.url=http://localhost:9090 --labels.ksm.pod=exported_pod',
  ]);
  command.action(async (given: CheckOptions) => {
    refuseFiles(given);
    const source = chooseSource(given, context);
    const report =
      source.kind === 'live'
        ? {
            clusters: [],
            ...(await checkCluster(
              source.flags,
              source.config.kubeletMemoryThreshold,
              sourceContext(context),
            )),
          }
        : await checkMetrics(given, context);
    const { clusters } = report;
    const unmeasured =
      source.kind === 'live'
        ? undefined
        : 'Process IDs are not measured through Prometheus. A shortage shows once its node reports PIDPressure.';
    print(
      context.terminal,
      given.output,
      withClusterHead(clusters.join(', '), {
        table: (layout) => reportText({ ...report, unmeasured }, layout),
        ...dataFormats(report),
        csv: () => reportCsv(report, clusters),
      }),
    );
    if (source.kind === 'live' && source.prometheus !== undefined && prefersPrometheus(given))
      await notePrometheus(source.prometheus, context);
    // CSV has no place for the reason of exit code 1.
    if (given.output === 'csv')
      for (const { message } of report.findings.filter(isProblem)) context.note(message);
    if (report.findings.some(isProblem)) context.markFailed();
  });
}

/**
 * Notes whether the cluster's Prometheus can be found, because other commands use it on a terminal. The result doesn't change the
 * exit code.
 */
async function notePrometheus(prometheus: PrometheusSource, context: CommandContext): Promise<void> {
  const failure = await failureOfSearch(prometheus, sourceContext(context));
  if (failure === undefined)
    context.note("to check the metrics in the cluster's Prometheus, add --prometheus.service=auto");
  else if (failure instanceof DiscoveryError && failure.rejections.length > 0)
    failure.rejections.forEach(context.note);
  else context.note(failure instanceof DiscoveryError ? failure.brief : describeError(failure));
}

/** Runs before `chooseSource`, which would ask for missing files although `check` reads none. @throws UsageError */
function refuseFiles(given: CheckOptions): void {
  const flags = fileFlags(given);
  if (flags.length === 0) return;
  throw new UsageError('check reads a running cluster or a Prometheus, not files', {
    remedy: `omit ${enumerate(flags, flags.length)}; to see problems in files, pass them to evictrank nodes`,
  });
}

async function checkMetrics(given: CheckOptions, context: CommandContext): Promise<CheckReport> {
  const { clock } = context;
  const source = prometheusSource(given, context);
  const podSpecs = await readPodSpecs(source, sourceContext(context));
  const config = { ...source.config, kubernetesKubeletThresholds: false };
  return withBackend(source, context, async (backend) => {
    const parts = await refreshParts({ ...source, config }, backend);
    const { priorityClasses, priorityClassFailure, kubeletThresholds } = parts;
    return checkInputs(
      { ...backend, evaluatedAtMs: clock() },
      {
        priorityClasses,
        priorityClassFailure,
        kubeletThresholds,
        podSpecs,
        teamLabel: config.teamLabel,
        windowMs: config.windowMs,
        lookBackMs: Math.max(config.reviewLookBackMs, config.windowMs),
        backendName: await backend.backendName?.(),
      },
      source.config.kubeletMemoryThreshold,
      given.output === 'json' || given.output === 'yaml',
    );
  });
}
