/** Judges a recorded run. Again, with the current build: node test/long/real-cluster/run.mjs suites/live/judge.ts FOLDER */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Answers, askAboutRun } from './answers.ts';
import { type Check, check } from './check.ts';
import { judgeHistory } from './judge-history.ts';
import { judgeNotifications } from './judge-notifications.ts';
import { checkout, type Recording, readRecording } from './recording.ts';

interface Run {
  readonly folder: string;
  readonly product: string;
  readonly recording: Recording;
  readonly answers: Answers;
}

export type Judge = (run: Run) => Promise<readonly Check[]>;

export const judgeLive: Judge = async ({ recording, answers }) => [
  ...judgeHistory(recording.truth, answers),
  ...judgeNotifications(recording),
];

export async function run([folder]: string[]): Promise<void> {
  if (folder === undefined) throw new Error('Name the folder of a run, such as .data/live/SEED');
  await judgeRun(folder, checkout, judgeLive);
}

/**
 * Prints the verdict, and sets the exit status. Notifications are those of the run, whatever the product.
 * @param product a folder with `dist`.
 */
export async function judgeRun(folder: string, product: string, judge: Judge): Promise<readonly Check[]> {
  const recording = readRecording(folder);
  const { truth } = recording;
  const answers = await askAboutRun(folder, product, truth.endMs);
  writeFileSync(join(folder, 'answers.json'), JSON.stringify(answers, undefined, 1));
  const checks = [
    check(
      'Each scenario ran to its end',
      truth.nodes,
      ({ scenario, failure }) => failure && `${scenario}: ${failure}`,
    ),
    ...(await judge({ folder, product, recording, answers })),
  ];
  console.log(tableOf(checks));
  for (const { title, faults } of checks.filter((one) => one.faults.length > 0)) {
    console.log([`\nFailed: ${title}`, ...new Set(faults)].join('\n- '));
    process.exitCode = 1;
  }
  return checks;
}

export function tableOf(checks: readonly Check[]): string {
  const rows = checks.map(
    ({ title, judged, faults, remark = '' }) => `| ${title} | ${judged} | ${faults.length} | ${remark} |`,
  );
  return ['| Check | Cases | Wrong | Remark |', '|---|--:|--:|---|', ...rows].join('\n');
}
