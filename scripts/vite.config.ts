import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { defineConfig, normalizePath, type Plugin } from 'vite';

const root = normalizePath(fileURLToPath(new URL('../src/show/web/', import.meta.url)));
const [index, fleet] = [`${root}index.html`, `${root}fleet.html`];

/** The first page of a fleet is index.html with another script. */
const fleetPage: Plugin = {
  name: 'fleet-page',
  resolveId: (id) => (id === fleet ? id : null),
  load: (id) => (id === fleet ? readFileSync(index, 'utf8').replace('./app.tsx', './fleet.tsx') : null),
};

/** The targets below change only syntax, so this method would fail in their oldest browsers. */
const olderBrowsers: Plugin = {
  name: 'older-browsers',
  renderChunk(code, { fileName }): void {
    if (code.includes('getOrInsert')) this.error(`${fileName} calls getOrInsertComputed: use get and set`);
  },
};

/** Builds the page into the folder given by build.mjs. Relative addresses also work behind a proxy with a path prefix. */
export default defineConfig({
  root,
  plugins: [fleetPage, olderBrowsers],
  base: './',
  logLevel: 'warn',
  build: {
    emptyOutDir: true,
    rolldownOptions: { input: [index, fleet] },
    target: ['chrome117', 'firefox119', 'safari17.4'],
    // Nothing inline: the Content-Security-Policy allows only files.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    sourcemap: false,
  },
  server: { proxy: { '/api': 'http://127.0.0.1:9896' } },
});
