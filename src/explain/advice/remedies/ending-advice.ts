/** What is said about a pod that ended, whether a cluster or a pasted message tells of it. */
export interface EndingAdvice {
  readonly summary: string;
  readonly reasons: readonly string[];
  readonly remedies: readonly string[];
  readonly caveats: readonly string[];
}
