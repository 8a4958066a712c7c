import { createHash } from 'node:crypto';

/** Choices that depend only on a seed. */
export interface Dice {
  /** A whole number; both ends are included. */
  between(least: number, most: number): number;
  /** Another name at each call. It says nothing about the role of what it names. */
  name(): string;
}

const words = 'api auth billing cart feed index mail media orders queue search shop store web'.split(' ');

export function diceOf(seed: string): Dice {
  let throws = 0;
  const between = (least: number, most: number): number => {
    throws += 1;
    return (
      least + (createHash('sha256').update(`${seed} ${throws}`).digest().readUInt32BE() % (most - least + 1))
    );
  };
  return { between, name: () => `${words[between(0, words.length - 1)]}${throws}${between(100, 999)}` };
}
