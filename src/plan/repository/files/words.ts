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
