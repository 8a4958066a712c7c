/** Seeded pods and trials. All amounts are in MiB. */
import * as fc from 'fast-check';

/** What the pods of either node can use. */
export const podsMib = 1024;
export const largestSpikeMib = 420;
export const scrapeSeconds = 4;

export interface TestNode {
  readonly name: string;
  readonly reservedMib: number;
}

export const testNodes: readonly TestNode[] = [
  { name: 'plain', reservedMib: 0 },
  { name: 'reserved', reservedMib: 256 },
];

export interface PlannedContainer {
  readonly pod: string;
  readonly name: string;
  readonly request?: number;
  readonly limit?: number;
  /** Number of child processes that share its memory equally. */
  readonly workers?: number;
  /** A file that it keeps reading, on disk or in a memory-backed emptyDir. */
  readonly file?: { readonly mib: number; readonly isInMemory: boolean };
  /** True if it is not restarted, as in a Job. */
  readonly runsOnce?: true;
}

/** Anonymous memory of each running container. */
export type Usage = ReadonlyMap<PlannedContainer, number>;

export type NodeKind = 'random' | 'close' | 'near its limit' | 'page cache' | 'several processes';
export type LimitKind = 'creep' | 'jump' | 'jump on a full node';

export type PlannedTrial =
  | { readonly kind: NodeKind; readonly usage: Usage; readonly grower?: undefined }
  | { readonly kind: LimitKind; readonly usage: Usage; readonly grower: PlannedContainer };

export interface Round {
  readonly containers: readonly PlannedContainer[];
  readonly trials: readonly PlannedTrial[];
}

type Draw = (least: number, most: number) => number;

export async function planRounds(seed: number, node: TestNode): Promise<readonly Round[]> {
  const index = testNodes.indexOf(node);
  const numbers = await fc.sample(fc.noBias(fc.nat()), {
    seed: seed * testNodes.length + index,
    numRuns: 200_000,
  });
  const draw: Draw = (least, most) => {
    const next = numbers.pop();
    if (next === undefined) throw new Error(`Seed ${seed} yields no trial of some kind. Choose another one`);
    return least + (next % (most - least + 1));
  };
  return [mixedRound(1, node, draw), mixedRound(2, node, draw), workersRound(node, draw)];
}

function mixedRound(round: number, node: TestNode, draw: Draw): Round {
  const main = (role: string) => ({ pod: `${role}-${round}`, name: 'main' });
  const isFirst = round === 1;
  const size = draw(60, 110);
  const job = { ...main('job'), request: 16, limit: draw(60, 100), runsOnce: true as const };
  const capped = { ...main('capped'), request: draw(8, 100), limit: draw(200, 280) };
  const guaranteed = { ...main('guaranteed'), request: size, limit: size };
  const second = { ...main('pair'), name: 'second', request: draw(8, 50), limit: draw(150, 220) };
  const cached = {
    ...main('cached'),
    request: draw(8, 60),
    file: { mib: draw(80, 140), isInMemory: !isFirst },
  };
  const lasting: readonly PlannedContainer[] = [
    main('besteffort'),
    { ...main('open'), request: draw(40, 210) },
    { ...main('pair'), request: draw(8, 50) },
    ...[second, capped, guaranteed, cached],
  ];
  const first = (usage: Usage) => roughOrder(usage, node)[0];
  const isClose = (usage: Usage) => {
    const [one, other] = roughOrder(usage, node);
    return one?.container.pod !== other?.container.pod && (one?.score ?? 0) - (other?.score ?? 0) <= 8;
  };
  const isCacheMisleading = (usage: Usage) => {
    const withFile = new Map(usage).set(cached, (usage.get(cached) ?? 0) + cached.file.mib);
    return first(withFile)?.container === cached && first(usage)?.container !== cached;
  };
  const onNode = (kind: NodeKind, fits?: (usage: Usage) => boolean, nearLimit?: PlannedContainer) => ({
    kind,
    usage: drawUsage(lasting, draw, { fits, nearLimit }),
  });
  const nearLimit = onNode(
    'near its limit',
    (usage) => first(usage)?.container === capped && isRoomy(usage),
    capped,
  );
  const atLimits = [
    atLimit(isFirst ? 'creep' : 'jump', job, [...lasting, job], draw),
    atLimit(isFirst ? 'creep' : 'jump', draw(0, 2) === 0 ? second : guaranteed, lasting, draw),
    atLimit(isFirst ? 'creep' : 'jump on a full node', capped, lasting, draw),
  ];
  const others = [
    ...[onNode('random'), onNode('close', isClose), onNode('page cache', isCacheMisleading)],
    ...[onNode('random'), onNode('close', isClose)],
  ];
  // At first, no sample shows a full node. Then, a kill near a limit is most easily blamed on that limit.
  const isSpikeFirst = isFirst && node.reservedMib > 0;
  return {
    containers: [...lasting, job],
    trials: isSpikeFirst ? [nearLimit, ...atLimits, ...others] : [...atLimits, nearLimit, ...others],
  };
}

/** True if the node is less than 90% full, even with page cache. */
const isRoomy = (usage: Usage): boolean => heldMib(usage) < podsMib - 280;

function workersRound(node: TestNode, draw: Draw): Round {
  const name = 'main';
  const capped = { pod: 'capped-workers', name, request: draw(8, 100), limit: 280, workers: 2 };
  const containers = [
    { pod: 'besteffort-3', name },
    { pod: 'open-3', name, request: draw(8, 150) },
    { pod: 'open-workers', name, request: draw(8, 150), workers: node.reservedMib === 0 ? 3 : 5 },
    capped,
  ];
  const onNode = (): PlannedTrial => ({ kind: 'several processes', usage: drawUsage(containers, draw, {}) });
  return {
    containers,
    trials: [onNode(), onNode(), atLimit('creep', capped, containers, draw), onNode(), onNode()],
  };
}

function atLimit(
  kind: LimitKind,
  grower: PlannedContainer,
  containers: readonly PlannedContainer[],
  draw: Draw,
): PlannedTrial {
  const fits = (usage: Usage) =>
    isRoomy(usage) && heldMib(new Map(usage).set(grower, grower.limit ?? 0)) < podsMib - 160;
  const nearLimit = kind === 'creep' ? grower : undefined;
  return { kind, grower, usage: drawUsage(containers, draw, { fits, nearLimit }) };
}

interface Wish {
  readonly fits?: ((usage: Usage) => boolean) | undefined;
  readonly nearLimit?: PlannedContainer | undefined;
}

/** The pods use enough that the largest spike fills the node. */
function drawUsage(containers: readonly PlannedContainer[], draw: Draw, { fits, nearLimit }: Wish): Usage {
  const drawOne = (container: PlannedContainer): number => {
    const { limit, workers = 1 } = container;
    const mib =
      limit !== undefined && container === nearLimit
        ? limit * 0.96 - 3 * workers
        : draw(10, limit === undefined ? 280 : Math.floor(limit * 0.75));
    return Math.floor(mib / workers) * workers;
  };
  for (;;) {
    const usage = new Map(containers.map((container) => [container, drawOne(container)]));
    const free = podsMib - heldMib(usage);
    if (free > 200 && free < largestSpikeMib - 30 && (fits?.(usage) ?? true)) return usage;
  }
}

/** Memory that the kernel can't reclaim. */
export function heldMib(usage: Usage): number {
  return [...usage].reduce((sum, [{ file }, mib]) => sum + mib + (file?.isInMemory ? file.mib : 0), 0);
}

/** Only selects hard cases. The kernel's log says who was killed, and how close it was. */
function roughOrder(usage: Usage, { reservedMib }: TestNode) {
  return [...usage]
    .filter(([{ request, limit }]) => limit === undefined || request !== limit)
    .map(([container, mib]) => ({
      container,
      score: mib - ((container.request ?? 0) * podsMib) / (podsMib + reservedMib),
    }))
    .sort((one, other) => other.score - one.score);
}
