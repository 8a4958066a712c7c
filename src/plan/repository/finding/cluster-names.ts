/** What the declaration and the paths of a rendering say about the cluster that deploys it. */
import { wordsOf } from '../files/words.ts';
import type { Chain, Source } from '../rendering/source.ts';

/** Words that stand next to a cluster's name, as in `values-prod.yaml` and `prod-kubeconfig`. */
const filler = /^(ya?ml|json|gotmpl|values|cluster|kubeconfig|env)$/;

export function plainName(text: string): string {
  const words = wordsOf(text);
  const own = words.filter((word) => !filler.test(word));
  return (own.length > 0 ? own : words).join('-');
}

/** The names in a path: `envs` and `prod-eu` in `envs/prod-eu.yaml`. */
export function namesIn(text: string): string[] {
  return text
    .split('/')
    .flatMap((segment) => [segment, ...segment.split(/[.:]/)])
    .map(plainName)
    .filter((name) => name !== '');
}

/** Only a whole name counts, because `pre-prod` is not `prod`. */
export function isNameOf(cluster: string, names: readonly string[]): boolean {
  return names.includes(plainName(cluster));
}

/** True for `prod` and the cluster `prod-eu`. */
export function startsName(name: string, cluster: string): boolean {
  return plainName(cluster).startsWith(`${plainName(name)}-`);
}

/** The names in the paths of a source itself. A chart's folder is left out, because all its releases share it. */
function ownNames(source: Source): string[] {
  if (source.type !== 'release') return source.homes.flatMap(namesIn);
  return [source.environment ?? '', ...source.homes.filter((home) => home !== source.chart.folder)].flatMap(
    namesIn,
  );
}

/** An address names its cluster first, or at the end of its path. The rest is a domain, in which providers put the region. */
export function destinationNames([{ source }]: Chain): string[] {
  const [address = '', ...path] = (source.cluster ?? '').replace(/^\w+:\/\//, '').split('/');
  const host = address.replace(/^(api|k8s|kube|kubernetes)\.|:\d+$/g, '');
  return [source.cluster, host, host.split('.')[0], path.at(-1)].flatMap((one) => plainName(one ?? '') || []);
}

/**
 * The names in the paths of each link, innermost first. If the declaration has a destination, the folders above it belong to the
 * cluster that manages it, and are left out.
 */
export function pathNames(chain: Chain): string[][] {
  const { cluster } = chain[0].source;
  return chain.filter(({ source }) => source.cluster === cluster).map(({ source }) => ownNames(source));
}
