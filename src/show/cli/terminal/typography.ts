/** Shortens units, and replaces the symbols that a terminal can't show. */

const asciiFor: Readonly<Record<string, string>> = {
  '█': '#',
  '▇': '#',
  '▆': '*',
  '▅': '=',
  '▄': '-',
  '▃': '-',
  '▂': '_',
  '▁': '_',
  '▒': '+',
  '·': '.',
  '✕': 'x',
  '×': 'x',
  '…': '~',
  '–': '-',
  '→': '->',
  '≥': '>=',
  '≤': '<=',
};

type Environment = Readonly<Record<string, string | undefined>>;

/** Without a locale, as in most containers, the terminal is the user's own, and so shows UTF-8. */
function isAsciiOnly({ LC_ALL, LC_CTYPE, LANG, TERM }: Environment): boolean {
  const locale = LC_ALL || LC_CTYPE || LANG;
  return TERM === 'dumb' || (Boolean(locale) && !/utf-?8/i.test(locale ?? ''));
}

/** Sentences are shared with JSON and the page, and say `1.4 GiB`. Next to tables and commands, that is `1.4Gi`. */
export function withUnits(text: string): string {
  return text.replaceAll(/(?<=\d) ([KMGTPE]i)B\b/g, '$1');
}

export function typographyFor(environment: Environment): (text: string) => string {
  if (!isAsciiOnly(environment)) return withUnits;
  return (text) => withUnits(text).replaceAll(/[^ -~]/g, (char) => asciiFor[char] ?? char);
}
