import { EvictrankError } from '../../../src/base/foundation/errors.ts';

/** Returns an expected error, if one is thrown. Throws all others, which fail the test. */
export function errorOf(attempt: () => unknown): EvictrankError | undefined {
  try {
    attempt();
    return undefined;
  } catch (error) {
    if (error instanceof EvictrankError) return error;
    throw error;
  }
}
