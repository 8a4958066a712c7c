/** Runs the product through a week, and collects what the invariants judge. */
import { type Firing, firingsOf } from './firings.ts';
import { printedRules, type Review, reviewAt, startService, type WorkloadAnswers } from './product.ts';
import { alternativeSelector, openStore } from './store.ts';
import type { Week } from './week.ts';

export interface Observation {
  readonly week: Week;
  readonly reviews: readonly Review[];
  /** At the time of the last review. */
  readonly alternativeReview: Review;
  /** The metrics at the end, of the service that ran all week and of a new one. */
  readonly oldScrape: string;
  readonly newScrape: string;
  readonly answers: readonly WorkloadAnswers[];
  readonly firings: readonly Firing[];
}

/** Returns an entry for each statement that it checked: true, or what is wrong. */
export type Invariant = (seen: Observation) => readonly (true | string)[];

export async function observe(week: Week): Promise<Observation> {
  const store = await openStore(week);
  const [oldService, newService] = [startService(store), startService(store)];
  try {
    const scrapes: string[] = [];
    for (const atMs of week.refreshesMs) {
      await store.advanceTo(atMs);
      scrapes.push(await oldService.scrapeAt(atMs));
    }
    const newScrape = await newService.scrapeAt(week.endMs);
    const reviews = await Promise.all(week.reviewsMs.map((atMs) => reviewAt(store, atMs)));
    const answers = await oldService.answersAt(week.endMs);
    await store.addAlternative();
    const alternativeReview = await reviewAt(store, week.endMs, alternativeSelector);
    const firings = firingsOf(await printedRules(), scrapes, week);
    return { week, reviews, alternativeReview, oldScrape: scrapes.at(-1) ?? '', newScrape, answers, firings };
  } finally {
    oldService.stop();
    newService.stop();
    await store.stop();
  }
}
