import { join } from 'node:path';
import { requireTool } from '../../../demo/tools.ts';
import type { Program } from './start-prometheus.ts';

export const VICTORIA_METRICS: Program = {
  binary: requireTool('victoriaMetrics'),
  arguments: ({ folder, config, port }) => [
    `-promscrape.config=${config}`,
    `-storageDataPath=${join(folder, 'data')}`,
    `-httpListenAddr=127.0.0.1:${port}`,
  ],
  readyPath: '/health',
};
