export interface MetricFamily {
  /** Full exposed name, so that one grep finds it. */
  readonly name: string;
  readonly type: 'gauge' | 'counter' | 'histogram';
  /**
   * The label names other than `cluster`. If a cluster label is configured, all metrics have it, except totals and the service's
   * own.
   */
  readonly labels: readonly string[];
  readonly help: string;
}

/** Adds a sample with the values of the gauge's `ownLabels`, in their order. An undefined value adds no series. */
type Add = (value: number | undefined, ...labelValues: readonly string[]) => void;

export interface Gauge<Subject> extends MetricFamily {
  /** Labels that come after those that name the subject. */
  readonly ownLabels: readonly string[];
  readonly samples: (subject: Subject, add: Add) => void;
}

type Row<Subject> = Pick<Gauge<Subject>, 'name' | 'help' | 'samples'> & {
  readonly labels?: readonly string[];
};

/** Defines gauges whose series begin with the labels of their subject. */
export function gaugesOf<Subject>(
  ...subjectLabels: readonly string[]
): (row: Row<Subject>) => Gauge<Subject> {
  return ({ labels = [], ...row }: Row<Subject>): Gauge<Subject> => ({
    ...row,
    type: 'gauge',
    labels: [...subjectLabels, ...labels],
    ownLabels: labels,
  });
}

/** Four digits are precise enough; more would add megabytes in large clusters. */
export function shortened(ratio: number | undefined): number | undefined {
  if (!ratio) return ratio;
  // A ratio that is not finite comes from a divisor of almost 0, so it is treated as unknown.
  if (!Number.isFinite(ratio)) return undefined;
  // For usual ratios, rounding by arithmetic is several times faster than `toPrecision`, which builds a string.
  const scale = powersOfTen[3 - Math.floor(Math.log10(Math.abs(ratio)))];
  return scale === undefined ? Number(ratio.toPrecision(4)) : Math.round(ratio * scale) / scale;
}

const powersOfTen: readonly number[] = [1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8];
