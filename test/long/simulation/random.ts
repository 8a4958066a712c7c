import { hashOf, randomStep } from '../../../demo/cluster/random.ts';

export interface Random {
  /** A whole number, both ends included. */
  between(least: number, most: number): number;
  chance(share: number): boolean;
  pick<Item>(items: readonly Item[]): Item;
}

/** Each purpose has its own sequence, so that a new fault doesn't change the cluster of a seed. */
export function randomFor(seed: number, purpose: string): Random {
  const start = hashOf(`${seed}/${purpose}`);
  let step = 0;
  const next = (): number => randomStep(start, ++step);
  const between = (least: number, most: number): number => least + Math.floor(next() * (most - least + 1));
  return {
    between,
    chance: (share) => next() < share,
    pick(items) {
      const item = items[between(0, items.length - 1)];
      if (item === undefined) throw new RangeError('there is nothing to pick');
      return item;
    },
  };
}
