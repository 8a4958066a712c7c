/** The labels of workloads and namespaces that decide who gets an alert. */

import { type LabelValues, optOutLabel } from '../../rank/cluster/workloads/teams.ts';
import { every } from '../../rank/inputs/refresh/schedule.ts';
import { createLabelReader, type LabelReader, labelMinutes } from '../workloads/owner-labels.ts';
import { sizing } from './sizing.ts';
import type { CoreFacts, SnapshotExtra } from './snapshot-extra.ts';

export const teams: SnapshotExtra<LabelValues, CoreFacts, LabelReader> = {
  name: 'teams',
  what: 'the teams of workloads',
  cost: 'Alerts have no team.',
  keptMinutes: 1440,
  needs: [sizing],
  interval: every(labelMinutes, 'Labels for teams', 'a workload is new'),
  createMemory: (_client, { teamLabel = '', ledger }) => createLabelReader(teamLabel, ledger),
  isReady: ({ teamLabel }) => teamLabel !== undefined,
  isTriggered: ({ snapshot, runner }) => runner.memoryOf(teams).isBehind(snapshot),
  run: (question, { snapshot }, { memory, reportGap }) => memory.read(snapshot, question, reportGap),
  apply: (snapshot, values) => ({ ...snapshot, teams: values }),
};

export const optOuts: SnapshotExtra<LabelValues, CoreFacts, LabelReader> = {
  name: 'opt_outs',
  what: 'opt-out labels',
  cost: 'No workload is opted out of alerts.',
  keptMinutes: 1440,
  needs: [sizing],
  interval: every(labelMinutes, 'Labels for opt-outs', 'a workload is new'),
  createMemory: () => createLabelReader(optOutLabel.key),
  isTriggered: ({ snapshot, runner }) => runner.memoryOf(optOuts).isBehind(snapshot),
  run: teams.run,
  apply: (snapshot, values) => ({ ...snapshot, optOuts: values }),
};
