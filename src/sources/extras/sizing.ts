import { finishInBackground } from '../../base/foundation/background.ts';
import type { Sample } from '../../base/prometheus/client.ts';
import { noHistory } from '../../explain/sizing/history.ts';
import { noSizes, type ReadSizes, sizesOf, withSizes } from '../../plan/review/sized-snapshot.ts';
import type { KnownWeeks } from '../../plan/review/workload-summary.ts';
import { owners } from '../../rank/inputs/refresh/extra-inputs.ts';
import type { Extra } from '../../rank/inputs/refresh/extras.ts';
import { askOperatorContainers } from '../../rank/inputs/workloads/role-inputs.ts';
import type { CoreFacts, SnapshotExtra } from './snapshot-extra.ts';

/** Reads the containers that tell the roles of an operator's pods apart. `run` gets the samples of all pods as its context. */
export const roles: Extra<readonly Sample[], readonly Sample[]> = {
  name: 'roles',
  what: "roles of operators' pods",
  cost: 'No request is recommended.',
  keptMinutes: 60,
  isAlwaysOn: true,
  run: (question, pods) => askOperatorContainers(question, pods),
};

export const sizing: SnapshotExtra<ReadSizes, CoreFacts, KnownWeeks> = {
  name: 'sizing',
  what: 'the sizes of workloads',
  cost: 'No workload is listed.',
  keptMinutes: 5,
  needs: [owners, roles],
  // Below 12,000 pods, this cooldown is shorter than the default refresh interval.
  cooldownMsPerPod: 5,
  createMemory: () => new Map(),
  isProvisional: ({ ledger }) => !ledger.hasCaughtUp(),
  run({ timeMs }, { snapshot, ledger, initNeedBytes, runner, phase }, { memory: weeks }) {
    // Without owners and roles, the history of pods would be added to the wrong workloads. A command, which has no `phase`, reads
    // owners with its other inputs.
    const areWorkloadsKnown = phase === undefined || (runner.resultOf(owners) && runner.resultOf(roles));
    return ledger.read(timeMs, (history) =>
      finishInBackground(
        sizesOf(snapshot, {
          history: areWorkloadsKnown ? history : noHistory,
          initNeedBytes,
          weeks,
          hasEarlierWeeks: true,
        }),
      ),
    );
  },
  apply: withSizes,
  applyMissing: (snapshot) => withSizes(snapshot, noSizes),
};
