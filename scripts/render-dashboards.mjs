// Draws the tables, tiles and bars of every dashboard with the published components of the newest Grafana, at a laptop's width.
// It fails if a title, value or table is cut off. `npm run test:grafana` checks far more, but needs a server.
// Usage: npm run render:dashboards -- [--cluster=ordinary] [--names=aks] FOLDER
// --cluster=ordinary has long names, and --names=aks, eks or data-center gives its nodes other names than those of GKE.
// The components are large and therefore installed separately: npm ci --prefix test/dashboards/render
// Install Grafana's font, Inter, or texts are narrower than in Grafana.
import { existsSync, mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { build, preview, runnerImport } from 'vite';
import { launchChromium, writeWebp } from './chromium.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const harness = join(root, 'test/dashboards/render');
const load = (file) => runnerImport(join(root, file), { configFile: false, logLevel: 'warn' });
const { screenPixels } = (await load('dashboards/source/layout.ts')).module;
const { values: screen, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    cluster: { type: 'string', default: 'demo' },
    names: { type: 'string', default: 'gke' },
  },
});
const output = resolve(positionals[0] ?? join(root, '.cache/dashboards'));
if (!existsSync(join(harness, 'node_modules'))) {
  console.error('Grafana’s components are not installed: npm ci --prefix test/dashboards/render');
  process.exit(1);
}

const { module } = await load('test/dashboards/store.ts');
const { findCutOff } = (await load('test/grafana/cut-off.ts')).module;
const { diskNode } = (await load('demo/cluster/disk-incident.ts')).module;
const { buildShownCluster } = (await load('demo/shown-cluster.ts')).module;
const { buildOrdinaryCluster } = (await load('test/ordinary/cluster.ts')).module;
const { ordinarySeries } = (await load('test/ordinary/series.ts')).module;
const isOrdinary = screen.cluster === 'ordinary';
const store = await module.startStore({
  installedMs: 0,
  ...(isOrdinary
    ? { clusterAt: (nowMs) => buildOrdinaryCluster({ nowMs, style: screen.names }), scrape: ordinarySeries }
    : { clusterAt: (nowMs) => buildShownCluster({ nowMs }), settings: { 'team-label': 'team' } }),
});

const subjects = {
  'workload.json': isOrdinary
    ? { namespace: 'payments-production', workload: 'invoice-pdf-renderer' }
    : { namespace: 'media', workload: 'transcoder' },
  'node.json': { node: isOrdinary ? store.cluster.nodes[0].name : diskNode },
};

/** All that the page needs to draw a dashboard. */
async function contentOf(board, choice) {
  const chosen = await module.withHidden(store, board, { ...module.choicesFor(board), ...choice });
  const panels = [];
  for (const panel of board.panels.filter(({ type }) => ['table', 'stat', 'bargauge'].includes(type)))
    panels.push({ panel, answers: await module.answersOf(store, panel, chosen) });
  return { title: board.title, panels };
}

let current;
const config = {
  root: harness,
  configFile: false,
  // Hides bundling warnings of the components, which can't be fixed here.
  logLevel: 'error',
  build: {
    outDir: join(root, 'node_modules/.cache/dashboard-pictures'),
    emptyOutDir: true,
    target: 'es2022',
    chunkSizeWarningLimit: 1e5,
  },
  preview: { host: '127.0.0.1', port: 0 },
  plugins: [
    {
      name: 'board',
      configurePreviewServer(server) {
        server.middlewares.use('/board.json', (_, response) => response.end(JSON.stringify(current)));
      },
    },
  ],
};

await build(config);
const server = await preview(config);
const browser = await launchChromium();
try {
  mkdirSync(output, { recursive: true });
  for (const [file, board] of module.readBoards()) {
    const name = file.replace('.json', '');
    const page = await browser.newPage({ viewport: { width: screenPixels, height: 5000 } });
    // Grafana's components take a while to load on a busy machine.
    page.setDefaultTimeout(300_000);
    page.on(
      'console',
      (message) => message.type() === 'error' && console.error(`console: ${message.text()}`),
    );
    page.on('pageerror', (error) => console.error(`page: ${error.message}`));
    await page.route('**/public/build/img/**', (route) =>
      route.fulfill({
        path: join(
          harness,
          'node_modules/@grafana/ui/dist/public',
          route.request().url().split('/build/')[1],
        ),
      }),
    );
    current = await contentOf(board, subjects[file]);
    await page.goto(server.resolvedUrls.local[0]);
    await page.waitForSelector('[data-panel]');
    await page.waitForFunction(() => document.querySelector('[data-done="false"]') === null);
    // Tables render only visible rows, after a short delay.
    await page.waitForTimeout(1000);
    await writeWebp(browser, await page.locator('#root').screenshot(), join(output, `${name}.webp`));
    for (const fault of await page.evaluate(findCutOff, '[data-panel]')) {
      console.error(`${name}: ${fault}`);
      process.exitCode = 1;
    }
    await page.close();
  }
} finally {
  await browser.close();
  await server.close();
  await store.prometheus.stop();
}
