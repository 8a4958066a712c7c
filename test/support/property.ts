import * as fc from 'fast-check';

/** Rejects with the smallest failing example. */
export function assertProperty<T>(property: fc.Property<T>, numRuns = 200): Promise<void> {
  return fc.assert(property, { numRuns });
}
