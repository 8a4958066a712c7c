/**
 * The ledger holds all that is known about the past of pods, containers and nodes. Facts are stored under keys that never change,
 * so workloads, roles and rollbacks are decided when the ledger is read.
 *
 * A template is one version of a workload's pods, with their containers, requests and limits. A life is the lifetime of one pod.
 */

import { type HourRange, hourAt, hourMs } from '../../base/foundation/time.ts';
import type { KillEvidence } from '../../base/kubelet/kill-cause.ts';
import type { OwnedPod, WorkloadRef } from '../cluster/pods/pod.ts';
import type { TotalName } from '../inputs/incidents/hour-totals.ts';
import type { KillStep } from '../inputs/incidents/kill-series.ts';
import { createRowPool, type HourRow, type RowPool } from './hour-rows.ts';
import { createNodeWeek, type NodeWeek } from './node-week.ts';

/** A request or limit is undefined if the container has none, or if it is unknown. */
export interface TemplateContainer {
  readonly name: string;
  readonly kind: 'container' | 'sidecar' | 'init';
  /** Undefined if the container is known only from its request or limit. */
  readonly image?: string | undefined;
  readonly requestBytes?: number | undefined;
  readonly limitBytes?: number | undefined;
}

/** What the pods of a template have in common. The whole spec is the key, so a resized pod moves to another template. */
export interface TemplateSpec {
  readonly cluster: string | undefined;
  readonly namespace: string;
  /** The controller of the pods, with their role or group. The runs of a CronJob share one creator. */
  readonly creator: WorkloadRef;
  /** The part of the names of an operator's pods that may name their role (`nameStem`). */
  readonly stem?: string | undefined;
  /** The containers are sorted by name. */
  readonly containers: readonly TemplateContainer[];
  readonly overheadBytes?: number | undefined;
  /** True if the template comes from a window file of format 1, which has only the peaks of whole workloads. */
  readonly isSummary?: true;
}

export interface Template {
  readonly spec: TemplateSpec;
  /** The first and last hour in which the template had pods. The first may be before the window. */
  firstHour: number;
  lastHour: number;
  /** The node of its last pod, which gives a workload without pods its pool. Earlier versions didn't store it. */
  lastSeen?: { readonly node: string; readonly hour: number } | undefined;
  /**
   * Counts the writes to the template, so that results computed from it can be cached until the next write. It is never stored.
   */
  writes: number;
  /** The highest hourly peaks among its pods. Undefined until one is measured. */
  podPeaks?: HourRow | undefined;
  /** The highest hourly peaks of each container, by name. */
  readonly containerPeaks: Map<string, HourRow>;
  /** Additional hourly values, keyed by `ColumnName`. */
  readonly columns: Map<string, HourRow>;
  /** The `specs` of the template's pod that was read last. Other pods with equal specs share this list, which saves memory. */
  newestSpecs?: Life['specs'] | undefined;
}

/** The lifetime of one pod. If series have no uids, all pods of a name are one life. */
export interface Life {
  readonly uid: string | undefined;
  /** The node is '' if pods without a uid ran on several nodes. */
  node?: string | undefined;
  /** The creation time is read only if another pod may have had the same name in the hour of this pod's creation. */
  createdAtMs?: number | undefined;
  /**
   * The pod's own peaks in the hours around its creation, without those of an earlier pod of the same name. The keys are hours,
   * and NaN means no samples.
   */
  firstPeaks?: Record<number, number> | undefined;
  /** The pod's templates, each with the hour from which it applied, oldest first. */
  specs: readonly { readonly fromHour: number; readonly template: Template }[];
  lastHour: number;
  /** Its last hour with usage. A pod that has finished can be listed for longer. Never stored. */
  lastMeasuredHour?: number;
  /**
   * True once the requests of the pod's containers have added up to its own. If they no longer do, the pod had a resize that
   * hasn't been read yet. It is never stored.
   */
  hasAddedUp?: true | undefined;
}

/** The pods of one name. Series of usage have no uid, so peaks are kept by name. */
export interface NamedPods {
  lives: readonly Life[];
  /** Undefined for a pod that was already gone when it was read, and whose name can't be reused. */
  peaks?: HourRow | undefined;
  /** Whether a later pod can have this name. */
  mayReturn: boolean;
  /** The pod's request at the last refresh, which is kept to notice a resize. It is never stored. */
  requestBytes?: number | undefined;
  /** The hour in which a refresh last noticed a resize. Never stored. */
  resizedHour?: number;
}

/** `peaks` covers only the peaks of running pods. `usage` covers those too, and the specs and peaks of all templates. */
export type CursorName = 'peaks' | 'usage' | 'kills';

/** How far something has been read. */
export interface Cursor {
  /** Complete hours that were read in full. */
  readonly hours: Set<number>;
  /** The hours that are not complete were read until this time. */
  untilMs: number;
}

/** Both lists are oldest first. */
interface KilledContainerSteps {
  /** What scrapes showed. One kill can show in several steps. */
  readonly steps: readonly KillStep[];
  /** The steps that show new kills, each with the number of new kills as its `count`. */
  readonly kills: readonly KillStep[];
}

interface ExaminedKill {
  readonly evidence: KillEvidence;
  readonly examinedAtMs: number;
}

/** A pod with usage that kube-state-metrics has not listed. */
interface UnlistedPod {
  readonly cluster: string | undefined;
  readonly namespace: string;
  readonly name: string;
  readonly firstHour: number;
  readonly lastHour: number;
  readonly peakBytes: number;
}

/** A pod that failed for a reason that isn't exported, and so may have been OOM-killed. */
export interface FailedRun extends OwnedPod {
  readonly hour: number;
}

export interface Ledger {
  readonly rows: RowPool;
  readonly nodeWeek: NodeWeek;
  /** By `templateKey`. */
  readonly templates: Map<string, Template>;
  /** By cluster, namespace and name. */
  readonly pods: Map<string, NamedPods>;
  /** The owners of ReplicaSets, ReplicationControllers and Jobs, keyed by the `workloadKeyText` of the owned controller. */
  readonly owners: Map<string, WorkloadRef>;
  /** Holds one copy of each node's name, which all lives on that node share. */
  readonly nodeNames: Map<string, string>;
  /** By pod and container. Change it with `recordKills`. */
  readonly killed: Map<string, KilledContainerSteps>;
  /** By `killKey`. */
  readonly examinedKills: Map<string, ExaminedKill>;
  readonly cursors: Readonly<Record<CursorName, Cursor>>;
  /** For each complete hour, the totals of what was read. Absent = unknown, as in the file of an older version. */
  readonly totals: Map<number, Partial<Record<TotalName, number>>>;
  /** By the same key as `pods`. */
  readonly unlistedPods: Map<string, UnlistedPod>;
  /** Hours whose peaks come from a window file of format 1. They count as covered, but are read again. */
  readonly summaryHours: Set<number>;
  /** Hours of `usage` that lack the peaks of containers or a column, because that query failed. They are stored as unread. */
  readonly partialHours: Set<number>;
  /** Hours of `usage` from an older window file, which lack a column, such as the numbers of pods. They are read again once. */
  readonly uncountedHours: Set<number>;
  /** The window's failed runs, and the last complete hour that was searched in each namespace. Never stored. */
  failures?: { readonly runs: readonly FailedRun[]; readonly searchedHours: ReadonlyMap<string, number> };
}

export function createLedger(windowMs: number): Ledger {
  return {
    // A row holds the window's complete hours and the current one.
    rows: createRowPool(Math.max(1, Math.ceil(windowMs / hourMs)) + 1),
    nodeWeek: createNodeWeek(),
    templates: new Map(),
    pods: new Map(),
    owners: new Map(),
    nodeNames: new Map(),
    killed: new Map(),
    examinedKills: new Map(),
    cursors: {
      peaks: { hours: new Set(), untilMs: 0 },
      usage: { hours: new Set(), untilMs: 0 },
      kills: { hours: new Set(), untilMs: 0 },
    },
    totals: new Map(),
    unlistedPods: new Map(),
    summaryHours: new Set(),
    partialHours: new Set(),
    uncountedHours: new Set(),
  };
}

/** The hours of the window at a time. The last is the running one. */
export function windowAt({ rows }: Ledger, timeMs: number): HourRange {
  return { first: hourAt(timeMs) - rows.hoursKept + 1, last: hourAt(timeMs) };
}

/** The samples of other targets may be this much behind the newest (one scrape interval). */
export const lateMs = 2 * 60_000;

/**
 * The last hour that will get no more samples.
 * @param sampledUntilMs the time of the store's newest samples.
 */
export function lastCompleteHour(sampledUntilMs: number): number {
  return hourAt(sampledUntilMs - lateMs) - 1;
}

export const serviceKinds = ['ReplicaSet', 'ReplicationController', 'StatefulSet', 'DaemonSet'];

/** Whether its pods are meant to keep running. Others may do all their work in a short run. */
export function isService({ spec }: Template): boolean {
  return serviceKinds.includes(spec.creator.kind);
}

export function templateKey(spec: TemplateSpec): string {
  return JSON.stringify(spec);
}

/** Notes that a template had pods in these hours, and adds it if it is new. */
export function noteTemplate(ledger: Ledger, spec: TemplateSpec, { first, last }: HourRange): Template {
  const template = ledger.templates.getOrInsertComputed(templateKey(spec), () => ({
    // A list from `filter` has spare capacity for 16 more entries. Its copy has none, which saves memory.
    spec: { ...spec, containers: spec.containers.slice() },
    firstHour: first,
    lastHour: last,
    writes: 0,
    podPeaks: undefined,
    containerPeaks: new Map(),
    columns: new Map(),
    newestSpecs: undefined,
  }));
  template.writes++;
  template.firstHour = Math.min(template.firstHour, first);
  template.lastHour = Math.max(template.lastHour, last);
  return template;
}

/** Returns the pods of a name, and adds the name to the ledger if it is new. */
export function podsNamed(ledger: Ledger, key: string): NamedPods {
  return ledger.pods.getOrInsertComputed(key, () => ({
    lives: [],
    peaks: undefined,
    mayReturn: false,
    requestBytes: undefined,
  }));
}

/** The pod with this uid. If the caller or the ledger knows no uid, the newest pod of the name. */
export function findLife(named: NamedPods | undefined, uid: string | undefined): Life | undefined {
  if (named === undefined) return undefined;
  // Each refresh calls this for every pod and every kill, and a callback would be allocated each time.
  for (let i = named.lives.length - 1; i >= 0; i--) {
    const life = named.lives[i] as Life;
    if (uid === undefined || (life.uid ?? uid) === uid) return life;
  }
  return undefined;
}

/** Returns the life of the pod with this uid, and adds it if it is new. */
export function lifeOf(named: NamedPods, uid: string | undefined): Life {
  const known = findLife(named, uid);
  if (known !== undefined) return known;
  const life = { uid, node: undefined, specs: [], lastHour: 0, lastMeasuredHour: 0, hasAddedUp: undefined };
  // Unlike a spread, `concat` allocates no spare capacity, which saves memory.
  named.lives = named.lives.concat(life);
  return life;
}

/** A pod that is in its third clock hour has run for at least one full hour. The column `age` is exact up to this value. */
export const minAgeHours = 2;

export function firstHourOf({ specs }: Life): number {
  return specs[0]?.fromHour ?? Infinity;
}

/** The template of a pod in an hour. Before its first known hour, its first known template is assumed. */
export function templateAt({ specs }: Life, hour: number): Template | undefined {
  if (specs.length < 2) return specs[0]?.template;
  return (specs.findLast(({ fromHour }) => fromHour <= hour) ?? specs[0])?.template;
}

/**
 * Remembers the node of the template's last pod. Within one hour, the node whose name sorts last wins, so that the order of
 * reading doesn't matter.
 */
export function noteLastNode(template: Template, node: string, hour: number): void {
  const { lastSeen } = template;
  if (lastSeen === undefined || hour > lastSeen.hour || (hour === lastSeen.hour && node > lastSeen.node))
    template.lastSeen = { node, hour };
}
