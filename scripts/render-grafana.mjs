// Takes the manual's pictures of the demo in the Grafana at GRAFANA_BIN. Usage: npm run render:docs

import { diskNode } from '../demo/cluster/disk-incident.ts';
import { findFreePort } from '../demo/loopback.ts';
import { startRunningDemo } from '../test/grafana/running-demo.ts';
import { startGrafana } from '../test/grafana/server.ts';
import { openTab } from '../test/grafana/tab.ts';
import { launchChromium, writeWebp } from './chromium.mjs';

/** File → the address after `/d/evictrank-`, and the height in pixels. */
const pictures = {
  'pod-table': ['workloads?', 975],
  workloads: ['workloads?', 1620],
  cluster: ['cluster?', 822],
  capacity: ['capacity?', 1125],
  workload: ['workload?var-namespace=media&var-workload=transcoder', 938],
  node: [`node?var-node=${diskNode}`, 976],
  'evictrank-itself': ['itself?', 780],
};

const port = await findFreePort();
const grafana = await startGrafana({ prometheus: `http://127.0.0.1:${port}` });
const demo = await startRunningDemo(port);
const browser = await launchChromium();
try {
  const tab = await openTab(browser, grafana.url);
  for (const [name, [path, height]] of Object.entries(pictures)) {
    await tab.open(`/d/evictrank-${path}&kiosk&theme=dark`);
    await tab.page.setViewportSize({ width: 1280, height });
    await tab.settle();
    await writeWebp(browser, await tab.page.screenshot(), `docs/images/dashboards/${name}.webp`);
  }
} finally {
  await browser.close();
  await Promise.all([demo.stop(), grafana.stop()]);
}
