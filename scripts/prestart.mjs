// Lets `npm start` work in a fresh clone.
import { existsSync } from 'node:fs';

if (!existsSync(new URL('../dist/main.js', import.meta.url))) await import('./prepare.mjs');
