/** @param isFlat `*` stops at a `/`, and only `**` crosses it. Argo CD has both kinds. */
export function globPattern(glob: string, { isFlat }: { readonly isFlat: boolean }): RegExp {
  const pattern = glob
    .replaceAll(/[.+^$()|[\]\\]/g, '\\$&')
    .replaceAll(/\{([^{}]*)\}/g, (_, choices: string) => `(${choices.replaceAll(',', '|')})`)
    .replaceAll(/[{}]/g, '\\$&')
    .replaceAll('?', '.')
    .replaceAll(/\*\*+\/|\*+/g, (stars) => {
      if (stars.endsWith('/')) return '(.*/)?';
      return isFlat && stars === '*' ? '[^/]*' : '.*';
    });
  return new RegExp(`^${pattern}$`);
}
