/** Follows both answers of every kind of decision from the terminal. */
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { mi } from '../../../demo/cluster/units.ts';
import { decisionKinds } from '../../../src/explain/decisions/decision.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { commandOutput, type ReviewJson } from '../../support/review.ts';
import { patched, seriesOfDecisions } from './decisions.ts';
import { nowMs } from './month.ts';

const folder = mkdtempDisposableSync(join(tmpdir(), 'evictrank-decisions-'));
const settings = join(folder.path, 'evictrank.yaml');
let prometheus: TestPrometheus;
let review: ReviewJson;

const run = (args: readonly string[], store = 'asked') =>
  commandOutput(nowMs, [
    ...args,
    `--prometheus.url=${prometheus.url}`,
    `--prometheus.selector=store="${store}"`,
  ]);
const rowIn = (json: ReviewJson, name: string) => json.workloads.find(({ workload }) => workload === name);
const reviewed = async (name: string, flags: readonly string[], store?: string) =>
  rowIn(JSON.parse(await run(['review', `shop/${name}`, '-o', 'json', ...flags], store)), name);

beforeAll(async () => {
  prometheus = await startPrometheusWith(seriesOfDecisions(), { blockDays: 80 });
  review = JSON.parse(await run(['review', '-o', 'json']));
});
afterAll(async () => {
  folder.remove();
  await prometheus?.stop();
});

describe.each(decisionKinds)('the decision about %s', (kind) => {
  const name = kind.replace('_', '-');
  let screen: string;
  beforeAll(async () => {
    screen = await run([`shop/${name}`]);
  });

  test.each(['Yes', 'No'])('is gone after the answer %s', async (label) => {
    const { decision } = rowIn(review, name) ?? {};
    const answer = decision?.answers.find((one) => one.label === label);
    expect(decision?.kind).toBe(kind);
    expect(screen).toContain(decision?.question);
    const [, copied = ''] = new RegExp(`^${label} [^]*?^ +(- \\{.*|kubectl .*)$`, 'm').exec(screen) ?? [];
    if (copied.startsWith('kubectl')) {
      const words = copied.split(' ').filter((word) => !word.includes('--prometheus.'));
      const [request = 0] = patched[name as keyof typeof patched];
      expect(answer?.requestBytes).toBe(mi(request));
      expect(await run(words.slice(2))).toMatch(
        new RegExp(`request \\d+Mi → ${request}Mi|from \\d+Mi to ${request}Mi`),
      );
      expect(await reviewed(name, [], 'patched')).not.toHaveProperty('decision');
      return;
    }
    writeFileSync(settings, `review.exception:\n  ${copied}\n`);
    await expect(reviewed(name, [`--config.file=${settings}`])).rejects.toThrow('must say why');
    writeFileSync(settings, `review.exception:\n  ${copied.replace('""', 'asked the team')}\n`);
    const after = await reviewed(name, [`--config.file=${settings}`]);
    expect(after).not.toHaveProperty('decision');
    const bytes = Number(after?.plannedRequestBytes ?? after?.requestBytes);
    if (answer?.risk.includes('lower request'))
      expect(bytes).toBeLessThanOrEqual(Number(answer.requestBytes));
    else expect(bytes).toBe(answer?.requestBytes);
  });
});

test('the review counts its decisions, and lists the largest effect first', async () => {
  expect(await run(['review'])).toContain('Add --verbose for 6 open decisions');
  const listed = (await run(['review', '--verbose'])).matchAll(/^shop\/\w+\/([\w-]+): .*\?$/gm);
  const effects = Array.from(listed, ([, name = '']) => rowIn(review, name)?.decision?.effectBytes ?? 0);
  expect(effects).toHaveLength(6);
  expect(effects).toEqual(effects.toSorted((a, b) => b - a));
});

test('an answer names the settings file that is in use, or says how to pass one', async () => {
  const flat = async (...flags: string[]) =>
    (await run(['shop/earlier-peak', ...flags])).replace(/\s+/g, ' ');
  expect(await flat()).toMatch(
    /pass that file with --config.file. .* in the Helm chart, that file is the value "config"/,
  );
  writeFileSync(settings, 'review.margin: auto\n');
  expect(await flat(`--config.file=${settings}`)).toContain(
    `below the line "review.exception:" in ${settings}, with your reason.`,
  );
});

test('an earlier peak is drawn, and after its answer the cut names it', async () => {
  const before = await run(['shop/earlier-peak']);
  expect(before).toMatch(/^35 days +▃+▆{2,3}▃+$/m);
  expect(before.replace(/\s+/g, ' ')).toContain('That usage ended with a rollout on');
  const entry = rowIn(review, 'earlier-peak')
    ?.decision?.answers[1]?.copy?.text.slice(2)
    .replace('""', 'load test');
  const after = await run(['shop/earlier-peak', `--review.exception=${entry}`]);
  expect(after).toMatch(/^35 days +▃+x{2,3}▃+ +x skipped/m);
  expect(after.replace(/\s+/g, ' ')).toMatch(/It used 3400Mi on the skipped days, [\d/-]+: load test\./);
});

test('a skipped day does not move the rollout that ended a peak', async () => {
  const entry = rowIn(review, 'earlier-peak')?.decision?.answers[1]?.copy?.text ?? '';
  const [, lastDay] = /\/([\d-]+)\]/.exec(entry) ?? [];
  const flag = `--review.exception={workload: shop/earlier-peak, skip: [${lastDay}], reason: load test}`;
  const { decision } = (await reviewed('earlier-peak', [flag])) ?? {};
  expect(decision?.facts).toEqual([expect.stringMatching(/^It used 3400Mi/)]);
});

test("an answer says so if it also skips the first hours of today's release", () => {
  const { facts = [], answers } = rowIn(review, 'earlier-revisions')?.decision ?? {};
  const [, day] = /^Before its rollout of (\w+ \d+),/.exec(facts[0] ?? '') ?? [];
  expect(answers?.[1]?.risk).toContain(`The entry also skips what it used on ${day} after the rollout.`);
});
