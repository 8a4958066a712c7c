/** A real Alertmanager with the YAML of the manual, merged with the defaults of kube-prometheus-stack. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { parse } from 'yaml';
import { startAlertmanager } from '../../../demo/alertmanager-server.ts';
import { requireTool } from '../../../demo/tools.ts';

export interface Message {
  readonly receiver: string;
  readonly alerts: readonly { readonly status: string; readonly labels: Record<string, string> }[];
}

const pageYaml = ['docs/ratio-alerts.md', 'docs/reference/alerts.md']
  .flatMap((page) => [
    ...readFileSync(page, 'utf8').matchAll(/```yaml\n((?:route|receivers|inhibit_rules):[^`]+)```/g),
  ])
  .map(([, text]) => text)
  .join('');

const stackInhibitions = [
  ['severity = critical', 'severity =~ warning|info', 'namespace', 'alertname'],
  ['severity = warning', 'severity = info', 'namespace', 'alertname'],
  ['alertname = InfoInhibitor', 'severity = info', 'namespace'],
].map(([source, target, ...equal]) => ({ source_matchers: [source], target_matchers: [target], equal }));

/** Only the waits of the page are shortened, and Slack is a mock. Alerts that follow the root's `repeatInterval` repeat that often. */
export async function startDocumentedRoute(userRoutes: readonly object[] = [], repeatInterval = '12h') {
  const messages: Message[] = [];
  const slackTexts: string[] = [];
  const slackTitles: string[] = [];
  const webhook = createServer(async (request, response) => {
    const body = (await json(request)) as Message & { attachments?: { title: string; text: string }[] };
    slackTitles.push(...(body.attachments ?? []).map(({ title }) => title));
    if (body.attachments) slackTexts.push(...body.attachments.map(({ text }) => text));
    else messages.push(body);
    response.end('ok');
  }).listen(0, '127.0.0.1');
  await once(webhook, 'listening');
  const webhookUrl = `http://127.0.0.1:${(webhook.address() as AddressInfo).port}/`;
  const page = parse(pageYaml.replaceAll(/(group_wait|group_interval): \w+/g, '$1: 1s'));
  const { url, address, stop } = await startAlertmanager(requireTool('alertmanager'), {
    route: {
      receiver: 'null',
      group_by: ['namespace'],
      group_wait: '1s',
      group_interval: '1s',
      repeat_interval: repeatInterval,
      routes: [
        ...page.route.routes,
        { receiver: 'null', matchers: ['alertname = "Watchdog"'] },
        ...userRoutes,
      ],
    },
    receivers: [{ name: 'null' }, { name: 'pager' }, { name: 'chat' }, ...page.receivers].map(
      ({ name, slack_configs = [] }) => ({
        name,
        slack_configs: slack_configs.map((config: object) => ({ ...config, api_url: webhookUrl })),
        webhook_configs: [{ url: webhookUrl }],
      }),
    ),
    inhibit_rules: [...stackInhibitions, ...page.inhibit_rules],
  });
  return {
    url,
    address,
    messages,
    slackTexts,
    slackTitles,
    stop: () => stop().finally(() => webhook.close()),
  };
}
