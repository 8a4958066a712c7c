/** Descriptions of the alerts about workloads. */
import { type MetricFamily, metrics } from '../service/metrics/catalogue.ts';
import { workloadKey } from './promql.ts';
import { bytes, lookUp, nameIn, run, runStep, subjectBy } from './wording.ts';

const opening = `${subjectBy(workloadKey)}{{ $labels.namespace }}/{{ $labels.workload }}`;
const own = ({ name }: MetricFamily): string => `${name}{%s}`;
const review = run(`kubectl evictrank review -n ${nameIn('namespace')}`);

/** In the unit of manifests. */
const recommended = lookUp(
  `${own(metrics.workloadAdvisedRequest)} / 2^20`,
  ' Recommended: {{ printf "%.0f" .Value }}Mi per pod.',
);

export const overRequestText = [
  `${opening} was up to ${bytes} over its request, so a full node ends its pods early.`,
  lookUp(own(metrics.workloadMemoryLeak), ' It grows like a leak.'),
  recommended,
  review,
].join('');

export const belowRequestText = [
  `${opening} could free ${bytes}, unless usage spikes.`,
  recommended,
  lookUp(own(metrics.workloadMemoryUnused), ' Confidence: {{ .Labels.confidence }}.'),
  review,
].join('');

export const killedText = [
  `${opening} was OOM-killed`,
  lookUp(
    own(metrics.workloadRecentKills),
    `: {{ with .Labels.container }}container {{ . }} of {{ end }}pod {{ .Labels.pod }}. Cause: {{ .Labels.cause }}. {{ .Labels.fix }}${runStep}`,
    `.${run(`kubectl evictrank evictions --kills -n ${nameIn('namespace')}`)}`,
  ),
].join('');
