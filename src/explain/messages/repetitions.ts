/** Reports quote a message several times: whole, as a headline, or cut off at either end. */

/**
 * The most comparisons per finding, which keeps the time linear. A fact shared by more findings is too common to identify one.
 */
const maxCandidates = 200;

/** Flattens a value into "path value" strings. List items have no index in their path, because cutting a text shifts them. */
function factsOf(value: unknown, path = ''): string[] {
  if (value === undefined) return [];
  if (Array.isArray(value)) return value.map((item) => `${path} ${JSON.stringify(item)}`);
  if (typeof value !== 'object' || value === null) return [`${path} ${value}`];
  return Object.entries(value).flatMap(([key, one]) => factsOf(one, `${path}.${key}`));
}

/**
 * Drops each finding whose facts are all contained in another. Among equal ones, the first that is not cut off is kept.
 * @param contentOf the facts of a finding, with undefined for unknown ones.
 */
export function withoutRepetitions<Finding>(
  findings: readonly Finding[],
  contentOf: (finding: Finding) => object,
  isCut: (finding: Finding) => boolean = () => false,
): Finding[] {
  const fullestFirst = findings
    .map((finding) => ({ finding, facts: new Set(factsOf(contentOf(finding))) }))
    .sort((a, b) => b.facts.size - a.facts.size || Number(isCut(a.finding)) - Number(isCut(b.finding)));
  const keptWith = new Map<string, ReadonlySet<string>[]>();
  const kept = new Set<Finding>();
  for (const { finding, facts } of fullestFirst) {
    const factsOfFinding = [...facts];
    const sharing = factsOfFinding.map((fact) => keptWith.getOrInsertComputed(fact, () => []));
    const [fewest = []] = sharing.toSorted((a, b) => a.length - b.length);
    if (fewest.slice(0, maxCandidates).some((other) => factsOfFinding.every((fact) => other.has(fact))))
      continue;
    kept.add(finding);
    for (const list of sharing) list.push(facts);
  }
  return findings.filter((finding) => kept.has(finding));
}
