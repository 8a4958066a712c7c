/** What is said about a pod that ended, whether a cluster or a pasted message tells of it. */
export interface EndingAdvice {
  readonly summary: string;
  readonly reasons: readonly string[];
  readonly remedies: readonly string[];
  readonly caveats: readonly string[];
}

/** The caveat of remedies that follow from a message alone. */
export const uncheckedAdvice = 'This advice is unchecked: a message is not enough to simulate the node.';
