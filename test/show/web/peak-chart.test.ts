import { h } from 'preact';
import { renderToString } from 'preact-render-to-string';
import { describe, expect, it } from 'vitest';
import { PeakChart } from '../../../src/show/web/parts/peak-chart.tsx';

const mebibyte = 2 ** 20;

function drawn(peaks: readonly (number | null)[], requestMi: number | null): string {
  const hours = peaks.map((peak, index) => ({
    endsAt: new Date(Date.UTC(2026, 0, 1, index)).toISOString(),
    peakBytes: peak === null ? null : peak * mebibyte,
  }));
  const requestBytes = requestMi === null ? null : requestMi * mebibyte;
  return renderToString(h(PeakChart, { hours, requestBytes }));
}

describe('the chart of hourly peaks', () => {
  it.each([
    {
      name: 'counts known hours and those over the request',
      peaks: [null, 100, 300, 200],
      requestMi: 200,
      want: 'Above the request of 200 MiB in 1 of 3 hours. 3 of 4 hours have data.',
    },
    {
      name: 'counts an hour at the request as within it',
      peaks: [200],
      requestMi: 200,
      want: 'in 0 of 1 hour.',
    },
    {
      name: 'names the highest hour',
      peaks: [100, 300],
      requestMi: 200,
      want: 'Peak with cache: 300 MiB in the hour from Thu Jan 1, 00:00 UTC.',
    },
    { name: 'has room for a request above all peaks', peaks: [100], requestMi: 2000, want: '2.3 GiB' },
    {
      name: 'reports missing data',
      peaks: [null, null],
      requestMi: 100,
      want: 'No hour of the window has data yet.',
    },
  ])('$name', ({ peaks, requestMi, want }) => {
    expect(drawn(peaks, requestMi)).toContain(want);
  });

  it('says nothing about an unknown request', () => {
    expect(drawn([200], null)).not.toContain('the request');
  });

  it('does not count the running hour as a gap', () => {
    expect(drawn([100, 200, null], 200)).not.toContain('have data');
  });
});
