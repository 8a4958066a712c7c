import { every } from '../../rank/inputs/refresh/schedule.ts';
import { isHistoryKnown } from '../../rank/ranking/window-coverage.ts';
import {
  createTimeOverReader,
  type TimeOverReader,
  type TimeShares,
  withTimeOver,
} from '../workloads/time-over.ts';
import { sizing } from './sizing.ts';
import type { CoreFacts, SnapshotExtra } from './snapshot-extra.ts';

export const timeOver: SnapshotExtra<TimeShares, CoreFacts, TimeOverReader> = {
  name: 'time_over',
  what: 'the time over requests',
  cost: 'EvictrankWorkloadOverRequest fires only for important pods.',
  keptMinutes: 360,
  isHeavy: true,
  needs: [sizing],
  interval: every(
    60,
    'Usage of workloads in new hours with a peak over their request; daily, in such hours that lacked samples',
    'another workload exceeds its request',
  ),
  createMemory: (_client, { ledger, phase }) => createTimeOverReader(ledger, phase ? 'service' : 'command'),
  isReady: ({ snapshot }) => isHistoryKnown(snapshot),
  isTriggered: ({ snapshot, runner }) => runner.memoryOf(timeOver).isBehind(snapshot),
  run: (question, { snapshot }, { memory }) => memory.read(snapshot, question),
  apply: withTimeOver,
};
