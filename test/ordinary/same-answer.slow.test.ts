/**
 * Every view gives the same answer. Two small clusters are looked at while they are calm, shortly before a node runs out of memory,
 * and shortly after. The table below names each question, and the views that answer it.
 */
// cspell:ignore fluentbit unifi vllm
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { minuteMs } from '../../demo/cluster/units.ts';
import { fixedMoment } from '../support/moment.ts';
import { firstIn, minutesIn, nextIn, stateIn } from './answers/node-readers.ts';
import { type Comparison, compare, type Question } from './answers/question.ts';
import { ofIncident, throughKubectl } from './answers/reading.ts';
import { keptIf, stepInView } from './answers/request-readers.ts';
import { savingsIn } from './answers/saving-readers.ts';
import {
  firstInKillOrder,
  isYoung,
  killCounts,
  minutesLeft,
  nextVictims,
  poolsOfDevices,
  stateOfNode,
} from './answers/truth.ts';
import { openViews, type SmallStore, startSmallStore, type Views } from './answers/views.ts';
import { fillerIn, killsIn } from './answers/week-readers.ts';
import { buildGkeCluster } from './small/gke.ts';
import { buildK3sCluster } from './small/k3s.ts';

const viewsOfRequests: Question['views'] = {
  "the workload's screen": stepInView.screen,
  "the workload's screen through kubectl": throughKubectl(stepInView.screen),
  "the API's amount": stepInView.apiAmount,
  "the API's sentence": stepInView.apiSentence,
  "Grafana's workload": stepInView.grafanaWorkload,
  "Grafana's list of workloads": stepInView.grafanaList,
};

const questions: readonly Question[] = [
  {
    title: 'How long has this node?',
    expected: minutesLeft,
    tolerance: 1.5,
    views: {
      'the overview': minutesIn.overview,
      'the overview through kubectl': throughKubectl(minutesIn.overview),
      "the node's screen": minutesIn.nodeScreen,
      "the node's screen through kubectl": throughKubectl(minutesIn.nodeScreen),
      "the line `grew` on the node's screen": minutesIn.grewLine,
      'the hourly growth with --verbose': minutesIn.hourlyRate,
      "the API's dangers": minutesIn.api,
      'the metrics': minutesIn.metrics,
      "Grafana's dangers": minutesIn.grafana,
    },
  },
  {
    title: 'Is it fine?',
    expected: ofIncident(stateOfNode),
    views: {
      'the overview': stateIn.overview,
      'the overview through kubectl': throughKubectl(stateIn.overview),
      'the list of nodes': stateIn.nodeList,
      'the list of nodes through kubectl': throughKubectl(stateIn.nodeList),
      "the node's screen": stateIn.nodeScreen,
      "the node's screen through kubectl": throughKubectl(stateIn.nodeScreen),
      'the review': stateIn.review,
      "the API's dangers": stateIn.apiDangers,
      "the API's node": stateIn.apiNode,
      'the metrics': stateIn.stateMetric,
      "Grafana's dangers": stateIn.grafanaDangers,
      "Grafana's node": stateIn.grafanaNode,
    },
    explained: [
      {
        views: ["the API's node", 'the metrics', "Grafana's node"],
        pattern: /"fine", expected "ran out"/,
        reason:
          "A node's state is that of the present. The last hour is in the dangers (docs/reference/dangers.md).",
      },
    ],
  },
  {
    title: 'Who is hit first?',
    expected: nextVictims,
    views: {
      'the overview': nextIn.overview,
      'the overview through kubectl': throughKubectl(nextIn.overview),
      'the list of nodes': nextIn.nodeList,
      'the list of nodes through kubectl': throughKubectl(nextIn.nodeList),
      "the node's screen": nextIn.nodeScreen,
      "the node's screen through kubectl": throughKubectl(nextIn.nodeScreen),
      "the node's screen with --verbose": nextIn.verboseScreen,
      "the API's dangers": nextIn.apiDangers,
      "the API's node": nextIn.apiNode,
      "the web UI's list of nodes": nextIn.pageList,
      'a simulation': nextIn.simulation,
      "the alert's note": nextIn.alertNote,
      "Grafana's dangers": nextIn.grafanaDangers,
      "Grafana's list of nodes": nextIn.grafanaList,
      "Grafana's node": nextIn.grafanaNode,
    },
  },
  {
    title: 'Who leads the order on a node without a threshold?',
    expected: firstInKillOrder,
    views: {
      "the node's screen": firstIn.nodeScreen,
      "the list of a node's pods": firstIn.podList,
      "a pod's screen": firstIn.podScreen,
      "the web UI's queue": firstIn.queue,
      "the web UI's list of pods": firstIn.pagePods,
    },
  },
  {
    title: 'May I lower a request that equals its limit?',
    // None of them started during the week, so no view knows what their start needs.
    expected: keptIf((pod, nowMs) => pod.qosClass === 'Guaranteed' && !isYoung(pod, nowMs)),
    views: {
      ...viewsOfRequests,
      "the review's JSON": stepInView.reviewJson,
      "the review's table": stepInView.reviewTable,
      "the alert's note": stepInView.alertNote,
      'the preview of alerts': stepInView.preview,
    },
  },
  {
    title: 'May I lower the request of a run that is some hours old?',
    expected: keptIf(isYoung),
    views: { ...viewsOfRequests, "the review's JSON": stepInView.reviewJson },
  },
  {
    title: 'In which direction, and to which amount, does each request change?',
    expected: stepInView.reviewJson,
    views: {
      ...viewsOfRequests,
      "the review's patch": stepInView.reviewPatch,
      "the review's table": stepInView.reviewTable,
      "the alert's note": stepInView.alertNote,
      'the advised request in the metrics': stepInView.advisedMetric,
    },
    explained: [
      {
        views: ["the workload's screen", "the workload's screen through kubectl"],
        pattern: /^gke at -5 min, kube-system\/fluentbit-gke: "lower to \d+Mi", expected "keep"/,
        reason:
          'Only the review and the service check for room, and a node is tight (docs/reference/recommendations.md).',
      },
      {
        views: ['the advised request in the metrics'],
        pattern: /(unifi|vllm-chat|search): "lower to \d+Mi", expected "keep"/,
        reason:
          'This released metric also has the amount of a cut that needs a decision (docs/reference/metrics.md).',
      },
    ],
  },
  {
    title: 'Where is the unused memory?',
    expected: savingsIn.reviewJson,
    views: {
      "the review's table": savingsIn.screen,
      'the report': savingsIn.report,
      "the API's capacity": savingsIn.api,
      'the metrics': savingsIn.metrics,
      "Grafana's capacity": savingsIn.grafana,
    },
  },
  {
    title: 'Was anything OOM-killed?',
    expected: killCounts,
    views: {
      'the list of kills': killsIn.list,
      "the workload's screen": killsIn.screen,
      "the review's sentence": killsIn.reviewSentence,
      "the review's namespaces": killsIn.reviewNamespaces,
      "the review's JSON": killsIn.reviewJson,
      'the API': killsIn.api,
      'the metrics': killsIn.metrics,
      Grafana: killsIn.grafana,
    },
  },
  {
    title: 'What fills this pool?',
    expected: poolsOfDevices,
    views: {
      "the review's advice for the pool": fillerIn.reviewAdvice,
      "the review's sentence about prices": fillerIn.pricedSentence,
      "the review's prices": fillerIn.prices,
      "the review's JSON": fillerIn.reviewJson,
      'the API': fillerIn.api,
      'the metrics': fillerIn.metrics,
    },
  },
];

const minutesFromIncident = [-120, -5, 10];
/** Each moment is just after a scrape, so that the service, whose clock runs, sees the same samples as the commands. */
const afterScrapeMs = 2_000;

const stores: SmallStore[] = [];
const moments: Views[] = [];

beforeAll(async () => {
  for (const build of [buildK3sCluster, buildGkeCluster]) {
    const store = await startSmallStore(build(fixedMoment()));
    stores.push(store);
    for (const minutes of minutesFromIncident)
      moments.push(await openViews(store, store.cluster.incident.atMs + minutes * minuteMs + afterScrapeMs));
  }
});
afterAll(async () => {
  for (const store of stores) await store.stop();
});

describe.each(questions.map((one) => [one.title, one] as const))('%s', (_title, question) => {
  test.each(Object.entries(question.views))('%s has that answer', async (view, read) => {
    const comparisons: Comparison[] = [];
    for (const views of moments) comparisons.push(...(await compare(question, read, views)));
    const differences = comparisons.filter(({ agrees }) => !agrees).map(({ text }) => text);
    const explained = question.explained?.filter(({ views }) => views.includes(view)) ?? [];
    expect(differences.filter((text) => !explained.some(({ pattern }) => pattern.test(text)))).toEqual([]);
    expect(comparisons, 'the view never answers, or its reader no longer understands it').not.toEqual([]);
    const unused = explained.filter(({ pattern }) => !differences.some((text) => pattern.test(text)));
    expect(unused, 'these differences no longer exist').toEqual([]);
  });
});
