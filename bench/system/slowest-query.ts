import { ask, cpuSecondsFor, shortRuns } from './prometheus-cpu.ts';
import type { LoggedQuery } from './query-log.ts';

export interface SlowestQuery {
  readonly part: string;
  readonly query: string;
  readonly cpuSeconds: number;
}

const repeatedShapes = 6;

/** Parts of one query differ only in their matchers and times. */
const shapeOf = ({ parameters }: LoggedQuery): string =>
  `${parameters.query}`.replaceAll(/\{[^}]*\}|\d+/g, '');

/** Queries that ran at once slowed each other down, so the slowest of each shape is repeated alone. */
export async function slowestOf(queries: readonly LoggedQuery[], url: string): Promise<SlowestQuery[]> {
  const bySeconds = (a: LoggedQuery, b: LoggedQuery): number => a.seconds - b.seconds;
  const answered = queries.filter(({ isAnswered }) => isAnswered).sort(bySeconds);
  const shapes = [...new Map(answered.map((one) => [shapeOf(one), one])).values()].sort(bySeconds);
  const repeated: SlowestQuery[] = [];
  for (const { part, parameters, seconds } of shapes.reverse().slice(0, repeatedShapes)) {
    if (repeated.some(({ cpuSeconds }) => cpuSeconds >= seconds)) break;
    const { query = '', ...times } = parameters;
    const cpuSeconds = await cpuSecondsFor(url, () => ask(url, { query, times }), shortRuns);
    repeated.push({ part, query, cpuSeconds });
  }
  return repeated;
}
