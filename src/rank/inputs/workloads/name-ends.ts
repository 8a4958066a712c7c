/** The ends of pods' names are patterns in PromQL. This runs them in JavaScript. */
// cspell:ignore aeiou

/** The parts that name no role, as `noWord` in role.ts has them. */
const noWordPart = '(?:[^-]?|pod|[0-9]+|[^aeiou-]{5,}|[0-9a-f]{6,}|[^-]*[0-9][a-z][^-]*)';
export const noWords = `(?:-${noWordPart})*`;

/**
 * A part can match several alternatives of `noWordPart`. Prometheus doesn't mind, but JavaScript would try each combination of
 * them, which takes hours for one name. It never returns into a lookahead.
 */
export function endExpression(end: string): RegExp {
  return new RegExp(`^${end.replaceAll(noWords, () => `(?:-(?=${noWordPart}(?![^-]))[^-]*)*`)}$`);
}
