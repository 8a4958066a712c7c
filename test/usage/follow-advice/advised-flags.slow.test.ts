/** Follows the flags and commands that messages advise, on a cluster whose PriorityClass values are unknown. */
// cspell:ignore unstub

import { chmodSync } from 'node:fs';
import { dirname } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { type OrdinaryStore, startOrdinaryStore } from '../../ordinary/prometheus.ts';
import { type Session, type SessionResult, startSession } from '../../show/cli/session.ts';

let store: OrdinaryStore;
let session: Session;
beforeAll(async () => {
  store = await startOrdinaryStore({ hours: 30, isRemembering: true });
  const { nowMs, priorityClasses } = store.cluster;
  session = startSession({ nowMs, isTerminal: true, columns: 120, environment: { NO_COLOR: '1' } });
  const items = Object.entries(priorityClasses).map(([name, value]) => ({ metadata: { name }, value }));
  const list = JSON.stringify({ kind: 'PriorityClassList', items });
  const kubectl = session.file('kubectl', `#!/bin/sh\n[ "$1" = config ] && echo test || echo '${list}'\n`);
  chmodSync(kubectl, 0o755);
  vi.stubEnv('PATH', dirname(kubectl));
  vi.stubEnv('KUBERNETES_SERVICE_HOST', '');
});
afterAll(() => {
  vi.unstubAllEnvs();
  session?.end();
  return store?.prometheus.stop();
});

function run(...words: readonly string[]): Promise<SessionResult> {
  return session.run(...words, `--prometheus.url=${store.prometheus.url}`, '--window.duration=26h');
}

/** Leaves out the flags of printed commands, and those of kube-state-metrics. */
function advisedFlags({ stdout, stderr }: SessionResult): Set<string> {
  const prose = (stdout + stderr).replaceAll(
    /(?:kubectl evictrank|evictrank [a-z]+ -).*|--write\s+FOLDER/g,
    '',
  );
  return new Set(prose.match(/(?<![\w-])--(?!metric-)[a-z][\w.-]*\w/g));
}

test.each([
  'nodes',
  'pods',
  'NODE',
  'payments-production/order-fulfillment-worker',
  'review',
  'alerts --preview',
  'lose-node NODE',
  'simulate 11Gi',
  'protect -n payments-production',
  'evictions',
  'check',
])('%s accepts each flag that it advises', async (command) => {
  const words = command.replace('NODE', store.cluster.nodes[0]?.name ?? '').split(' ');
  const flags = advisedFlags(await run(...words));
  expect(flags.size).toBeGreaterThan(0);
  // The first unknown option ends the command, so nothing is read. A flag that needs a value takes the first mark.
  for (const flag of flags) {
    const { stderr } = await run(...words, flag, '--end-mark', '--end-mark');
    expect(stderr, flag).toContain('--end-mark');
  }
});

test.each(['pods', 'review', 'check'])(
  '%s reads the PriorityClasses with the flag that it advises',
  async (command) => {
    const flag = '--kubernetes.priority-classes';
    expect(advisedFlags(await run(command))).toContain(flag);
    const followed = await run(command, flag);
    expect(followed.status, followed.stderr).toBe(0);
    expect(advisedFlags(followed)).not.toContain('--priority-classes');
  },
);

test('the step of a past review repeats its moment', async () => {
  const { stdout } = await run('review', '--at=-2h');
  const [, moment = ''] = /--write FOLDER --at=(\S+)/.exec(stdout) ?? [];
  expect(Date.parse(moment)).toBe(store.cluster.nowMs - 2 * 3_600_000);
});
