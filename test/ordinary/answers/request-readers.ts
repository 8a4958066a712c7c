/** These readers find what each view tells the owner of a workload: "raise to 816Mi", "lower to 704Mi" or "keep". */

import { parseAllDocuments } from 'yaml';
import { changeTableTitle, workloadTableTitle } from '../../../dashboards/source/workload-tables.ts';
import { mebibyte } from '../../../demo/cluster/units.ts';
import type { ReviewJson } from '../../support/review.ts';
import type { SmallPod } from '../small/small-cluster.ts';
import type { Answers, Reader } from './question.ts';
import { lineOf, mebibytesIn, unwrapped } from './reading.ts';
import { runningPods, workloadOf } from './truth.ts';
import type { Views } from './views.ts';

type Row = ReviewJson['workloads'][number];

export const nameOf = ({ namespace, workload }: Row): string => `${namespace}/${workload}`;

function stepTo({ requestBytes }: Row, mebibytes: number | undefined): string {
  const current = Number(requestBytes) / mebibyte;
  if (mebibytes === undefined || mebibytes === current) return 'keep';
  return `${mebibytes > current ? 'raise' : 'lower'} to ${mebibytes}Mi`;
}

const stepToBytes = (row: Row, bytes: number | null | undefined): string =>
  stepTo(row, bytes ? bytes / mebibyte : undefined);

/** A sentence is a step if it starts with a verb, or says what the workload needs. One with a condition is part of a question. */
const isStep = (sentence: string): boolean =>
  /^(\S+: )?(raise|lower|reduce|set|request|decide|change|(it )?needs)\b/i.test(sentence) &&
  !/\bif\b/.test(sentence);

/** Returns the step of the first sentence that names a new request, with the direction that it states. */
function stepIn(row: Row, text: string): string | undefined {
  const sentences = unwrapped(text).split(/\.\s+|\n|^note +/m);
  for (const sentence of sentences.filter(isStep)) {
    const amounts = (sentence.match(/[\d.]+ ?[MG]i/g) ?? []).map((amount) =>
      stepTo(row, mebibytesIn(amount)),
    );
    const step = amounts.find((one) => one !== 'keep');
    const [verb] = /\b(raise|lower)\b/.exec(sentence.toLowerCase()) ?? [];
    if (step !== undefined) return verb ? step.replace(/^\w+/, verb) : step;
  }
  return undefined;
}

/** A view that asks the owner, or whose subject is in danger, may name no amount. Any other then says to keep the request. */
function stepOrKeep(row: Row, text: string): string | undefined {
  const isOpen = /\bIf so,|\?$|^(Yes|AT RISK|EVICT)/im.test(text);
  return stepIn(row, text) ?? (isOpen ? undefined : 'keep');
}

function ofEach(read: (views: Views, row: Row) => Promise<string | undefined> | string | undefined): Reader {
  return async (views) => {
    const answers: Record<string, Answers[string]> = {};
    for (const row of views.review.workloads) answers[nameOf(row)] = await read(views, row);
    return answers;
  };
}

function gaugeOf(
  { gauges }: Views,
  name: string,
  { namespace, workload }: Row,
): ReturnType<Views['gauges']>[number] | undefined {
  return gauges(name).find(({ labels }) => labels.namespace === namespace && labels.workload === workload);
}

/** A change without a patch counts if the review names it for an owner to confirm, or to set by hand. */
function plannedStep(row: Row): string {
  const { status, plannedRequestBytes, patchedRequestBytes } = row;
  const isHeld = status === null || status === 'unsafe';
  return stepToBytes(row, plannedRequestBytes ?? (isHeld ? undefined : patchedRequestBytes));
}

export const stepInView = {
  reviewJson: ofEach((_views, row) => plannedStep(row)),
  reviewTable: ofEach(async ({ screen }, row) => {
    const line = lineOf(await screen('review --verbose'), new RegExp(`^ +${nameOf(row)} `));
    const [, amount] = /(?:→|\bneeds) (\d\S+)/.exec(line ?? '') ?? [];
    return amount ? stepTo(row, mebibytesIn(amount)) : line && stepOrKeep(row, line);
  }),
  reviewPatch: ofEach(async ({ screen }, row) => {
    const patches = parseAllDocuments(await screen('review --patch')).map((document) => document.toJS());
    const patch = patches.find((one) => `${one?.metadata.namespace}/${one?.metadata.name}` === nameOf(row));
    const spec = patch?.spec.jobTemplate?.spec ?? patch?.spec;
    return spec && stepTo(row, mebibytesIn(spec.template.spec.containers[0].resources.requests.memory));
  }),
  screen: ofEach(async ({ screen }, row) => stepOrKeep(row, await screen(nameOf(row)))),
  preview: ofEach(async ({ screen }, row) => {
    const line = lineOf(await screen('alerts --preview'), new RegExp(`^ *${nameOf(row)} .*below`));
    return line && stepTo(row, mebibytesIn(line));
  }),
  apiAmount: ofEach(({ api }, row) => stepToBytes(row, api.advice.get(nameOf(row))?.requestBytes)),
  apiSentence: ofEach(({ api }, row) => {
    const { step = '', note = '' } = api.advice.get(nameOf(row)) ?? {};
    return stepOrKeep(row, `${step}. ${note}`);
  }),
  advisedMetric: ofEach((views, row) => {
    const bytes = gaugeOf(views, 'workload_advised_request_bytes', row)?.value;
    return bytes === undefined ? undefined : stepToBytes(row, bytes);
  }),
  alertNote: ofEach((views, row) => {
    const notes = ['workload_cut_info', 'workload_excess_info'].map(
      (name) => gaugeOf(views, name, row)?.labels.note,
    );
    return stepIn(row, notes.join('\n')) ?? (notes[0] && 'keep');
  }),
  grafanaWorkload: ofEach(async ({ tile }, row) => {
    const choice = { namespace: row.namespace, workload: row.workload };
    const cells = await tile({ file: 'workload.json', title: 'Request per pod', choice });
    return stepTo(row, mebibytesIn(cells['New request']));
  }),
  grafanaList: async ({ table, review }) => {
    const rowsOf = (title: string) => table({ file: 'workloads.json', title });
    const rows = [...(await rowsOf(workloadTableTitle)), ...(await rowsOf(changeTableTitle))];
    const cells = new Map(rows.map((one) => [`${one.Namespace}/${one.Workload}`, one]));
    const listed = review.workloads.filter((row) => cells.has(nameOf(row)));
    return Object.fromEntries(
      listed.map((row) => [nameOf(row), stepTo(row, mebibytesIn(cells.get(nameOf(row))?.['New request']))]),
    );
  },
} satisfies Record<string, Reader>;

/** Expects the running workloads whose pods pass the test to keep their request. */
export function keptIf(test: (pod: SmallPod, nowMs: number) => boolean): Reader {
  return (views) => {
    const pods = runningPods(views).filter((pod) => test(pod, views.nowMs));
    const rows = views.review.workloads.filter((row) =>
      pods.some((pod) => nameOf(row).startsWith(workloadOf(pod))),
    );
    return Object.fromEntries(rows.map((row) => [nameOf(row), 'keep']));
  };
}
