/** Judges a recorded run. Again, with the current build: node test/long/real-cluster/run.mjs suites/programs/judge.ts FOLDER */
import type { KillList } from '../../../../../src/show/answers/incidents/kills.ts';
import { askBuild, serveSeries } from '../live/answers.ts';
import { amountsIn, type Check, check } from '../live/check.ts';
import { type Judge, judgeRun } from '../live/judge.ts';
import { judgeCauses } from '../live/judge-history.ts';
import { concerns, judgeTimeLeft, silence, warning } from '../live/judge-notifications.ts';
import { checkout, type Recording } from '../live/recording.ts';
import { type KilledProgram, workloadOf } from '../live/truth.ts';

export async function run([folder]: string[]): Promise<void> {
  if (folder === undefined) throw new Error('Name the folder of a run, such as .data/live/SEED');
  await judgeRun(folder, checkout, judgePrograms);
}

export const judgePrograms: Judge = async ({ folder, product, recording, answers }) => {
  const { truth } = recording;
  const killed = truth.nodes.flatMap((node) => node.killed ?? []);
  const { url, stop } = await serveSeries(folder);
  try {
    const list = await askBuild({ product, url, atMs: truth.endMs }, 'evictions', '--kills', '--output=json');
    const patches = await Promise.all(
      killed
        .filter(({ cause, isLeak }) => cause === 'limit' && !isLeak)
        .map(async (one) => {
          const words = [
            'review',
            '-n',
            one.namespace,
            `deployment/${one.workload}`,
            '--patch',
            '--raise-limits',
          ];
          return { ...one, patch: await askBuild({ product, url, atMs: one.killedAtMs + 60_000 }, ...words) };
        }),
    );
    return [
      ...judgeCauses(truth, answers),
      ...judgeKills(killed, JSON.parse(list) as KillList),
      check('A minute after a kill at a limit, a patch raises it', patches, ({ title, patch, limitMib }) => {
        const [mib = 0] = amountsIn(/limits:\s+memory: (\S+)/.exec(patch)?.[1] ?? '');
        return mib <= limitMib && `${title}: ${patch}`;
      }),
      ...judgeWarnings(recording, killed),
    ];
  } finally {
    await stop();
  }
};

function judgeKills(killed: readonly KilledProgram[], { kills }: KillList): readonly Check[] {
  const truthOf = (pod: string): KilledProgram | undefined =>
    killed.find(({ workload }) => workload === workloadOf(pod));
  const named = kills.filter(({ cause }) => cause !== 'unknown');
  return [
    check(
      'Each killed program is listed',
      killed,
      (one) => !kills.some(({ pod }) => truthOf(pod) === one) && one.title,
    ),
    check('No other program is listed as killed', kills, ({ pod }) => truthOf(pod) === undefined && pod),
    {
      ...check(
        'A named cause of a kill is the kernel’s',
        named,
        ({ pod, cause, reason }) => cause !== truthOf(pod)?.cause && `${pod}: ${reason}`,
      ),
      remark: `both causes are named for ${kills.length - named.length}`,
    },
  ];
}

function judgeWarnings(
  { truth, notifications }: Recording,
  killed: readonly KilledProgram[],
): readonly Check[] {
  const firing = notifications.filter(
    ({ status, labels }) => status === 'firing' && labels.alertname === 'EvictrankContainerNearingLimit',
  );
  const leaks = killed.filter(({ isLeak }) => isLeak);
  return [
    ...leaks.map((one) =>
      warning(
        `The leak of ${one.title} is announced before the kill`,
        firing.find((sent) => concerns(sent, one)),
        one.killedAtMs,
        0,
      ),
    ),
    judgeTimeLeft(firing, leaks),
    ...truth.nodes
      .flatMap(({ healthy = [] }) => healthy)
      .map((one) => ({
        ...silence(
          `${one.title} is not announced as a leak`,
          firing.filter((sent) => concerns(sent, one)),
        ),
        remark: `the working set was ${Math.round(100 * one.workingSetRatio)}% of the limit`,
      })),
  ];
}
