/** The first page of a fleet. It forwards a link to the shard of its cluster, and otherwise lists the clusters. */
import { type JSX, render } from 'preact';
import type { ShardList } from '../answers/shards.ts';

function Clusters({ shards, missing }: ShardList & { readonly missing: string | null }): JSX.Element {
  return (
    <main class="content">
      <h1>{missing ? `No shard has cluster ${missing}` : 'Clusters'}</h1>
      <ul>
        {shards
          .toSorted((a, b) => a.name.localeCompare(b.name))
          .map(({ name, clusters }) => (
            <li key={name}>
              <a href={`shards/${name}/${missing ? '' : location.hash}`}>{name}</a>:{' '}
              {clusters.join(', ') || 'no data'}
            </li>
          ))}
      </ul>
    </main>
  );
}

async function show(page: Element): Promise<void> {
  const response = await fetch('api/v1/shards');
  if (!response.ok) throw new Error(((await response.json()) as { readonly detail: string }).detail);
  const { shards } = (await response.json()) as ShardList;
  const cluster = new URLSearchParams(location.hash.split('?')[1]).get('cluster');
  const shard = shards.find(({ clusters }) => clusters.includes(cluster ?? ''));
  if (shard === undefined) render(<Clusters shards={shards} missing={cluster} />, page);
  else location.replace(`shards/${shard.name}/${location.hash}`);
}

const page = document.getElementById('page') as Element;
show(page).catch(({ message }: Error) =>
  render(
    <main class="content">
      The clusters could not be read: {message}. The page of each shard is at shards/NAME/.
    </main>,
    page,
  ),
);
