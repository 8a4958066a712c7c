import { expect, test } from 'vitest';
import { gi } from '../../../demo/cluster/units.ts';
import { raise } from '../../../src/rank/ledger/hour-rows.ts';
import { createLedger, type Ledger, noteTemplate, type Template } from '../../../src/rank/ledger/ledger.ts';
import { indexWorkloads } from '../../../src/rank/ledger/workloads.ts';

const window = { first: 1000, last: 1024 };
const place = { cluster: undefined, namespace: 'jobs' };
const cronJob = { kind: 'CronJob', name: 'report' };

interface Run {
  readonly hour: number;
  readonly listedUntil?: number;
  readonly creator?: typeof cronJob;
  readonly container?: string;
  readonly requestBytes?: number;
}

function addRun(ledger: Ledger, run: Run): Template {
  const { hour, listedUntil = hour, creator = cronJob, container = 'app', requestBytes = gi(3) } = run;
  const containers = [{ name: container, kind: 'container' as const, requestBytes }];
  const template = noteTemplate(
    ledger,
    { ...place, creator, containers },
    { first: hour, last: listedUntil },
  );
  template.podPeaks ??= ledger.rows.take();
  raise(template.podPeaks, hour, gi(1));
  return template;
}

test('the last template of a job is that of its last run, although an older pod is still listed', () => {
  const ledger = createLedger(86_400_000);
  addRun(ledger, { hour: 1002 });
  addRun(ledger, { hour: 1008, listedUntil: window.last, requestBytes: gi(1) });
  const last = addRun(ledger, { hour: 1014 });
  const { current } = indexWorkloads(ledger, window).templatesOf({ ...place, ...cronJob }, []);
  expect(current.map(({ spec }) => spec)).toEqual([last.spec]);
});

test('a Job without a known owner joins the owner of its name only if it has the same containers', () => {
  const ledger = createLedger(86_400_000);
  const job = (name: string): typeof cronJob => ({ kind: 'Job', name });
  addRun(ledger, { hour: 1002, creator: job('report-x7k2p') });
  addRun(ledger, { hour: 1008, creator: job('report-b7n4d'), container: 'backfill', requestBytes: gi(8) });
  addRun(ledger, { hour: 1014 });
  const index = indexWorkloads(ledger, window);
  const { all } = index.templatesOf({ ...place, ...cronJob }, []);
  expect(all.map(({ spec }) => spec.creator.name)).toEqual(['report', 'report-x7k2p']);
  expect(index.owners().map(({ name }) => name)).toEqual(['report-b7n4d', 'report']);
});
