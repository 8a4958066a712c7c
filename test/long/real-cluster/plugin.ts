import { execFile } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type AnsweredNode, type PredictedPod, predictionIn } from './prediction.ts';

/** `kubectl evictrank` as users install it, without Prometheus. */
export interface Plugin {
  /** Runs kubectl, and returns standard output and standard error. */
  run(...words: readonly string[]): Promise<string>;
  /** The same on a wide terminal. The words must need no quotes. */
  runOnTerminal(...words: readonly string[]): Promise<string>;
}

export function installPlugin(root: string, kubeconfig: string): Plugin {
  const folder = join(root, 'plugin');
  mkdirSync(folder, { recursive: true });
  const program = fileURLToPath(new URL('../../../dist/main.js', import.meta.url));
  const scripts = {
    'kubectl-evictrank': `exec '${process.execPath}' '${program}' "$@"`,
    'kubectl_complete-evictrank': 'exec kubectl evictrank __complete "$@"',
  };
  for (const [name, line] of Object.entries(scripts)) {
    writeFileSync(join(folder, name), `#!/bin/sh\n${line}\n`, { mode: 0o755 });
  }
  const env = {
    HOME: root,
    PATH: [folder, process.env.PATH].join(delimiter),
    KUBECONFIG: kubeconfig,
  };
  const run = (command: readonly string[]): Promise<string> =>
    new Promise((resolve) => {
      // In a session of its own, so that it does not share its CPU time with the control plane.
      execFile('setsid', ['--wait', ...command], { env }, (_error, stdout, stderr) =>
        resolve(stdout + stderr),
      );
    });
  return {
    run: (...words) => run(['kubectl', ...words]),
    async runOnTerminal(...words) {
      // A dumb terminal gets neither colors nor progress.
      const line = `stty cols 200; TERM=dumb kubectl ${words.join(' ')}`;
      return (await run(['script', '--quiet', '--command', line, '/dev/null'])).replaceAll('\r', '');
    },
  };
}

/** Undefined if the plugin does not rank the node. */
export async function predictLive(
  plugin: Plugin,
  node: string,
): Promise<readonly PredictedPod[] | undefined> {
  const answer = await plugin.run('evictrank', 'node', node, '-o', 'json');
  // Warnings follow the JSON.
  const { nodes } = JSON.parse(/^\{(.*\}$|[\s\S]*?^\})/m.exec(answer)?.[0] ?? answer) as {
    nodes: AnsweredNode[];
  };
  return nodes[0] && predictionIn(nodes[0]);
}
