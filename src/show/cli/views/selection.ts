/** Which pods are shown. */
export interface Selection {
  readonly namespace?: string;
  readonly minPriority?: number;
}
