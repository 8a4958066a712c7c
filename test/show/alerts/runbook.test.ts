import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Danger } from '../../../src/explain/dangers/danger.ts';
import { findDangers } from '../../../src/explain/dangers/list.ts';
import { furtherSteps, stepFor } from '../../../src/explain/dangers/steps.ts';
import { arbitraryCluster, clusterWith } from '../../explain/dangers/sample-clusters.ts';

const runbook = readFileSync('alerts/RUNBOOK.md', 'utf8');

/** The commands in the numbered steps of a section. Names in capitals stand for any. */
function stepsOf(alert: string): RegExp[] {
  const section = runbook.split('\n## ').find((one) => one.startsWith(`${alert}\n`)) ?? '';
  const list = /^1\. .*?\n\n/ms.exec(section)?.[0] ?? '';
  return [...list.matchAll(/`((?:kubectl|ssh) .+?)`/g)].map(
    ([, command = '']) => new RegExp(`^${command.replaceAll(/[A-Z]{3,}/g, '\\S+')}( |$)`),
  );
}

function alertAbout({ kind, when, place }: Danger): string | undefined {
  const { conditions = [] } = place?.node.node ?? {};
  const isUnderPressure = conditions.includes('DiskPressure');
  if (kind === 'memory_limit') return when === 'soon' ? 'EvictrankContainerNearingLimit' : undefined;
  if (kind === 'disk') return `EvictrankNode${isUnderPressure ? 'UnderDiskPressure' : 'NearDiskEviction'}`;
  // With both shortages, commands on the node take the other way in.
  if (kind !== 'memory' || isUnderPressure) return undefined;
  return `EvictrankNode${when === 'now' ? 'UnderMemoryPressure' : 'NearEviction'}`;
}

test("the runbook has the steps of alert and command, in the command's order", async () => {
  const fillers = [{ kind: 'Pod', name: 'spool' }, undefined].flatMap((workload) =>
    ([[], ['DiskPressure']] as const).map((conditions) =>
      clusterWith({
        name: 'n1',
        disk: 50,
        conditions,
        pods: [
          { name: 'scratch' },
          { name: 'spool', disk: 3000, priority: 1000, ...(workload && { workload }) },
        ],
      }),
    ),
  );
  const compared = new Set<string>();
  for (const snapshot of [...fillers, ...(await fc.sample(arbitraryCluster, { seed: 3, numRuns: 60 }))]) {
    for (const danger of findDangers(snapshot)) {
      const [alert, first] = [alertAbout(danger), stepFor(danger, snapshot)];
      if (alert === undefined || first === undefined) continue;
      const commands = [first, ...furtherSteps(danger, snapshot)].map(({ command }) => command);
      const left = stepsOf(alert);
      for (const command of commands) {
        const place = left.findIndex((step) => step.test(command));
        expect(place, `${alert} lacks ${command}, in: ${commands.join('; ')}`).not.toBe(-1);
        left.splice(0, place);
      }
      compared.add(alert);
    }
  }
  expect(compared.size).toBe(5);
});
