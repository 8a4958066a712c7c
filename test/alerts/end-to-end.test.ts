import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type AlertmanagerServer, startAlertmanager } from '../../demo/alertmanager-server.ts';
import { minuteMs } from '../../demo/cluster/units.ts';
import { findTool } from '../../demo/tools.ts';
import { compareText } from '../../src/foundation/text.ts';
import { type Store, startStore } from '../dashboards/store.ts';
import { withoutWaiting } from '../support/eager-rules.ts';

interface ReceivedAlert {
  readonly endsAt: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

/** Everything the demo cluster was made to raise, one alert per cause. */
const expected: readonly string[] = [
  'EvictrankContainerNearingLimit',
  'EvictrankInputsIncomplete',
  'EvictrankNodeNearEviction ip-10-0-2-44',
  'EvictrankNodeUnderDiskPressure ip-10-0-2-101',
  'EvictrankNodeUnderMemoryPressure ip-10-0-1-61',
  'EvictrankNodesNotRanked',
  'EvictrankWorkloadFarBelowRequest report-builder',
  'EvictrankWorkloadFarBelowRequest warehouse',
  'EvictrankWorkloadOomKilled transcoder',
  'EvictrankWorkloadOverRequest checkout',
  'EvictrankWorkloadOverRequest fraud-scorer',
  'EvictrankWorkloadOverRequest indexer',
  'EvictrankWorkloadOverRequest ingress',
  'EvictrankWorkloadOverRequest reindex',
];

/** Its leak ends about 40 MiB before the threshold. Without the waiting time, noise of other pods can raise it. */
const borderline = 'EvictrankNodeNearEviction ip-10-0-3-52';

/** The committed rules over the demo cluster, without waiting times, and what an Alertmanager receives. */
describe('an Alertmanager behind the demo cluster', () => {
  const folder = mkdtempSync(join(tmpdir(), 'evictrank-rules-'));
  let alertmanager: AlertmanagerServer;
  let store: Store;
  let alerts: readonly ReceivedAlert[] = [];

  const summaryOf = ({ labels }: ReceivedAlert): string =>
    [labels.alertname, labels.node ?? labels.workload].filter((part) => part !== undefined).join(' ');

  beforeAll(async () => {
    alertmanager = await startAlertmanager(findTool('alertmanager') ?? 'prometheus-alertmanager');
    store = await startStore({
      // Includes the samples of the next minutes. With more, the test would wait for the demo's last OOM kill.
      nowMs: Date.now() + 6 * minuteMs,
      ruleFiles: [withoutWaiting('alerts/evictrank.rules.yaml', folder)],
      alertmanagers: [alertmanager.address],
      intervalSeconds: 2,
      flags: ['--rules.alert.resend-delay=2s'],
    });
  });
  afterAll(async () => {
    for (const server of [store?.prometheus, alertmanager]) await server?.stop();
    rmSync(folder, { recursive: true });
  });

  const receive = async (): Promise<readonly string[]> => {
    const response = await fetch(`${alertmanager.url}/api/v2/alerts`);
    const received = (await response.json()) as readonly ReceivedAlert[];
    alerts = received.filter(({ endsAt }) => Date.parse(endsAt) > Date.now());
    const summaries = alerts.map(summaryOf).sort(compareText);
    return summaries.filter((summary) => summary !== borderline);
  };

  it('receives one alert per cause', async () => {
    await expect.poll(receive).toEqual(expected);
  });

  it('receives the next pods, and links', async () => {
    const pressure = async () => {
      await receive();
      return alerts.find(({ labels }) => labels.alertname === 'EvictrankNodeUnderMemoryPressure')
        ?.annotations;
    };
    // The first texts may be older than the last samples.
    await expect.poll(pressure).toMatchObject({
      description: expect.stringMatching(/Next: 1\. \w+\/\S+, 2\. \w+\/\S+, 3\. \w+\/\S+\./),
      dashboard_url: expect.stringMatching(/#\/nodes\/ip-10-0-1-61$/),
    });
  });

  it('gets no annotation whose template failed', () => {
    for (const { annotations } of alerts) {
      expect(JSON.stringify(annotations)).not.toMatch(/error|<no value>|%!/i);
    }
  });
});
