import { expect, it } from 'vitest';
import { finishAtOnce } from '../../../src/base/foundation/steps.ts';
import { encodeList } from '../../../src/show/service/json-list.ts';

it.each([0, 1, 20, 21, 45])('writes a list of %i rows as one JSON document', (length) => {
  const rows = Array.from({ length }, (_, i) => ({ name: `"≥ ${i}]`, bytes: undefined }));
  const bytes = finishAtOnce(encodeList('nodes', rows, { at: 'now' }));
  expect(Buffer.from(bytes.buffer).toString()).toBe(
    JSON.stringify({ nodes: rows.map(({ name }) => ({ name, bytes: null })), at: 'now' }),
  );
});
