/** Turns the advice for the weeks of one kind into a table that a person can read. */

import { mi } from '../review/sample-review.ts';
import type { WeekKind } from './kind.ts';
import { type Moment, momentsOf, type Week, weeksOf } from './week.ts';
import { adviceFor, type WeekAdvice } from './week-advice.ts';

export interface Sighting extends WeekAdvice {
  readonly week: Week;
  readonly moment: Moment;
}

export function sightingsOf(kind: WeekKind): Sighting[] {
  return weeksOf(kind).flatMap((week) =>
    momentsOf(kind).map((moment) => ({ week, moment, ...adviceFor(week, moment) })),
  );
}

export function weekName({ size, hasLimit, replicas }: Week): string {
  return `${size.name.padEnd(10)}  ${hasLimit ? 'limit   ' : 'no limit'}  ×${String(replicas).padEnd(2)}`;
}

/** Returns the amounts in a text, in MiB. */
export function amountsIn(text: string): number[] {
  return [...new Set([...text.matchAll(/(\d+)Mi\b/g)].map(([, amount]) => Number(amount)))];
}

export function tableOf(kind: WeekKind, sightings: readonly Sighting[]): string {
  const ofKind = sightings.filter(({ week }) => week.kind === kind);
  const rows = [...Map.groupBy(ofKind, ({ week }) => weekName(week))].map(([name, own]) => {
    const hasPatch = new Set(own.map(({ entry }) => entry?.requestBytes !== undefined));
    return `${name} ${hasPatch.size > 1 ? '!' : ' '} ${foldedMoments(own)}`;
  });
  return [`# ${kind.name}: ${kind.about}`, ...rows, ''].join('\n');
}

function foldedMoments(sightings: readonly Sighting[]): string {
  const byOutcome = [...Map.groupBy(sightings, outcomeText)];
  return byOutcome
    .map(([outcome, own]) =>
      byOutcome.length === 1 ? outcome : `[${own.map(({ moment }) => moment.name).join('')}] ${outcome}`,
    )
    .join('  ');
}

function outcomeText({ summary, entry, question }: Sighting): string {
  const { recommendedRequestBytes, abstention } = summary;
  const inMi = (bytes: number): number => bytes / mi(1);
  const parts: string[] = [entry?.status ?? 'no change'];
  if (entry?.requestBytes !== undefined) parts.push(`patch ${inMi(entry.requestBytes)}`);
  if (entry?.killFix !== undefined) parts.push(`kill fix ${inMi(entry.killFix.requestBytes)}`);
  if (recommendedRequestBytes === undefined) parts.push(`${abstention}`);
  else if (recommendedRequestBytes !== entry?.requestBytes)
    parts.push(`recommends ${inMi(recommendedRequestBytes)}`);
  if (question !== undefined) parts.push(`asks ${amountsIn(question).join(' or ') || 'without an amount'}`);
  return parts.join(', ');
}
