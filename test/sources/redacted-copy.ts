import type { Snapshot } from '../../src/rank/ranking/snapshot.ts';
import { serializeRedacted } from '../../src/sources/redact.ts';
import { fromStored } from '../../src/sources/snapshot-file/from-stored.ts';

/** The snapshot as the recipient of its redacted file reads it. */
export function redactedCopy(snapshot: Snapshot): Snapshot {
  const text = serializeRedacted(snapshot, '1.2.3');
  return fromStored(JSON.parse(text, (_field, value) => value ?? undefined).snapshot);
}
