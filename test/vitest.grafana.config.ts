import { defineConfig } from 'vitest/config';
import { commonSettings } from '../vitest.config.ts';
import { requireGrafana } from './grafana/server.ts';

requireGrafana();

/** `npm run test:grafana`: the dashboards in a real Grafana, in Chromium. */
export default defineConfig({
  test: {
    ...commonSettings,
    include: ['test/grafana/*.grafana.ts'],
    maxWorkers: 1,
    // The demo replays a week.
    hookTimeout: 1_200_000,
  },
});
