/** Chooses the containers whose limits are watched. Only this compares all containers, so the service does it rarely. */
import { askByName, askSamples, mostByName, type Question } from '../inputs/ask-in-parts.ts';
import { limitRatioQuery } from '../inputs/limit-queries.ts';
import { valuesOf } from '../inputs/owner-inputs.ts';
import type { Sample } from '../prometheus/client.ts';
import type { RankedNode } from '../ranking/snapshot.ts';
import { type Runs, readRuns } from './container-runs.ts';
import { askComingCandidates, surveyedRatio } from './limit-candidates.ts';

export interface LimitQuestion extends Question {
  readonly nodes: readonly RankedNode[];
}

export interface LimitSurvey {
  /** Names of the pods that are near a limit, or may be growing into one. */
  readonly pods: readonly string[];
  /** Of those that may be growing, by `containerKey`. Each refresh adds its samples. */
  readonly runs: ReadonlyMap<string, Runs>;
}

/** @throws PrometheusError */
export type SurveyLimits = (question: LimitQuestion) => Promise<LimitSurvey>;

/** A little below `nearLimitRatio`, for containers that swing around that. */
const followedRatio = 0.85;
/** The query repeats the names five times. */
const namesBytes = 2_800;

/** The pods of a single node are queried by name. @throws PrometheusError */
export async function surveyLimits(question: LimitQuestion): Promise<LimitSurvey> {
  const { scope, nodes } = question;
  const { pod } = scope.labels.ksm;
  const isWholeCluster = nodes.length > 1;
  const fullest = (pods?: readonly string[]): Promise<readonly Sample[]> =>
    askSamples(
      'near_limits',
      `topk(${mostByName}, ${limitRatioQuery(scope, pods)} >= ${surveyedRatio})`,
      question,
    );
  const full = isWholeCluster
    ? await fullest()
    : await askByName(
        nodes.flatMap(({ pods }) => pods.map((one) => one.pod.name)),
        fullest,
        namesBytes,
      );
  const candidates = isWholeCluster ? await askComingCandidates(full, question) : full;
  return {
    pods: valuesOf([...candidates, ...full.filter(({ value }) => value >= followedRatio)], pod),
    runs: await readRuns(valuesOf(candidates, pod), question),
  };
}

const mostRefreshes = 5;
const longestMs = 5 * 60_000;

/** Keeps a survey for five refreshes, but at most five minutes. */
export function createLimitSurveys(): SurveyLimits {
  let last:
    | { readonly survey: LimitSurvey; readonly atMs: number; usedAtMs: number; uses: number }
    | undefined;
  return async (question) => {
    const { timeMs } = question;
    if (
      last === undefined ||
      last.uses >= mostRefreshes ||
      timeMs < last.usedAtMs ||
      timeMs - last.atMs >= longestMs
    )
      last = { survey: await surveyLimits(question), atMs: timeMs, usedAtMs: timeMs, uses: 0 };
    last.uses += 1;
    last.usedAtMs = timeMs;
    return last.survey;
  };
}
