import { expect, test } from 'vitest';
import { chartSettingsOf, parseChartValues } from '../../src/alerts/chart-values.ts';

test('a setting of 0 reaches the preview, and an empty one does not', () => {
  const { environment } = chartSettingsOf(
    parseChartValues('teamLabel: ""\nconfig: {kubelet.memory-threshold: 0}', 'values'),
  );
  expect(environment).toEqual({ EVICTRANK_KUBELET_MEMORY_THRESHOLD: '0' });
});
