import { execFile } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type AnsweredNode, type PredictedPod, predictionIn } from './prediction.ts';

/** `kubectl evictrank` as users install it, without Prometheus. */
export interface Plugin {
  /** Runs kubectl, and returns standard output and standard error. */
  run(...words: readonly string[]): Promise<string>;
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
  return {
    run: (...words) =>
      new Promise((resolve) => {
        // In a session of its own, so that it does not share its CPU time with the control plane.
        execFile('setsid', ['--wait', 'kubectl', ...words], { env }, (_error, stdout, stderr) =>
          resolve(stdout + stderr),
        );
      }),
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
