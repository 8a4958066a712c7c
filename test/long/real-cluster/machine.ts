import { networkInterfaces } from 'node:os';
import { loadSuite } from './suite.ts';

/** Runs one suite inside the namespaces of machine.sh. */
export async function run([root = '', image = '', name = '', ...args]: string[]): Promise<void> {
  if (Object.keys(networkInterfaces()).join() !== 'lo' || process.env.CLUSTER_CGROUP === undefined) {
    throw new Error('Suites run only in the namespaces of machine.sh. Use npm run test:cluster');
  }
  const suite = await loadSuite(name);
  await suite.run({ root, image, args });
  // Open connections and timers of a suite must not keep the cluster running.
  process.exit();
}
