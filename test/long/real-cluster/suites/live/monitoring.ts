/** The chain from the exporters to a receiver of notifications. */
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import {
  evictrankUrl,
  type NodeAddress,
  priorityFlag,
  prometheusUrl,
  startMonitoring,
} from '../../observers.ts';
import { answers, start, until } from '../../processes.ts';
import type { Notification } from './recording.ts';

const alertmanager = '127.0.0.1:9093';
const receiverPort = 9999;

/** What kube-prometheus-stack drops of the series about memory. */
const cadvisorRelabeling = [
  {
    action: 'drop',
    source_labels: ['__name__'],
    regex: 'container_spec.*|container_memory_(mapped_file|swap)',
  },
  { action: 'drop', source_labels: ['id', 'pod'], regex: '.+;' },
];

/**
 * @param product a folder with `dist` and `alerts`.
 * @returns the notifications, which grow during the run.
 */
export async function startChain(
  root: string,
  product: string,
  nodes: readonly NodeAddress[],
): Promise<readonly Notification[]> {
  const notifications = startReceiver();
  startAlertmanager(root);
  await startMonitoring(root, {
    ...{ kubeconfig: join(root, 'kubeconfig'), nodes, alertmanager, cadvisorRelabeling, intervalMs: 30_000 },
    ruleFiles: ['evictrank', 'recording'].map((name) => join(product, `alerts/${name}.rules.yaml`)),
    moreJobs: [
      {
        job_name: 'evictrank',
        honor_labels: true,
        static_configs: [{ targets: [new URL(evictrankUrl).host] }],
      },
    ],
  });
  start(join(product, 'evictrank.log'), process.execPath, [
    ...[join(product, 'dist/main.js'), 'serve', `--prometheus.url=${prometheusUrl}`, priorityFlag],
  ]);
  await until('Alertmanager', 120, () => answers(`http://${alertmanager}/-/ready`));
  await until('evictrank', 300, () => answers(`${evictrankUrl}/-/healthy`));
  return notifications;
}

function startReceiver(): readonly Notification[] {
  const notifications: Notification[] = [];
  createServer(async (request, response) => {
    const { alerts } = (await json(request)) as { alerts: Omit<Notification, 'atMs'>[] };
    for (const { status, labels, annotations } of alerts)
      notifications.push({ atMs: Date.now(), status, labels, annotations });
    response.end();
  }).listen(receiverPort, '127.0.0.1');
  return notifications;
}

/** It waits as long as by default, but repeats each minute, so that later texts of an alert are judged, too. */
function startAlertmanager(root: string): void {
  const config = join(root, 'alertmanager.json');
  writeFileSync(
    config,
    JSON.stringify({
      route: {
        receiver: 'judge',
        group_by: ['...'],
        group_wait: '30s',
        group_interval: '30s',
        repeat_interval: '1m',
      },
      receivers: [{ name: 'judge', webhook_configs: [{ url: `http://127.0.0.1:${receiverPort}/` }] }],
    }),
  );
  start(join(root, 'alertmanager.log'), process.env.ALERTMANAGER_BIN ?? 'alertmanager', [
    ...[`--config.file=${config}`, `--storage.path=${join(root, 'alertmanager')}`],
    ...[`--web.listen-address=${alertmanager}`, '--cluster.listen-address='],
  ]);
}
