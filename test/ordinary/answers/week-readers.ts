/** These readers find what each view says about the OOM kills of the week, and about what fills a pool. */
import { unseal } from '../../../src/base/foundation/sealed.ts';
import type { Answers, Reader } from './question.ts';
import { answersFor, classify, lineOf } from './reading.ts';
import { nameOf } from './request-readers.ts';
import { currentNodes, runningPods, workloadOf } from './truth.ts';
import type { Views } from './views.ts';

function countIn(text: string | undefined, pattern: RegExp): number | undefined {
  const count = pattern.exec(text ?? '')?.[1];
  return count === undefined ? undefined : Number(count) || 0;
}

/** Counts a list of kills, each of which is a text with the name of its workload or pod. */
function countsOfList({ cluster }: Views, kills: readonly string[]): Answers {
  const counts = cluster.pods
    .map(workloadOf)
    .map((name) => [name, kills.filter((kill) => kill.includes(name)).length]);
  return { week: kills.length, ...Object.fromEntries(counts) };
}

export const killsIn = {
  list: async (views) =>
    countsOfList(views, (await views.screen('evictions --kills --since=7d')).match(/^\d{4}-.*/gm) ?? []),
  reviewSentence: async ({ screen }) => ({
    week: countIn(await screen('review --verbose'), /OOM kills: (?:at least )?(none|\d+)/),
  }),
  reviewNamespaces: async ({ screen }) => {
    const [, rows] = /^NAMESPACE .* OOM KILLS\n([\s\S]*?)\n\n/m.exec(await screen('review --verbose')) ?? [];
    return { week: rows?.match(/\d+$/gm)?.reduce((sum, count) => sum + Number(count), 0) };
  },
  reviewJson: ({ review }) => ({ week: unseal(review.window?.oomKills?.count) ?? undefined }),
  screen: ({ screen, review }) =>
    answersFor(review.workloads.map(nameOf), async (name) =>
      countIn(await screen(name), /\b(no|\d+) OOM kill/),
    ),
  api: (views) =>
    countsOfList(
      views,
      views.api.kills.map(({ namespace, pod }) => `${namespace}/${pod}`),
    ),
  metrics: ({ gauges }) => ({
    hour: gauges('last_hour_ends').find(({ labels }) => labels.end === 'oom_killed')?.value,
  }),
  grafana: async ({ tile }) => ({
    hour: Object.values(await tile({ file: 'cluster.json', title: 'OOM kills, last hour' }))[0],
  }),
} satisfies Record<string, Reader>;

const pricedReview = 'review --verbose --price-per-gib=4.50EUR';
const fillers = { devices: /\b(devices|GPUs) fill/i, memory: /\bmemory fills/i, cpu: /\bCPU fills/i };

const poolsOf = (views: Views): readonly string[] => currentNodes(views).map(({ pool }) => pool);

function fillersOf(capacity: Views['review']['capacity']): Answers {
  const pools = capacity?.flatMap((cluster) => cluster.pools) ?? [];
  return Object.fromEntries(pools.map(({ pool, fillsFirst }) => [pool, fillsFirst ?? undefined]));
}

export const fillerIn = {
  reviewAdvice: (views) =>
    answersFor(poolsOf(views), async (pool) => {
      const advice = lineOf(await views.screen('review'), new RegExp(`^${pool} +[A-Z]`));
      return classify(advice, fillers) ?? 'not named';
    }),
  /** This sentence is about the whole cluster, unless it names a pool. */
  pricedSentence: (views) =>
    answersFor(poolsOf(views), async (pool) => {
      const text = await views.screen(pricedReview);
      return classify(lineOf(text, new RegExp(`fills? (the nodes|${pool}\\b)`)), fillers);
    }),
  /** A price for freed memory says that memory decides the number of nodes. */
  prices: (views) =>
    answersFor(poolsOf(views), async (pool) => {
      const nodes = currentNodes(views).flatMap((node) => (node.pool === pool ? node.name : []));
      const names = runningPods(views).flatMap((pod) =>
        nodes.includes(pod.node ?? '') ? workloadOf(pod) : [],
      );
      const text = await views.screen(pricedReview);
      const cuts = names.flatMap((name) => lineOf(text, new RegExp(`^ +${name} .*→`)) ?? []);
      return cuts.length === 0 ? undefined : (classify(cuts.join(), { memory: /EUR/ }) ?? 'devices');
    }),
  reviewJson: ({ review }) => fillersOf(review.capacity),
  api: ({ api }) => fillersOf(api.pools),
  metrics: ({ gauges }) =>
    Object.fromEntries(gauges('pool_info').map(({ labels }) => [labels.pool, labels.fills_first])),
} satisfies Record<string, Reader>;
