import { mebibyte } from '../../../base/foundation/byte-units.ts';
import { EvictrankError } from '../../../base/foundation/errors.ts';

/** docs/reference/limits.md states these. */
export const repositoryLimits = {
  files: 100_000,
  fileBytes: 16 * mebibyte,
  /** Larger files are not searched for the amount of a workload that is left. */
  searchedBytes: mebibyte,
  /** Of one generator of an ApplicationSet. */
  applications: 5000,
  /** Of all files that are read. */
  totalBytes: 256 * mebibyte,
  /** Of one run of a program. */
  outputBytes: 64 * mebibyte,
  programSeconds: 60,
  totalSeconds: 900,
  /** Applications or Flux Kustomizations that deploy each other. */
  nesting: 8,
  /** Edits that are tried for one amount. */
  attempts: 30,
} as const;

/** Ends the command before any file is changed. */
export class RepositoryError extends EvictrankError {
  override readonly name = 'RepositoryError';
}

/** One part of the repository can't be rendered. The message continues "it can't be rendered, because". */
export class RenderError extends EvictrankError {
  override readonly name = 'RenderError';
}
