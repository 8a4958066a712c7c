import { type Address, formatAddress } from '../address.ts';
import { Notice } from './layout.tsx';

/** Marks a view of the past, and links to the present one, which has the actions. */
export function PastNotice({ address: { path, scope } }: { readonly address: Address }) {
  if (scope.at === null) return null;
  return (
    <Notice title="This view shows the past">
      <a href={formatAddress(path, { cluster: scope.cluster })}>See the current state and what to do now</a>
    </Notice>
  );
}
