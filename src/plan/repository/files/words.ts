// cspell:ignore aeiou preprod

/** `repoServer`, `repo-server` and `REPO_SERVER` have the same words. */
export function wordsOf(text: string): string[] {
  return (
    text
      .replaceAll(/([a-z\d])([A-Z])/g, '$1 $2')
      .toLowerCase()
      .match(/[a-z\d]+/g) ?? []
  );
}

/** True for `api` in `eu-api-2`, but not in `rapid`. */
export function hasPart(name: string, part: string): boolean {
  return `-${name.replaceAll(':', '-')}-`.includes(`-${part}-`);
}

/** Whether `long` starts with the first letter of `short`, and has the others in the same order. */
function abbreviates(short: string, long: string): boolean {
  let found = 0;
  for (const letter of long) if (letter === short[found]) found++;
  return short[0] === long[0] && found === short.length;
}

/**
 * How much a name resembles a cluster's, as `production` does `prod-eu`, and `staging` does `stg-eu`. It is 0 unless every word
 * of the name does, and the cluster's first word counts twice. This is a guess: it may be proposed, or hold a cut back.
 */
export function resemblance(name: string, cluster: string): number {
  const [words, clusterWords] = [wordsOf(name), wordsOf(cluster)];
  const shortens = (short: string, long: string): boolean =>
    short.length > 2 && (long.startsWith(short) || (!/[aeiou\d]/.test(short) && abbreviates(short, long)));
  // `preprod` is `pre-prod`, so two adjacent words count as one too.
  const pairs = clusterWords.slice(1).map((word, index) => `${clusterWords[index]}${word}`);
  const scores = words.map((word) => {
    const index = clusterWords.findIndex((one) => one === word || shortens(one, word) || shortens(word, one));
    return pairs.includes(word) ? 3 : index === 0 ? 2 : Number(index > 0);
  });
  return scores.includes(0) ? 0 : scores.reduce((sum, score) => sum + score, 0);
}
