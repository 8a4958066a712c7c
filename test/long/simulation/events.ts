/** What can happen in a cluster. To add an event, add a row. */
import { gi, mi, minuteMs } from '../../../demo/cluster/units.ts';
import {
  addNode,
  currentRevision,
  deploy,
  type Moment,
  newContainer,
  replacePods,
  startPod,
  wholeMi,
} from './controllers.ts';
import {
  type Container,
  type ContainerTemplate,
  capacityAt,
  containerUsageAt,
  isUp,
  lastingContainers,
  type Pod,
  podsOf,
  runningAt,
  sizeAt,
  type Workload,
} from './truth.ts';

/** A workload that has been left alone for a while, one of its running pods, and that pod's application. */
export interface Scene extends Moment {
  readonly workload: Workload;
  readonly pod: Pod;
  readonly app: Container;
}

interface ClusterEvent {
  /** How often it is drawn, relative to the others. */
  readonly weight: number;
  /** Changes the truth, and says what happened. Undefined if it can't happen in this scene. */
  happen(scene: Scene): string | undefined;
}

/** An event is over after this long. No other one touches its workload before, so that scrapes can see each. */
export const eventMs = 8 * minuteMs;

const growthMs = 50 * minuteMs;

export const inMi = (bytes: number): string => `${Math.round(bytes / mi(1))}Mi`;

export const events: Readonly<Record<string, ClusterEvent>> = {
  restart: {
    weight: 1,
    happen(scene) {
      replacePods(scene, [scene.pod]);
      return `${scene.pod.name} is replaced`;
    },
  },
  rollout: {
    weight: 3,
    happen(scene) {
      const needBytes = wholeMi(scene.app.needBytes * scene.random.pick([0.7, 1, 1, 1.3]));
      const next = newContainer(scene.random, { ...scene.app, needBytes });
      changeApp(scene, ({ name }) => ({ ...next, name }));
      return `${scene.workload.name} needs ${inMi(needBytes)} and requests ${inMi(next.requestBytes)}`;
    },
  },
  rollback: {
    weight: 2,
    happen(scene) {
      const { workload, atMs } = scene;
      const earlier = workload.revisions.at(-2);
      if (earlier === undefined) return undefined;
      workload.revisions.push(earlier);
      replacePods(scene, runningAt(workload.pods, atMs));
      return `${workload.name} returns to revision ${earlier.number}`;
    },
  },
  rename: {
    weight: 1,
    happen(scene) {
      const name = `app${scene.workload.revisions.length}`;
      changeApp(scene, (app) => ({ ...app, name }));
      return `the application of ${scene.workload.name} is now called ${name}`;
    },
  },
  'container added': {
    weight: 1,
    happen(scene) {
      const { workload, random } = scene;
      const role = random.pick(['main', 'sidecar', 'init'] as const);
      const id = `${role}${workload.revisions.length}`;
      const added = newContainer(random, { id, role, needBytes: mi(random.between(30, 300)) });
      deploy(scene, workload, [...currentRevision(workload).containers, added]);
      return `${workload.name} gets ${id}, which needs ${inMi(added.needBytes)}`;
    },
  },
  'container removed': {
    weight: 1,
    happen(scene) {
      const { containers } = currentRevision(scene.workload);
      if (containers.length === 1) return undefined;
      deploy(scene, scene.workload, containers.slice(0, -1));
      return `${scene.workload.name} loses ${containers.at(-1)?.name}`;
    },
  },
  'request resized': {
    weight: 2,
    happen(scene) {
      const { requestBytes: before, limitBytes } = sizeAt(scene.app, scene.atMs);
      const requestBytes = Math.min(wholeMi(before * scene.random.pick([0.5, 2])), limitBytes ?? Infinity);
      resize(scene, requestBytes, limitBytes);
      return `${scene.workload.name} from ${inMi(before)} to ${inMi(requestBytes)}`;
    },
  },
  'limit resized': {
    weight: 2,
    happen(scene) {
      const { app, atMs, random } = scene;
      const { requestBytes, limitBytes: before } = sizeAt(app, atMs);
      if (before === undefined) return undefined;
      const limitBytes = Math.max(requestBytes, wholeMi(app.needBytes * random.pick([1.2, 1.2, 8])));
      resize(scene, requestBytes, limitBytes);
      return `${scene.workload.name} from ${inMi(before)} to ${inMi(limitBytes)}`;
    },
  },
  scaled: {
    weight: 1,
    happen(scene) {
      const { workload, atMs } = scene;
      if (workload.kind === 'DaemonSet') return undefined;
      const second = runningAt(workload.pods, atMs).find(({ slot }) => slot === 1);
      if (second === undefined) return `${startPod(scene, workload, 1).name} starts`;
      second.untilMs = atMs;
      return `${second.name} is deleted`;
    },
  },
  spike: {
    weight: 5,
    happen({ pod, app, atMs, random }) {
      const [minutes, bytes] = [random.between(2, 7), app.needBytes * random.pick([1.3, 2, 3])];
      app.bursts.push({ fromMs: atMs, untilMs: atMs + minutes * minuteMs, bytes });
      return `${pod.name} wants ${inMi(bytes)} for ${minutes} min`;
    },
  },
  'more load': {
    weight: 1,
    happen({ pod, app, atMs }) {
      app.bursts.push({ fromMs: atMs, untilMs: Infinity, bytes: app.needBytes * 1.8 });
      return `${pod.name} wants ${inMi(app.needBytes * 1.8)} from now on`;
    },
  },
  'OOM kill': {
    weight: 4,
    happen({ pod, workload, atMs, random }) {
      const container = random.pick(lastingContainers(pod));
      const { limitBytes } = sizeAt(container, atMs);
      if (limitBytes === undefined) {
        pod.node.shortages.push({ fromMs: atMs, untilMs: atMs + 2 * minuteMs });
        container.killsMs.push(atMs + 2 * minuteMs);
        return `${container.name} of ${pod.name}, because ${pod.node.name} is full`;
      }
      // Without a burst, it reaches its limit between two scrapes.
      const seconds = random.pick([0, 150]);
      const killMs = atMs + seconds * 1000;
      container.killsMs.push(killMs);
      const growth = { fromMs: killMs - growthMs, untilMs: killMs };
      const isUndisturbed = Math.max(pod.fromMs, ...workload.changesMs) < growth.fromMs - eventMs;
      if (seconds > 0 && isUndisturbed && containerUsageAt(container, atMs) < 0.6 * limitBytes) {
        const fromBytes = containerUsageAt(container, growth.fromMs);
        container.bursts.push({ ...growth, fromBytes, bytes: limitBytes });
        return `${container.name} of ${pod.name}, after growing steadily to ${inMi(limitBytes)}`;
      }
      container.bursts.push({ fromMs: atMs, untilMs: killMs, bytes: limitBytes });
      return `${container.name} of ${pod.name}, after ${seconds} s at ${inMi(limitBytes)}`;
    },
  },
  eviction: {
    weight: 3,
    happen(scene) {
      const { pod, workload, atMs } = scene;
      // Other controllers delete an evicted pod at once, so that no scrape shows its name.
      if (workload.kind !== 'Deployment') return undefined;
      pod.evictedMs = atMs + 3 * minuteMs;
      pod.untilMs = pod.evictedMs + scene.random.between(5, 90) * minuteMs;
      pod.node.shortages.push({ fromMs: atMs, untilMs: pod.evictedMs });
      startPod({ ...scene, atMs: pod.evictedMs }, workload, pod.slot);
      return `${pod.node.name} is out of memory, and evicts ${pod.name} 3 min later`;
    },
  },
  'node joins': {
    weight: 1,
    happen: (scene) => (scene.cluster.nodes.length < 4 ? addNode(scene).name : undefined),
  },
  'node leaves': {
    weight: 1,
    happen(scene) {
      const { node } = scene.pod;
      if (!canDrain(scene)) return undefined;
      node.untilMs = scene.atMs;
      replacePods(scene, neighbors(scene));
      return node.name;
    },
  },
  'node resized': {
    weight: 2,
    happen(scene) {
      const { pod, atMs } = scene;
      if (!canDrain(scene)) return undefined;
      const before = capacityAt(pod.node, atMs);
      const bytes = before < gi(64) ? before * 2 : before / 2;
      const untilMs = atMs + scene.random.between(2, 5) * minuteMs;
      pod.node.reboots.push({ fromMs: atMs, untilMs });
      pod.node.sizes.push({ atMs: untilMs, bytes });
      replacePods(scene, neighbors(scene));
      return `${pod.node.name} is drained, and reboots with ${inMi(bytes)}`;
    },
  },
};

export const isLeftAlone = ({ changesMs }: Workload, atMs: number): boolean =>
  changesMs.every((changeMs) => atMs - changeMs >= eventMs);

function changeApp(scene: Scene, change: (app: ContainerTemplate) => ContainerTemplate): void {
  const { containers } = currentRevision(scene.workload);
  const changed = containers.map((one) => (one.id === 'app' ? change(one) : one));
  deploy(scene, scene.workload, changed);
}

/** In place, in all running pods. Later pods start with the amounts of their template again. */
function resize({ workload, atMs }: Scene, requestBytes: number, limitBytes: number | undefined): void {
  for (const { containers } of runningAt(workload.pods, atMs))
    containers[0]?.resizes.push({ atMs, requestBytes, limitBytes });
}

function neighbors({ cluster, pod, atMs }: Scene): Pod[] {
  return runningAt(podsOf(cluster), atMs).filter(({ node }) => node === pod.node);
}

function canDrain(scene: Scene): boolean {
  const { cluster, atMs } = scene;
  const hasOtherNode = cluster.nodes.filter((node) => isUp(node, atMs)).length > 1;
  // The replacement of a pod that is about to be evicted already has its node.
  const isPodPlanned = podsOf(cluster).some(({ fromMs }) => fromMs > atMs);
  return hasOtherNode && !isPodPlanned && neighbors(scene).every((pod) => isLeftAlone(pod.workload, atMs));
}
