/** These readers find the table of unused memory in each view. An answer is a row's amount and its number of workloads. */
import { readableBytes } from '../../../src/base/foundation/byte-text.ts';
import { savingReasonIds, savingReasons } from '../../../src/plan/review/saving-table.ts';
import { grafana } from '../../dashboards/shown.ts';
import type { Answers, Reader } from './question.ts';

const shown = (amount: string, workloads: number | string): string =>
  `${amount.replace(/ (\wi)B/, '$1')} in ${workloads}`;

function ofRows(rows: readonly { reason: string; bytes: number; workloads: number }[] = []): Answers {
  const answers = savingReasonIds.map((id) => {
    const row = rows.find(({ reason }) => reason === id);
    return [id, row ? shown(readableBytes(row.bytes), row.workloads) : 'no row'];
  });
  return Object.fromEntries(answers);
}

function ofText(text: string): Answers {
  if (!text.includes('saving of up to')) return {};
  const answers = savingReasonIds.map((id) => {
    const row = new RegExp(`([\\d.]+ ?\\wiB?)[ |]+(\\d+) workloads?[ |]+${savingReasons[id].words}`).exec(
      text,
    );
    return [id, row ? shown(row[1] ?? '', row[2] ?? '') : 'no row'];
  });
  return Object.fromEntries(answers);
}

/** Grafana rounds to other digits, so its text stands for the amount that it would write like that. */
function ofGrafana(text = '', bytes = 0): string {
  return text === grafana.formattedValueToString(grafana.getValueFormat('bytes')(bytes))
    ? readableBytes(bytes)
    : text;
}

export const savingsIn = {
  reviewJson: ({ review }) => ofRows(review.savings),
  screen: async ({ screen }) => ofText(await screen('review')),
  report: async ({ screen }) => ofText(await screen('review --output=markdown')),
  api: ({ api }) => ofRows(api.plan?.savings),
  metrics: ({ gauges }) =>
    ofRows(
      [...Map.groupBy(gauges('workload_saving_bytes'), ({ labels }) => labels.reason ?? '')].map(
        ([reason, all]) => ({
          reason,
          workloads: all.length,
          bytes: all.reduce((sum, { value }) => sum + value, 0),
        }),
      ),
    ),
  grafana: async ({ table, review }) => {
    const rows = await table({ file: 'capacity.json', title: 'Where requests can be lowered, all pools' });
    const answers = savingReasonIds.map((id) => {
      const row = rows.find(({ State }) => State === savingReasons[id].words);
      const bytes = review.savings.find(({ reason }) => reason === id)?.bytes;
      return [id, row ? shown(ofGrafana(row.Memory, bytes), row.Workloads ?? '') : 'no row'];
    });
    return Object.fromEntries(answers);
  },
} satisfies Record<string, Reader>;
