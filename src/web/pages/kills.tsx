import type { KillList } from '../../answers/kills.ts';
import { ownerNameOf } from '../../cluster/role.ts';
import { type Address, apiPath, formatAddress, viewAddress } from '../address.ts';
import { KillCause, KillTable } from '../parts/kills.tsx';
import { Answer, Card, capitalized, Notice, PageHead, Sentences } from '../parts/layout.tsx';

/** The OOM kills of a workload: verdict, cause and fix, as in `evictrank evictions NAME`. The alert links here. */
export function KillsPage({ address: { path, scope } }: { readonly address: Address }) {
  const [, namespace = '', role = ''] = path;
  const { cluster } = scope;
  const name = ownerNameOf(role);
  return (
    <>
      <PageHead title={`${namespace}/${name}`} trail={[['History', viewAddress('evictions', scope)]]} />
      <Answer to={apiPath(['kills'], { cluster, namespace, name })} what="OOM kills">
        {({ lead, kills, caveats }: KillList) =>
          lead === undefined ? (
            <Notice>No OOM kills found in the last 7 days.</Notice>
          ) : (
            <>
              <section class="card verdict tone-evicting" aria-label="Verdict">
                <h2 class="headline">
                  <span class="chip when">OOM-KILLED</span> {capitalized(lead.reason)}
                </h2>
                <KillCause lead={lead} />
                <a href={formatAddress(['pods'], { namespace, workload: name, cluster })}>Its pods now</a>
              </section>
              <Card title="Kills of the last 7 days">
                <KillTable kills={kills} />
                <Sentences sentences={caveats} />
              </Card>
            </>
          )
        }
      </Answer>
    </>
  );
}
