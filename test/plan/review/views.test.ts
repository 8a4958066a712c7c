import { describe, expect, test } from 'vitest';
import { excessOfHours } from '../../../src/explain/sizing/time-over.ts';
import { plannedFindings } from '../../../src/plan/review/planned-findings.ts';
import { reviewDocument } from '../../../src/show/cli/review/document.ts';
import { reviewMarkdown, reviewText } from '../../../src/show/cli/review/text.ts';
import { layoutOf } from '../../../src/show/cli/terminal/terminal.ts';
import { changeGroups, reasonText } from '../../../src/show/report/change-list.ts';
import { reviewHtml } from '../../../src/show/report/html.tsx';
import type { Report } from '../../../src/show/report/report.ts';
import { killed, leaking, type SampleWorkload, samplePlan } from './sample-plan.ts';
import { mi } from './sample-review.ts';

function screenOf(report: Report, columns = 100, isVerbose = false): string {
  const layout = layoutOf({ isOutputTerminal: true, environment: { NO_COLOR: '1' }, columns });
  return reviewText(report, { command: 'COMMAND' }, { ...layout, isVerbose });
}

const reportOf = (workloads: Record<string, SampleWorkload>): Report => samplePlan(workloads).report;
const namesIn = (screen: string): string[] => screen.match(/(?<=^ {2}shop\/)\S+/gm) ?? [];

const crowded = reportOf({
  ...Object.fromEntries(
    [1, 2, 3, 4, 5, 6].flatMap((i) => [
      [`low${i}`, { request: 100, peak: 200 * i }],
      [`high${i}`, { request: 1000 * i, peak: 100 }],
    ]),
  ),
  killed,
  leaking,
  pinned: { request: 2048, peak: 100, limit: 2048 },
});

describe.each([80, 100, 120])('a terminal of %i columns', (columns) => {
  test('lists five raises, and sums up the reductions that the table of savings replaces', () => {
    const screen = screenOf(crowded, columns);
    expect(namesIn(screen).join(' ')).toBe('killed low6 low5 low4 low3 high6 high5 high4');
    expect(screen).toMatch(/shop\/low5 +100Mi +→ 1150Mi +1000% /);
    expect(screen.replaceAll('\n', ' ')).toContain(
      'Not shown: 2 raises, 4 reductions and shop/leaking, which keeps growing.  note     Lower requests cover the last 7 days, so a monthly peak may be missing. apply',
    );
  });

  test('keeps the request, the ratio and the new request with --verbose', () => {
    const screen = screenOf(crowded, columns, true);
    expect(screen).toMatch(/^ {2}shop\/low1 +100Mi +→ 230Mi +200% /m);
    expect(screen.match(/low1|high1|pinned|Not shown/g)).toEqual(['low1', 'pinned', 'high1']);
    expect(screen.split('\n').filter((line) => line.length > columns)).toEqual([]);
  });
});

describe('the list of changes', () => {
  test('sorts a reduction that needs a flag among the others, and keeps it out of their total', () => {
    const small = [1, 2, 3, 4, 5].flatMap((i) => [
      [`low${i}`, { request: 512, peak: 600 }],
      [`high${i}`, { request: 512 + i, peak: 200 }],
    ]);
    const jvm = { request: 16_384, limit: 16_384, peak: 1400 };
    const report = reportOf({ ...Object.fromEntries(small), jvm });
    const screen = screenOf(report);
    expect(screen).toMatch(
      /^Lower\n {2}shop\/jvm +16384Mi +→ 1610Mi +9% +frees 14\.4Gi with --keep-limits$/m,
    );
    expect(screen).toMatch(/^Change 10 of 11 workloads\. That frees 1\.4Gi and adds \d+Mi\.$/m);
    expect(screen).toMatch(/14\.4Gi +1 workload +the request equals the limit +Set review\.keep-limits/);
    expect(htmlText(report)).toMatch(/That frees .* 14\.4.GiB 1 workload the request equals the limit/);
    expect(htmlText(report)).toMatch(
      /Change first .*jvm pod request 16384Mi → 1610Mi .*--keep-limits.* Details:/,
    );
  });

  test('puts a long reason below its row', () => {
    const workloads = {
      low: { request: 100, peak: 2000 },
      'search-recommendations': { request: 6900, peak: 5990 },
    };
    expect(screenOf(samplePlan(workloads, {}, 8500).report, 60)).toMatch(/shop\/low .*%\n {6}\S/);
  });

  test('has one row for the runs of a family', () => {
    const family = { cluster: undefined, namespace: 'shop', kind: 'Deployment', name: 'runner' };
    const run = { request: 100, peak: 400, facts: { family } };
    const report = reportOf({ runner: run, 'runner-f2v9j': run, 'runner-k5vkv': run });
    expect(namesIn(screenOf(report))).toEqual(['runner']);
    expect(screenOf(report, 100, true)).not.toMatch(/f2v9j|k5vkv/);
  });

  test('counts the kills of a family once, although each of its runs has them', () => {
    const family = { cluster: undefined, namespace: 'shop', kind: 'Deployment', name: 'runner' };
    const run = { request: 100, peak: 400, facts: { family, oomKills: 1 } };
    const report = reportOf({ runner: run, 'runner-f2v9j': run, 'runner-k5vkv': run });
    expect(screenOf(report, 100, true)).toContain('OOM kills: 1, in 1 workload.');
  });

  test('gives the reasons of held changes if it is short', () => {
    expect(screenOf(reportOf({ leaking }))).toMatch(
      /^Keeps growing\n {2}shop\/leaking .* stays .* it keeps growing by 100Mi/m,
    );
  });

  test('has the note about a held raise once, also after a rare peak', () => {
    const rarePeak = { peakHours: [0], coveringRequestBytes: mi(8192), hitLimit: false, isUnlimited: true };
    const report = reportOf({
      job: { request: 1024, peak: 7000, facts: { rarePeak, usualPeakBytes: mi(2000) } },
    });
    const [change] = changeGroups(report).flatMap(({ shown }) => shown);
    if (change === undefined) throw new Error('the sample has no change');
    const heldRaiseNote = 'needs 2304Mi, but its pool has no room';
    const entry = { ...change.entry, note: `${change.entry.note}; ${heldRaiseNote}`, heldRaiseNote };
    expect(reasonText({ ...change, entry }, report).split(heldRaiseNote)).toHaveLength(2);
  });

  test('puts a lasting excess before a larger one that was brief', () => {
    const brief = { request: 1024, peak: 1700, hourly: { excessTimeRatio: 0.002 } };
    const lasting = { request: 512, peak: 800, hourly: { excessTimeRatio: 0.3 } };
    expect(namesIn(screenOf(reportOf({ brief, lasting })))).toEqual(['lasting', 'brief']);
  });

  test('marks a reduction after a short history', () => {
    const api = { request: 4096, peak: 1200 };
    expect(screenOf(reportOf({ api }))).not.toContain('of data');
    expect(screenOf(reportOf({ api: { ...api, hourly: { spanHours: 26 } } }))).toContain('only 25 h of data');
  });

  test('says once that raises need the lower requests first', () => {
    const low = { request: 1000, peak: 1000 };
    const { report } = samplePlan({ a: low, b: low, high: { request: 5900, peak: 1000 } }, {}, 8000);
    expect(screenOf(report).match(/lower requests first.*/g), screenOf(report)).toEqual([
      'lower requests first, to make room for shop/a and shop/b.',
    ]);
  });

  test('has a row for a raise without room, and says what makes room', () => {
    const { report } = samplePlan(
      { low: { request: 100, peak: 2000 }, pinned: { request: 6900, peak: 5990 } },
      {},
      8500,
    );
    expect(screenOf(report).replaceAll(/\s+/g, ' ')).toMatch(
      /shop\/low 100Mi stays .* no room .* add a node/,
    );
  });

  test('does not offer 0 findings', () => {
    expect(screenOf(reportOf({ api: { request: 115, peak: 100 } }))).toContain(
      'Add --verbose for all details.',
    );
  });

  test('counts all workloads whose limits a flag raises, below the command', () => {
    const tight = { request: 500, peak: 1000, limit: 1140 };
    const screen = screenOf(reportOf({ killed, tight }));
    expect(screen).toMatch(/^Change 2 of 2 workloads\. That adds 768Mi\.$/m);
    expect(screen).toMatch(
      /COMMAND\n +Add --raise-limits for 2 workloads that need a higher limit\. That adds another 164Mi\.\s+Without\s+the\s+flag,\s+the\s+limit\s+stays,\s+so\s+the\s+patch\s+stops\s+no\s+OOM\s+kills\.\n/,
    );
    expect(screenOf(reportOf({ tight }))).not.toContain('--raise-limits');
  });

  test('has a command if every change needs a flag', () => {
    expect(screenOf(reportOf({ killed: { ...killed, request: 512 } }))).toMatch(
      /COMMAND\n +Add --raise-limits for 1 workload that needs a higher limit\./,
    );
  });

  test('gives no all-clear above the row of a killed job between its runs', () => {
    const api = { request: 115, peak: 100 };
    expect(screenOf(reportOf({ api }))).toContain('No change to make in 1 workload.');
    const report = reportOf({ api, cleanup: killed });
    const workloads = report.workloads.map((review) =>
      review.workload.name === 'cleanup' ? { ...review, replicas: 0, pods: [] } : review,
    );
    expect(screenOf({ ...report, workloads, all: workloads, matching: workloads })).toMatch(
      /^Change 1 of 2 workloads\..*shop\/cleanup/ms,
    );
  });
});

const htmlText = (report: Report): string =>
  reviewHtml(report, 0)
    .replaceAll(/^.*<body>|<[^>]+>/gs, ' ')
    .replaceAll(/\s+/g, ' ');
const reports = { Markdown: (report: Report) => reviewMarkdown(report, 0), HTML: htmlText };
const views = { ...reports, 'the terminal': (report: Report) => screenOf(report, 100, true) };

describe.each(Object.entries(views))('%s', (_name, write) => {
  test('shows the amount that ends OOM kills, with its flag', () => {
    const report = reportOf({ killed });
    const mebibytes = Number(reviewDocument(report, 0).workloads[0]?.killFixRequestBytes) / mi(1);
    const text = write(report);
    expect(text).toMatch(new RegExp(`request\\s+${mebibytes}Mi; .*--raise-limits`));
    expect(text).toMatch(
      new RegExp(`adds\\s+128 ?Mi.*--raise-limits .* adds\\s+another\\s+${mebibytes - 512} ?Mi`, 's'),
    );
    expect(text).not.toMatch(/→ 512Mi|\+128/);
  });

  test('advises no request for a leak that the plan leaves alone', () => {
    const text = write(reportOf({ leaking }));
    expect(text).toMatch(/keep 1024Mi|1024Mi +stays/);
    expect(text).not.toContain('2048Mi');
  });

  test('has one figure for the time over a request', () => {
    const hourly = { excessTimeRatio: 0.79, timeOverRequestRatio: 0.83 };
    const text = write(reportOf({ api: { request: 100, peak: 200, hourly } }));
    expect(text).toContain('79% of the time');
    expect(text).not.toContain('83%');
  });

  test('says that an excess is page cache', () => {
    const excess = { ...excessOfHours([mi(100), mi(100)]), isMostlyCache: true } as const;
    expect(write(reportOf({ api: { request: 100, peak: 200, facts: { excess } } }))).toMatch(/page\s+cache/);
  });

  test('sorts teams by what can be freed, while JSON keeps its order', () => {
    const report: Report = {
      ...reportOf({ large: { request: 9200, peak: 8000 }, wasteful: { request: 2000, peak: 100 } }),
      teamOf: ({ name }) => `team-${name}`,
    };
    expect(write(report).match(/team-\w+/g)).toEqual(['team-wasteful', 'team-large']);
    expect(reviewDocument(report, 0).groups.map(({ name }) => name)).toEqual(['team-large', 'team-wasteful']);
  });
});

test.each(Object.entries(reports))(
  '%s names each workload in the table, and only the first changes, risks and open decisions again',
  (_name, write) => {
    const text = write(crowded);
    const timesOf = (name: string) => text.match(new RegExp(`/${name}\\b`, 'g'))?.length;
    // The leak is in two risks, among the questions, above its two answers, and in the text to copy for each.
    expect(['low1', 'high1', 'pinned', 'high6', 'leaking'].map(timesOf)).toEqual([1, 1, 1, 2, 7]);
  },
);

test('no finding advises a raise that has no room', () => {
  const finding = { id: 'under_requested', title: '', numbers: '', remedy: 'request 3584Mi' };
  const entry = {
    status: 'unsafe',
    note: 'its pool is full',
    requestBytes: undefined,
    changeBytes: 0,
  } as const;
  expect(plannedFindings([finding], entry, mi(3584))[0]?.remedy).toBe('its pool is full');
});

test('a finding advises no amount if the plan has no change', () => {
  const finding = { id: 'over_requested', title: '', numbers: '', remedy: 'request 52Mi; frees 1.6 GiB' };
  expect(plannedFindings([finding], 'stays', mi(52))[0]?.remedy).toMatch(/^leave it as it is/);
  expect(plannedFindings([finding], undefined, mi(52))).toEqual([finding]);
});

test('spends no line on saying that a workload has no request', () => {
  const screen = screenOf(reportOf({ 'kube-prometheus-stack-grafana': { request: 0, peak: 400 } }), 80);
  expect(screen).toMatch(/grafana +none +→/);
  expect(screen).not.toContain('no request');
});

test("only counts the provider's add-ons, unless they are killed or can be evicted", () => {
  const low = { request: 100, peak: 400 };
  const report = reportOf({ quiet: low, evictable: low, killed });
  const workloads = report.workloads.map((review) => ({
    ...review,
    reach: { ...review.reach, setter: { kind: 'provider', place: 'its settings' } as const },
    pods: review.pods.map((ranked) =>
      ranked.pod.name === 'evictable' ? ranked : { ...ranked, pod: { ...ranked.pod, priority: 2e9 } },
    ),
  }));
  const screen = screenOf({ ...report, workloads, matching: workloads }, 100, true);
  expect(screen).toContain('1 add-on of the provider');
  expect(screen).not.toContain('quiet');
  for (const name of ['evictable', 'killed']) expect(screen).toContain(`/${name}`);
});
