/** Serves the ordinary cluster for two hours, and prints the flags that read it: node test/ordinary/serve.ts [STYLE] */
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { hourMs } from '../../demo/cluster/units.ts';
import { nameStyles } from './node-names.ts';
import { startOrdinaryStore } from './prometheus.ts';

const style = nameStyles.find((name) => name === (process.argv[2] ?? 'gke'));
if (style === undefined) throw new Error(`the style must be one of: ${nameStyles.join(', ')}`);

const aheadMs = 2 * hourMs;
const { prometheus, flags } = await startOrdinaryStore({ nowMs: Date.now(), aheadMs, style });
process.stdout.write(`${flags.join(' ')}\n`);
await Promise.race([once(process, 'SIGINT'), once(process, 'SIGTERM'), delay(aheadMs)]);
await prometheus.stop();
process.exit(0);
