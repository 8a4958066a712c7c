// Draws every dashboard with Grafana's published components in headless Chromium, one picture each.
// It fails if a title, value or table is cut off, unless --width is less than the default.
// Usage: npm run render:dashboards -- [--width=390] [--theme=light] [--open] [--new] [--cluster=healthy] [--url=URL] [output folder] [node or namespace/workload...]
// By default, it starts the demo with the week that Compose gives it. --url draws a Prometheus that is already running.
// --open opens all rows. --new shows them an hour after the first install, with compact metrics.
// --cluster=ordinary draws the ordinary cluster, and --names=aks, eks or data-center gives its nodes other names than those of GKE.
// --cluster=healthy or --cluster=few-requests draws a day of another cluster, without the dashboards of one node or workload.
// The components are large and therefore installed separately: npm ci --prefix test/dashboards/render
// Install Grafana's font, Inter, or texts are narrower than in Grafana.
import { existsSync, mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { build, preview, runnerImport } from 'vite';
import { findCutOff } from '../test/dashboards/render/cut-off.js';
import { launchChromium, writeWebp } from './chromium.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const harness = join(root, 'test/dashboards/render');
const load = (file) => runnerImport(join(root, file), { configFile: false, logLevel: 'warn' });
const { firstScreenRows, screenPixels } = (await load('dashboards/source/layout.ts')).module;
const { values: screen, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    width: { type: 'string', default: String(screenPixels) },
    url: { type: 'string' },
    cluster: { type: 'string', default: 'demo' },
    names: { type: 'string', default: 'gke' },
    theme: { type: 'string', default: 'dark' },
    open: { type: 'boolean' },
    new: { type: 'boolean' },
  },
});
const output = resolve(positionals[0] ?? join(root, 'docs/images/dashboards'));
if (!existsSync(join(harness, 'node_modules'))) {
  console.error('Grafana’s components are not installed: npm ci --prefix test/dashboards/render');
  process.exit(1);
}

const { module } = await load('test/dashboards/store.ts');
const { diskNode } = (await load('demo/cluster/disk-incident.ts')).module;
const { durationMs } = (await load('bench/system/duration.ts')).module;
const { buildShownCluster } = (await load('demo/shown-cluster.ts')).module;
const { healthyCluster, halfUnrequestedCluster } = (await load('test/dashboards/clusters.ts')).module;
const { buildOrdinaryCluster } = (await load('test/ordinary/cluster.ts')).module;
const { ordinarySeries } = (await load('test/ordinary/series.ts')).module;
const clusters = {
  ordinary: (nowMs) => buildOrdinaryCluster({ nowMs, style: screen.names }),
  demo: (nowMs) => buildShownCluster({ nowMs }),
  healthy: healthyCluster,
  'few-requests': halfUnrequestedCluster,
};
if (!Object.hasOwn(clusters, screen.cluster)) {
  console.error(`--cluster must be one of: ${Object.keys(clusters).join(', ')}`);
  process.exit(1);
}
const isDemo = screen.cluster === 'demo';
const isOrdinary = screen.cluster === 'ordinary';

async function openStore() {
  if (screen.url) return { prometheus: { url: screen.url }, endSeconds: Math.floor(Date.now() / 1000) };
  if (isDemo && !screen.new) return (await load('test/dashboards/running-demo.ts')).module.startRunningDemo();
  const started = await module.startStore({
    clusterAt: clusters[screen.cluster],
    ...(isOrdinary ? { scrape: ordinarySeries } : { settings: { 'team-label': 'team' } }),
    isCompact: true,
    windowMs: durationMs(isDemo || isOrdinary ? '7d' : '25h'),
    installedMs: durationMs(screen.new ? '1h' : '6h'),
  });
  await module.recordRatioAlerts(started);
  return started;
}

const store = await openStore();
const boards = module.readBoards();

function cropped(board, isKept) {
  return { ...board, panels: board.panels.filter(isKept) };
}

const subjects = {
  'workload.json': isOrdinary
    ? { namespace: 'payments-production', workload: 'invoice-pdf-renderer' }
    : { namespace: 'media', workload: 'transcoder' },
  'node.json': { node: isOrdinary ? clusters.ordinary(0).nodes[0].name : diskNode },
};
const firstScreen = cropped(boards.get('workloads.json'), ({ gridPos }) => gridPos.y < firstScreenRows);
const pictures = [
  {
    name: 'pod-table',
    board: firstScreen,
    scale: 1.25,
  },
  ...(isOrdinary
    ? [{ name: 'pods-without-request', board: firstScreen, choice: { qos: 'BestEffort' } }]
    : []),
  ...[...boards]
    .filter(([file]) => isDemo || isOrdinary || !(file in subjects))
    .map(([file, board]) => ({
      name: file.replace('.json', ''),
      // The metrics of the process have no past.
      board: cropped(board, ({ targets = [] }) => !targets.some(({ expr }) => /process_|nodejs_/.test(expr))),
      choice: subjects[file],
    })),
  ...positionals.slice(1).map((subject) => {
    const [namespace, workload] = subject.split('/');
    return workload === undefined
      ? { name: `node-${subject}`, board: boards.get('node.json'), choice: { node: subject } }
      : { name: `workload-${workload}`, board: boards.get('workload.json'), choice: { namespace, workload } };
  }),
];

/** Steps to which Grafana rounds, in seconds. The demo has a sample every four minutes, so none is shorter. */
const steps = [300, 600, 900, 1200, 1800, 3600];

function rangeOf(board, { timeFrom, maxDataPoints = Number(screen.width) }) {
  const rangeSeconds = durationMs(timeFrom ?? board.time.from.replace('now-', '')) / 1000;
  return {
    rangeSeconds,
    stepSeconds: steps.findLast((step) => step <= rangeSeconds / maxDataPoints) ?? steps[0],
  };
}

/** All that the page needs to draw a dashboard. */
async function contentOf(board, choice) {
  const chosen = await module.withHidden(
    store,
    board,
    { ...module.choicesFor(board), ...choice },
    rangeOf(board, {}),
  );
  const collapsed = new Set(screen.open ? [] : board.panels.flatMap(({ panels = [] }) => panels));
  const panels = [];
  for (const panel of board.panels.filter((one) => !collapsed.has(one))) {
    const range = rangeOf(board, panel);
    for (const copy of await module.copiesOf(store, board, panel, chosen)) {
      const answers = panel.type === 'row' ? [] : await module.answersOf(store, panel, copy.chosen, range);
      panels.push({ panel: copy.panel, answers, range: { ...range, endSeconds: store.endSeconds } });
    }
  }
  const marks = await module.answersOf(
    store,
    { targets: board.annotations.list ?? [] },
    chosen,
    rangeOf(board, {}),
  );
  return { board, chosen, panels, marks };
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
  for (const { name, board, choice, width = Number(screen.width), scale = 1 } of pictures) {
    const page = await browser.newPage({ viewport: { width, height: 5000 }, deviceScaleFactor: scale });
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
    current = await contentOf(board, choice);
    await page.goto(`${server.resolvedUrls.local[0]}?theme=${screen.theme}`);
    await page.waitForSelector('[data-panel]');
    await page.waitForFunction(() => document.querySelector('[data-done="false"]') === null);
    // Tables render only visible rows, after a short delay.
    await page.waitForTimeout(1000);
    await writeWebp(browser, await page.locator('#root').screenshot(), join(output, `${name}.webp`));
    for (const fault of width < screenPixels ? [] : await page.evaluate(findCutOff)) {
      console.error(`${name}: ${fault}`);
      process.exitCode = 1;
    }
    await page.close();
  }
} finally {
  await browser.close();
  await server.close();
  await store.prometheus.stop?.();
}
