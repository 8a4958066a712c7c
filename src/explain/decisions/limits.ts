/** The decisions about a workload that keeps growing, and about one that is OOM-killed at its limit. */

import { formatMebibytes } from '../../base/foundation/byte-text.ts';
import { count } from '../../base/foundation/words.ts';
import type { KillFix, LeakTrend } from '../../rank/cluster/workloads/workload-figures.ts';
import { fitsNodes, killedNeedBytes } from '../sizing/gate.ts';
import { growthText } from '../sizing/growth-text.ts';
import { withMargin } from '../sizing/margin.ts';
import { limitAfterKill } from '../sizing/recommendation.ts';
import { alertsEnd, exception, patchCommand, requesting, withoutRoom } from './answers.ts';
import type { Asked, DecisionContext, DecisionFacts } from './decision.ts';

export function aboutGrowth(leak: LeakTrend, facts: DecisionFacts, context: DecisionContext): Asked {
  const { requestBytes = 0, limitBytes = Infinity, sparedBytes = 0, hourly, isUnbounded } = facts;
  const { margin = 'auto' } = context;
  const killedBytes = killedNeedBytes(facts);
  const floorBytes = Math.max(
    requestBytes,
    withMargin(hourly?.peakBytes ?? 1, margin),
    killedBytes ? limitAfterKill(killedBytes, margin) + sparedBytes : 0,
  );
  const room = {
    ...requesting(
      floorBytes,
      facts,
      `, and give its cache or data a bound${floorBytes > limitBytes ? '. Raise the limit with it' : ''}`,
    ),
    risk: 'If it outgrows that, the question returns.',
    copy: exception({ floorBytes }, facts, context),
  };
  return {
    kind: 'growth',
    question: 'Is its growth a leak?',
    facts: [`It ${growthText(leak)}.`],
    yes: {
      ...requesting(
        requestBytes,
        facts,
        ` until a release ends it${isUnbounded ? ', and set a memory limit' : ''}`,
      ),
      risk: `${alertsEnd} Remove it with that release.`,
      copy: exception({ isIgnored: true }, facts, context),
    },
    no: fitsNodes(facts, floorBytes) ? room : withoutRoom,
  };
}

export function aboutLimit({ requestBytes }: KillFix, facts: DecisionFacts, context: DecisionContext): Asked {
  const { oomKills = 0, killedContainers = [], splitInto } = facts;
  const killed = killedContainers.find(({ limitBytes, isLimitRaised }) => limitBytes && !isLimitRaised);
  const limit = splitInto && killed ? `the limit of ${killed.name}` : 'its limit';
  const amount = killed?.limitBytes ? `, and ${limit} is ${formatMebibytes(killed.limitBytes)}` : '';
  return {
    kind: 'limit',
    question: `May ${limit} be raised?`,
    facts: [`It had ${count(oomKills, 'OOM kill')}${amount}.`],
    yes: {
      ...requesting(requestBytes, facts, ', and raise the limit with it'),
      risk: 'If its usage has no bound, it fills that limit too.',
      copy: patchCommand(['--raise-limits', '--patch'], facts, context),
    },
    no: {
      ...requesting(facts.requestBytes ?? 0, facts),
      risk: `It is killed again unless it uses less. ${alertsEnd}`,
      copy: exception({ isIgnored: true }, facts, context),
    },
  };
}
