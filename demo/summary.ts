/** The screen on which the demo ends. All of it comes from the built program. */
import { execFile } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { count } from '../src/base/foundation/words.ts';
import type { DangerList } from '../src/show/answers/incidents/dangers.ts';
import type { PodList } from '../src/show/answers/pods/pods.ts';
import type { PoolList } from '../src/show/answers/pools/pools.ts';
import type { Status } from '../src/show/answers/status.ts';
import { wrap } from '../src/show/cli/terminal/table.ts';
import type { Layout } from '../src/show/cli/terminal/terminal.ts';
import { ratioTable } from '../src/show/cli/views/ratio-table.ts';
import { ChildServerError } from './child-server.ts';
import { caseNodes } from './cluster/demo-nodes.ts';
import { program } from './service.ts';

export interface Table {
  readonly pods: PodList['pods'];
  readonly windowSeconds: number;
}

export interface Summary {
  readonly alertsHeadline: string | undefined;
  readonly pools: PoolList;
  readonly dangers: DangerList['dangers'];
}

const longestWaitMs = 10 * 60_000;

async function answerWhen<Answer>(
  url: string,
  isComplete: (answer: Answer) => boolean = () => true,
): Promise<Answer> {
  for (const endMs = Date.now() + longestWaitMs; Date.now() < endMs; await delay(500)) {
    const response = await fetch(url);
    const answer = (await response.json()) as Answer;
    if (response.ok && isComplete(answer)) return answer;
  }
  throw new ChildServerError(`${url} gave no complete answer within ${longestWaitMs / 60_000} minutes`, {
    remedy: 'try a smaller demo: npm run demo -- --days=2',
  });
}

/** Waits until the service knows the ratios, which it reads before everything else. */
export async function readTable(serviceUrl: string): Promise<Table> {
  const api = `${serviceUrl}/api/v1`;
  const { data } = await answerWhen<Status>(
    `${api}/status`,
    (status) => status.data?.peakCoverageRatio === 1,
  );
  const { pods } = await answerWhen<PodList>(`${api}/pods?node=${caseNodes.seed}&limit=4`);
  return { pods, windowSeconds: data?.windowSeconds ?? 0 };
}

/** Previews the alerts, and waits until the service has read the pools' week. @param env the settings for commands. */
export async function readSummary(serviceUrl: string, env: NodeJS.ProcessEnv): Promise<Summary> {
  const api = `${serviceUrl}/api/v1`;
  // Unlike JSON, the table doesn't need the week of pools, which is the costliest part.
  const preview = [program, 'alerts', '--preview'];
  const running = promisify(execFile)(process.execPath, preview, { env, maxBuffer: 64 * 2 ** 20 });
  process.once('exit', () => running.child.kill());
  const [alertsHeadline] = (await running).stdout.split('\n');
  const pools = await answerWhen<PoolList>(`${api}/pools`, ({ capacity }) => Boolean(capacity?.[0]?.busiest));
  const { dangers } = await answerWhen<DangerList>(`${api}/dangers`);
  return { alertsHeadline, pools, dangers };
}

/** Like the command line, it doesn't count steady entries, for which there is nothing to do. */
function dangersText(entries: Summary['dangers']): string {
  const dangers = entries.filter(({ when }) => when !== 'steady');
  const [first] = dangers;
  return first === undefined
    ? 'None.'
    : `${count(dangers.length, 'danger')}. The first: ${first.subject} ${first.predicate}.`;
}

export function tableLines({ pods, windowSeconds }: Table, layout: Layout): string[] {
  return [
    ...wrap(`If node ${caseNodes.seed} runs out of memory, the kubelet evicts these pods first:`, layout),
    ...ratioTable(pods, { windowSeconds }, layout),
  ];
}

export function summaryLines({ alertsHeadline, pools, dangers }: Summary, layout: Layout): string[] {
  const indent = 14;
  const labeled = (label: string, text = 'Unknown.'): string[] =>
    wrap(text, layout, { indent }).map((line, row) => (row === 0 ? label + line.slice(label.length) : line));
  return [
    ...labeled('Alerts', alertsHeadline),
    ...labeled('Capacity', pools.capacity?.[0]?.summary[0]),
    ...labeled('Dangers', dangersText(dangers)),
  ];
}
