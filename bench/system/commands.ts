import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { program } from '../../demo/service.ts';
import { endMs } from './cluster.ts';
import { cpuSecondsFor } from './prometheus-cpu.ts';

/** In the output, so that a command that found nothing is not counted as cheap. */
const proofs = {
  evictions: /pdf-export/,
  review: /catalog|gateway/,
  backtest: /[1-9]\d* of \d+ pods evicted[\s\S]*[1-9]\d* of \d+ workloads stayed/,
} as const;

/** In CPU seconds of Prometheus. */
export type CommandCosts = Readonly<Record<keyof typeof proofs, number>>;

/** Runs the built program, with its clock at the end of the history. */
export async function measureCommands(url: string, flags: readonly string[]): Promise<CommandCosts> {
  const clock = `--import=data:text/javascript,Date.now=()=>${endMs}`;
  const costOf = (name: keyof typeof proofs): Promise<number> =>
    cpuSecondsFor(url, async () => {
      const args = [clock, program, name, ...flags];
      const { stdout } = await promisify(execFile)(process.execPath, args, { env: {}, maxBuffer: 2 ** 26 });
      if (!proofs[name].test(stdout)) throw new Error(`${name} did not print ${proofs[name]}:\n${stdout}`);
    });
  return {
    evictions: await costOf('evictions'),
    review: await costOf('review'),
    backtest: await costOf('backtest'),
  };
}
