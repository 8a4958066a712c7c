import type { JSX } from 'preact';
import { enumerate } from '../../../base/foundation/words.ts';
import { type Address, viewAddress, withParameters } from '../address.ts';
import { type OpenRequest, useOpenRequests } from '../open-requests.ts';
import { ProblemError, useService } from '../service.tsx';
import { fieldErrorText, Notice } from './layout.tsx';

const namesOf = (requests: readonly OpenRequest[]): string =>
  enumerate([...new Set(requests.map(({ what }) => what))], Infinity);

/** Says what the view still waits for, and what it failed to get. Requests with the same cause share a notice. */
export function MissingAnswers({ address }: { readonly address: Address }): JSX.Element | null {
  const requests = useOpenRequests();
  const { lostSinceMs, status } = useService();
  // If the service does not respond or has no data yet, the notice at the top says so.
  const isExplained = lostSinceMs !== undefined || status?.data === null;
  const loading = requests.filter(({ error }) => error === undefined);
  const failures = Map.groupBy(
    requests.filter(({ error }) => error !== undefined && !isExplained),
    ({ error }) => error?.message,
  );
  if (loading.length + failures.size === 0) return null;
  return (
    <div class="missing">
      {[...failures].map(([cause, failed]) => (
        <Failure key={cause} error={failed[0]?.error} what={namesOf(failed)} address={address} />
      ))}
      {loading.length > 0 && (
        <p class="missing__loading" role="status">
          Loading {namesOf(loading)}…
        </p>
      )}
    </div>
  );
}

function Failure({ error, what, address }: OpenRequest & { readonly address: Address }): JSX.Element {
  if (!(error instanceof ProblemError)) {
    const outcome = error?.name === 'TimeoutError' ? 'timed out' : 'failed';
    return (
      <Notice tone="failed">
        Loading {what} {outcome}. The page retries after the next refresh.
      </Notice>
    );
  }
  const { status, title, detail, errors, clusters } = error.problem;
  if (clusters !== undefined) {
    return (
      <Notice title="This name is in several clusters">
        Choose one:{' '}
        {clusters.map((cluster, i) => (
          <span key={cluster}>
            {i > 0 && ', '}
            <a href={withParameters(address, { cluster })}>{cluster}</a>
          </span>
        ))}
      </Notice>
    );
  }
  if (status !== 400) {
    return (
      <Notice tone="failed" title={status >= 500 ? `Loading ${what} failed` : title}>
        {detail}
        {status === 409 && (
          <>
            : <a href={viewAddress('data', address.scope)}>see why</a>
          </>
        )}
      </Notice>
    );
  }
  // The fields of a body have no names that users see.
  const texts = errors?.map((one) => (title === 'Bad body' ? one.message : fieldErrorText(one)));
  return <Notice tone="failed">{texts?.join(' ') ?? detail}</Notice>;
}
