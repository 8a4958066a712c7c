/** The verbs of sentences that describe either the present or a past time. */

export type Verbs = Readonly<
  Record<
    | 'uses'
    | 'use'
    | 'requests'
    | 'request'
    | 'is'
    | 'are'
    | 'has'
    | 'have'
    | 'does'
    | 'runs'
    | 'reports'
    | 'decides'
    | 'frees'
    | 'isEvicted',
    string
  >
>;

const present: Verbs = {
  uses: 'uses',
  use: 'use',
  requests: 'requests',
  request: 'request',
  is: 'is',
  are: 'are',
  has: 'has',
  have: 'have',
  does: 'does',
  runs: 'runs',
  reports: 'reports',
  decides: 'decides',
  frees: 'frees',
  isEvicted: 'is evicted',
};

/** A rank in the past doesn't mean that the pod was evicted, so evictions are conditional. */
const past: Verbs = {
  uses: 'used',
  use: 'used',
  requests: 'requested',
  request: 'requested',
  is: 'was',
  are: 'were',
  has: 'had',
  have: 'had',
  does: 'did',
  runs: 'ran',
  reports: 'reported',
  decides: 'decided',
  frees: 'would have freed',
  isEvicted: 'would have been evicted',
};

export function verbsFor(isPast = false): Verbs {
  return isPast ? past : present;
}
