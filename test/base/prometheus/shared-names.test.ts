import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  createAnswerReader,
  readSample,
  readSampleSharing,
} from '../../../src/base/prometheus/answer-reader.ts';

it('reads the same samples with the names of earlier answers as without', async () => {
  const name = fc.oneof(fc.constantFrom('shop', 'api-1', ''), fc.string());
  const labels = fc.dictionary(fc.constantFrom('namespace', 'pod', 'uid', 'constructor'), name);
  await fc.assert(
    fc.property(fc.array(fc.array(labels)), (answers) => {
      const names = new Map<string, string>();
      for (const series of answers) {
        const result = series.map((metric, i) => ({ metric, value: [1, `${i}`] }));
        const [shared, fresh] = [readSampleSharing(names), readSample].map((readRow) => {
          const reader = createAnswerReader(readRow);
          reader.write(JSON.stringify({ status: 'success', data: { resultType: 'vector', result } }));
          return reader.end().rows;
        });
        expect(shared).toEqual(fresh);
      }
      expect(new Set(names.keys())).toEqual(new Set(answers.flat().flatMap(Object.values)));
    }),
    { seed: 1 },
  );
});
