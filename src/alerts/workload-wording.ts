/** Descriptions of the alerts about workloads. */
import { type MetricFamily, metrics } from '../service/metrics/catalogue.ts';
import { workloadKey } from './promql.ts';
import { bytes, lookUp, lookUpBy, manyBytes, nameIn, run, subjectBy } from './wording.ts';

const subject = '{{ $labels.namespace }}/{{ $labels.workload }}';
const own = ({ name }: MetricFamily): string => `${name}{%s}`;
/** `urlquery` would spoil the names of roles and groups. */
const review = run(
  `kubectl evictrank review -n ${nameIn('namespace')} {{ reReplaceAll "^-+|[^\\\\w.:=+-]" "" $labels.workload }}`,
);

/** In the unit of manifests. */
const inMebibytes = (metric: MetricFamily, before: string, after = ''): string =>
  lookUp(`round(${own(metric)}/2^20)`, `${before}{{ .Value }}Mi${after}`);

const request = `${metrics.workloadMemoryRequest.name}{%[1]s}`;
const amounts = `${inMebibytes(metrics.workloadMemoryPeak, '')}${inMebibytes(metrics.workloadMemoryRequest, ' of ')}`;
const duration = lookUp(
  `round(100*${own(metrics.workloadExcessTime)})`,
  ', and was over it {{ or .Value "<1" }}% of the time',
);

const ratio = `round(100*${own(metrics.workloadMemoryPeak)}/(${request}>0))`;
const peaked = ` peaked at {{ .Value }}% of its request (${amounts})`;

export const overRequestText = [
  subjectBy(workloadKey),
  subject,
  lookUp(ratio, `${peaked}${duration}.`, ` was up to ${bytes} over its request.`),
  lookUp(`${own(metrics.workloadExcessPriority)}>=@priority@`, ' It risks eviction despite its priority.'),
  inMebibytes(metrics.workloadNodeHeadroom, ' {{ title .Labels.place }} in line on a node with ', ' left.'),
  lookUp(own(metrics.workloadExcessNote), ' {{ .Labels.note }}'),
  inMebibytes(metrics.workloadAdvisedRequest, ' Raise the request to ', '.'),
  review,
].join('');

export const belowRequestText = [
  `${subject} could free ${manyBytes}.`,
  lookUpBy(workloadKey, metrics.workloadCutNote.name, ' {{ .Labels.note }}'),
  review,
].join('');

export const killedText = [
  `${subject} was OOM-killed`,
  lookUpBy(
    workloadKey,
    metrics.workloadRecentKills.name,
    `: {{ with .Labels.container }}container {{ . }} of {{ end }}pod {{ .Labels.pod }}. Cause: {{ .Labels.cause }}. {{ .Labels.fix }}{{ with .Labels.step }}${run('{{ . }}')}{{ end }}`,
    `.${run(`kubectl evictrank evictions --kills -n ${nameIn('namespace')}`)}`,
  ),
].join('');
