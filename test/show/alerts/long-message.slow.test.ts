import { expect, it, onTestFinished } from 'vitest';
import { belowRequestAlert, overRequestAlert } from '../../../src/show/alerts/workload-alerts.ts';
import { startDocumentedRoute } from './documented-route.ts';

it.each([
  [30, 10, 'Raise Raise Raise Raise Raise'],
  [2, 38, 'Raise Raise Lower Lower Lower'],
])(
  'a team with %i excesses and %i savings gets their number, five of them and a link',
  async (over, below, verbs) => {
    const { url, slackTexts, slackTitles, stop } = await startDocumentedRoute();
    onTestFinished(() => stop());
    const alerts = Array.from({ length: over + below }, (_, i) => ({
      labels: {
        alertname: i < over ? overRequestAlert : belowRequestAlert,
        severity: 'warning',
        team: 'shop',
        workload: `app-${i}`,
      },
      annotations: {
        description: `${i < over ? 'Raise' : 'Lower'} the request.`,
        dashboard_url: `http://127.0.0.1/${i}`,
      },
    }));
    const headers = { 'content-type': 'application/json' };
    await fetch(`${url}/api/v2/alerts`, { method: 'POST', headers, body: JSON.stringify(alerts) });
    await expect.poll(() => slackTitles.at(-1)).toBe('Alerts from evictrank: 40');
    expect(slackTexts.at(-1)?.split('\n\n')).toEqual([
      ...verbs.split(' ').map((verb) => expect.stringMatching(`^${verb} the request.\n<http.+\\|Graph>$`)),
      '<https://grafana.example.org/d/evictrank-workloads?var-team=shop|See all, sorted by ratio>',
    ]);
  },
);
