import { existsSync } from 'node:fs';

/** Linux describes processes in /proc; macOS does not. */
export const hasProc = existsSync('/proc/self/status');
