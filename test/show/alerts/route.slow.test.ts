import { expect, it, onTestFinished } from 'vitest';
import { alertsOf, defaultRuleSettings } from '../../../src/show/alerts/rules.ts';
import { belowRequestAlert, overRequestAlert } from '../../../src/show/alerts/workload-alerts.ts';
import { startDocumentedRoute } from './documented-route.ts';

const severities = new Map(alertsOf(defaultRuleSettings).map(({ alert, severity }) => [alert, severity]));
const alert = (id: string, alertname: string, labels: object) => ({
  labels: { id, alertname, severity: severities.get(alertname), ...labels },
});

const alerts = [
  alert('memory', 'EvictrankNodeUnderMemoryPressure', { node: 'n1' }),
  alert('disk', 'EvictrankNodeUnderDiskPressure', { node: 'n2' }),
  alert('muted', 'EvictrankNodeNearEviction', { node: 'n1' }),
  alert('near', 'EvictrankNodeNearEviction', { node: 'n3' }),
  alert('api', overRequestAlert, { team: 'shop', namespace: 'shop', workload: 'api' }),
  alert('cart', overRequestAlert, { team: 'shop', namespace: 'cart', workload: 'cart', cluster: 'north' }),
  alert('idle', belowRequestAlert, { team: 'shop', namespace: 'shop', workload: 'idle' }),
  alert('etl', overRequestAlert, { team: 'data', namespace: 'shop', workload: 'etl' }),
  alert('orphan', overRequestAlert, { namespace: 'misc', workload: 'orphan' }),
  alert('raised', overRequestAlert, { team: 'shop', namespace: 'pay', severity: 'critical' }),
  alert('kill', 'EvictrankWorkloadOomKilled', { team: 'shop', namespace: 'shop', workload: 'api' }),
  alert('foreign', 'KubePodCrashLooping', { team: 'shop', namespace: 'shop', severity: 'warning' }),
];

const bySeverity = [
  { matchers: ['severity="critical"'], receiver: 'pager' },
  { matchers: ['severity="warning"'], receiver: 'chat' },
];

it.each([
  ["the stack's default", [], 'null', 'null'],
  ['routes by severity', bySeverity, 'pager', 'chat'],
])(
  'leaves critical alerts alone, and sends a team one message, with %s',
  async (_, routes, critical, other) => {
    const { url, messages, stop } = await startDocumentedRoute(routes, '1s');
    onTestFinished(stop);
    await fetch(`${url}/api/v2/alerts`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(alerts),
    });
    const sent = () =>
      messages.map(
        (message) => `${message.receiver}: ${message.alerts.map(({ labels }) => labels.id).sort()}`,
      );
    const countOf = (text: string) => sent().filter((line) => line === text).length;
    await expect.poll(() => countOf('shop: kill'), { timeout: 30_000 }).toBeGreaterThan(2);
    const digests = ['shop: api,cart,idle', 'data: etl', 'platform: orphan'];
    const untouched = [`${critical}: disk,memory`, `${critical}: raised`, `${other}: foreign`];
    expect(new Set(sent())).toEqual(new Set([...digests, ...untouched, 'platform: near', 'shop: kill']));
    expect(digests.map(countOf)).toEqual([1, 1, 1]);
  },
);
