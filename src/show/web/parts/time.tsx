/** Times are in UTC, like those in the command line and in alerts. */
import type { ComponentChildren, JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { UsageError } from '../../../base/foundation/errors.ts';
import { formatMoment, parseMoment } from '../../../base/foundation/time.ts';
import { type Address, replaceParameters, withParameters } from '../address.ts';
import { useService } from '../service.tsx';
import { SelectField } from './fields.tsx';

const minuteOf = (ms: number): string => new Date(ms).toISOString().slice(0, 16);

/** Undefined unless the text has a date. */
function momentOf(at: string | null): number | undefined {
  const ms = /^\d{4}-/.test(at ?? '') ? Date.parse(at ?? '') : Number.NaN;
  return Number.isNaN(ms) ? undefined : ms;
}

/** The present by the service's clock, because the browser's may differ. */
export function useNowMs(): number {
  const data = useService().status?.data;
  return data ? Date.parse(data.evaluatedAt) + 1000 * data.ageSeconds : Date.now();
}

/**
 * Replaces a time such as `-6h` in the address with its date, so that the view and its links stay at one moment.
 * Returns false until that is done.
 */
export function useFixedTime(address: Address): boolean {
  const { at } = address.scope;
  const nowMs = useNowMs();
  const isConnected = useService().status !== undefined;
  const fixed = at === null || momentOf(at) !== undefined ? undefined : datedText(at, nowMs);
  useEffect(() => {
    if (fixed !== undefined && isConnected) replaceParameters(address, { at: fixed });
  });
  return fixed === undefined;
}

function datedText(at: string, nowMs: number): string | undefined {
  try {
    return `${minuteOf(parseMoment(at, nowMs))}Z`;
  } catch (error) {
    // The API reports what is wrong with it.
    if (error instanceof UsageError || error instanceof RangeError) return undefined;
    throw error;
  }
}

/** Lets the user choose a past time. The back button returns to the present. */
export function TimePicker({ address }: { readonly address: Address }): JSX.Element {
  const { at } = address.scope;
  if (at === null) {
    return (
      <SelectField
        label="Time"
        value=""
        options={[
          ['', 'Now'],
          ['-1h', '1 hour ago…'],
          ['-6h', '6 hours ago…'],
          ['-1d', '1 day ago…'],
        ]}
        onChange={(ago) => location.assign(withParameters(address, { at: ago }))}
      />
    );
  }
  const ms = momentOf(at);
  return (
    <label>
      <input
        type="datetime-local"
        aria-label="Time"
        value={ms === undefined ? '' : minuteOf(ms)}
        onChange={({ currentTarget: { value } }) =>
          value !== '' && replaceParameters(address, { at: `${value}Z` })
        }
      />{' '}
      UTC
    </label>
  );
}

/** Stays at the top of the window while the view shows the past, and links to the present, which has the actions. */
export function PastBar({ address }: { readonly address: Address }): ComponentChildren {
  const ms = momentOf(address.scope.at);
  return (
    <aside class="past tone-warning" aria-label="Past time">
      <strong role="status">
        As of {ms === undefined ? 'a past time' : formatMoment(ms).replace(':00 UTC', ' UTC')}
      </strong>
      <a href={withParameters(address, { at: null })}>Go to the present</a>
    </aside>
  );
}
