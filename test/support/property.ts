import * as fc from 'fast-check';

/** fast-check's assert for synchronous properties. Throws with the smallest failing example. */
export function assertProperty<T>(property: fc.IProperty<T>, numRuns = 200): void {
  void fc.assert(property, { numRuns });
}
