/** Which templates make up a workload. */

import type { HourRange } from '../../base/foundation/time.ts';
import { lastingKinds, rolesOfSiblings } from '../cluster/names/role.ts';
import type { Pod, WorkloadKey } from '../cluster/pods/pod.ts';
import { workloadKeyText } from '../cluster/workloads/workload.ts';
import { endOf, type Families, findFamilies } from './families.ts';
import { listHours } from './hour-rows.ts';
import { findLife, type Ledger, type Life, type Template } from './ledger.ts';
import { keyOfPod } from './pod-peaks.ts';

export interface WorkloadTemplates {
  readonly all: readonly Template[];
  /** The templates of its running pods. If it has none, or none has been read yet, the template that ran last. */
  readonly current: readonly Template[];
  /** The lives of its running pods, in their order; undefined = not read yet. */
  readonly lives: readonly (Life | undefined)[];
}

export interface WorkloadIndex extends Families {
  /** The top controllers of all templates. Runs that have joined an owner of their name are left out, unless it is a family. */
  owners(): WorkloadKey[];
  templatesOf(workload: WorkloadKey, running: readonly Pod[]): WorkloadTemplates;
}

/** Returns the top controller of a template's pods, as far as it is known now. */
export function ownerOfTemplate(
  { owners }: Ledger,
  { spec: { cluster, namespace, creator } }: Template,
): WorkloadKey {
  const directOwner = { cluster, namespace, ...creator };
  return { ...directOwner, ...owners.get(workloadKeyText(directOwner)) };
}

export function indexWorkloads(ledger: Ledger, window: HourRange): WorkloadIndex {
  const ownerOf = (template: Template): WorkloadKey => ownerOfTemplate(ledger, template);
  const byOwner = new Map<string, { owner: WorkloadKey; templates: Template[] }>();
  for (const template of ledger.templates.values()) {
    const owner = ownerOf(template);
    byOwner
      .getOrInsertComputed(workloadKeyText(owner), () => ({ owner, templates: [] }))
      .templates.push(template);
  }
  const ownedBy = (key: string): Template[] => byOwner.get(key)?.templates ?? [];
  const { families, familyOf } = findFamilies(byOwner, ledger.rows.hoursKept);
  const isJoined = (owner: WorkloadKey): boolean =>
    owner.kind === 'Job' && lastingKinds.has(familyOf(owner)?.key.kind ?? '');
  return {
    owners: () => [...byOwner.values()].map(({ owner }) => owner).filter((owner) => !isJoined(owner)),
    families,
    familyOf,
    templatesOf(workload, running) {
      const lives = running.map((pod) => findLife(ledger.pods.get(keyOfPod(pod)), pod.uid));
      const current = [...new Set(lives.flatMap((life) => life?.specs.at(-1)?.template ?? []))];
      // Also look up the owners of the running pods' templates, because a workload's name depends on which sibling roles are
      // running.
      const keys = new Set([
        workloadKeyText(workload),
        ...current.map((one) => workloadKeyText(ownerOf(one))),
      ]);
      const family = families.length > 0 ? familyOf(current[0] ? ownerOf(current[0]) : workload) : undefined;
      if (family !== undefined) keys.add(workloadKeyText(family.key));
      const owned = [...keys].flatMap(ownedBy).concat(family?.templates ?? []);
      const all = withoutOtherRoles(owned, current, window);
      return { all, current: current.length > 0 ? current : lastOf(all), lives };
    },
  };
}

function lastOf(templates: readonly Template[]): Template[] {
  const read = templates.filter(({ spec }) => spec.isSummary === undefined);
  return read.sort((a, b) => endOf([a]) - endOf([b]) || a.firstHour - b.firstHour).slice(-1);
}

/** A rollout may touch two hours. */
const maxRolloutHours = 2;

/**
 * Drops the templates of an operator's other roles. A differing template that ran at the same time as the current one is another
 * role; one that only overlapped it during a rollout is the same role, renamed.
 */
export function withoutOtherRoles(
  owned: Template[],
  current: readonly Template[],
  window: HourRange,
): Template[] {
  const [currentTemplate] = current;
  if (currentTemplate?.spec.stem === undefined) return owned;
  const differs = (other: Template): boolean =>
    rolesOfSiblings(
      [currentTemplate, other].map(({ spec }, i) => ({
        key: String(i),
        workload: '',
        stem: spec.stem ?? '',
        containers: spec.containers.filter(({ kind }) => kind === 'container').map(({ name }) => name),
      })),
    ).size > 0;
  const others = new Set(
    owned.filter((one) => !current.includes(one) && !one.spec.isSummary && differs(one)),
  );
  const ownHours = owned.filter((one) => !others.has(one)).map((one) => listHours(one.podPeaks, window));
  return owned.filter((one) => {
    if (!others.has(one)) return true;
    const measured = listHours(one.podPeaks, window).flatMap((bytes, i) => (bytes >= 0 ? i : []));
    const together = measured.filter((i) => ownHours.some((hours) => (hours[i] ?? -1) >= 0));
    return together.length <= maxRolloutHours && together.length < measured.length;
  });
}
