import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { distanceText, missedBy } from './prediction.ts';
import { withSection } from './proof-sections.ts';
import { nodeMib, scenarios, thresholdMib } from './scenarios.ts';
import type { Trial } from './trial.ts';
import { type Run, summaryOf } from './verdict.ts';

const pageFile = fileURLToPath(new URL('../../docs/proof.md', import.meta.url));
const readmeFile = fileURLToPath(new URL('../../README.md', import.meta.url));
const marked = /(<!-- proof -->\n)[\s\S]*?(<!-- end -->)/;

/** The page docs/proof.md, and the README with its lines about the proof replaced. */
export function proofTexts(run: Run): { readonly page: string; readonly readme: string } {
  const readme = readFileSync(readmeFile, 'utf8');
  return {
    page: withSection(readFileSync(pageFile, 'utf8'), 'memory', proofPage(run)),
    readme: readme.replace(
      marked,
      (_all, start: string, end: string) => `${start}${readmeLines(run)}\n${end}`,
    ),
  };
}

export function writeProof(run: Run): void {
  const { page, readme } = proofTexts(run);
  writeFileSync(pageFile, page);
  writeFileSync(readmeFile, readme);
}

function readmeLines(run: Run): string {
  const { evictions, measured, worstMib } = summaryOf(run);
  return `A real kubelet evicted ${evictions} pods in ${run.trials.length} scenarios, and evictrank had ranked each of them first. For ${measured} of them it
had also predicted how much more memory the node could use, to within ${worstMib} MiB ([proof](docs/proof.md)).`;
}

/** The scenario that is shown in full. */
const example = 'mixed';

function proofPage(run: Run): string {
  const { evictions, measured, exceptions, medianMib, worstMib } = summaryOf(run);
  return `## Evictions for memory

\`npm run test:cluster\` runs a real kubelet, uses up the memory of its node until it has evicted every pod it can, and compares each
eviction with what evictrank predicted. On ${run.date}:

- The kubelet evicted ${evictions} pods in ${run.trials.length} scenarios. evictrank had ranked each of them first.
- For ${measured} of them it had also predicted how much more memory the node could use. The median error was ${medianMib} MiB, the largest ${worstMib} MiB.
  The others are in ${exceptions.join(' and ')}, where pods or settings change what is predicted.

| Scenario | What it shows | Evicted, in this order |
| --- | --- | --- |
${run.trials.map(scenarioRow).join('\n')}

Scenario \`${example}\` in full, in MiB. A prediction is a range if evicted pods may or may not free their page cache.

| Evicted | Predicted | Actual | Error |
| --- | --- | --- | --- |
${run.trials
  .filter(({ scenario }) => scenario === example)
  .flatMap(evictionRows)
  .join('\n')}

Each node had ${nodeMib} MiB and a threshold of ${thresholdMib} MiB. Versions: ${Object.entries(run.versions)
    .map(([name, version]) => `${name} ${version}`)
    .join(', ')}.
For newer kubelets, \`test/oracle\` compares evictrank with the results of their own code.

To repeat it, you need root on Debian 12 with cgroup v1, Go, and 6 GiB of free memory. It takes ten minutes, the first time twenty.
`;
}

function scenarioRow({ scenario, evictions }: Trial): string {
  const { shows = '', distancesDiffer } = scenarios.find(({ name }) => name === scenario) ?? {};
  const note = distancesDiffer === undefined ? '' : ` ${distancesDiffer}`;
  return `| \`${scenario}\` | ${shows}${note} | ${evictions.map(({ pod }) => pod).join(', ')} |`;
}

function evictionRows({ evictions }: Trial): readonly string[] {
  return evictions.map(
    ({ pod, actualMib, distance }) =>
      `| ${pod} | ${distanceText(distance)} | ${actualMib} | ${missedBy(actualMib, distance)} |`,
  );
}
