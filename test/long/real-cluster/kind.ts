/**
 * The same scenarios on a cluster of kind, for .github/workflows/evictions.yaml: a current kubelet on cgroup v2.
 * Each node is a container whose /proc/meminfo shows the memory of a scenario's node.
 */
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { parse, stringify } from 'yaml';
import { chooseScenarios, judge } from './judge.ts';
import { kubernetesApi } from './kubernetes-api.ts';
import {
  type ClusterNode,
  followLog,
  makeNodeFolder,
  memorySetter,
  scenarioConfig,
  untilReady,
} from './node.ts';
import { type NodeAddress, startObservers } from './observers.ts';
import { obtainObservers } from './parts/parts.ts';
import { installPlugin } from './plugin.ts';
import { start } from './processes.ts';
import { nodeMib, type Scenario } from './scenarios.ts';

/** `node test/long/real-cluster/run.mjs kind.ts [SCENARIO...]` */
export async function run(names: string[]): Promise<void> {
  const root = mkdtempSync(join(tmpdir(), 'evictrank-kind-'));
  const chosen = chooseScenarios(names);
  const parts = await obtainObservers((line) => console.error(line));
  process.env.PATH = [...parts.folders, process.env.PATH].join(delimiter);

  const config = join(root, 'kind.json');
  writeFileSync(config, JSON.stringify(kindConfig(root, chosen, join(dirname(parts.image), 'hog'))));
  execFileSync('kind', ['create', 'cluster', '--config', config], { stdio: 'inherit' });
  execFileSync('kind', ['load', 'image-archive', parts.image], { stdio: 'inherit' });

  const kubeconfig = join(root, 'kubeconfig');
  execFileSync('kind', ['export', 'kubeconfig', '--kubeconfig', kubeconfig]);
  const { clusters, users } = parse(readFileSync(kubeconfig, 'utf8'));
  const pem = (base64: string): string => Buffer.from(base64, 'base64').toString();
  const { 'client-certificate-data': certificate, 'client-key-data': key } = users[0].user;
  const tls = {
    ca: pem(clusters[0].cluster['certificate-authority-data']),
    ...{ cert: pem(certificate), key: pem(key) },
  };
  const api = kubernetesApi({ server: clusters[0].cluster.server, tls });

  const nodes = chosen.map((_scenario, index): NodeAddress => {
    const node = index === 0 ? 'kind-worker' : `kind-worker${index + 1}`;
    const format = '{{.NetworkSettings.Networks.kind.IPAddress}}';
    return { node, ip: execFileSync('docker', ['inspect', '--format', format, node]).toString().trim() };
  });
  const kubeletTls = { cert: tls.cert, key: tls.key };
  await startObservers(root, { kubeconfig, nodes, kubeletTls });
  const startNode = async (scenario: Scenario): Promise<ClusterNode> => {
    const { node: name } = nodes[chosen.indexOf(scenario)] as NodeAddress;
    const folder = join(root, 'nodes', scenario.name);
    const inside = (...command: string[]): string =>
      execFileSync('docker', ['exec', name, ...command], { encoding: 'utf8' });
    const kubeletFile = '/var/lib/kubelet/config.yaml';
    // The log names evicted pods from this level.
    const logging = { verbosity: 3 };
    const kubelet = { ...parse(inside('cat', kubeletFile)), ...scenarioConfig(scenario, folder), logging };
    writeFileSync(join(folder, 'kubelet.yaml'), stringify(kubelet));
    inside('cp', join(folder, 'kubelet.yaml'), kubeletFile);
    inside('systemctl', 'restart', 'kubelet');
    start(join(folder, 'kubelet.log'), 'docker', ['exec', name, 'journalctl', '-fu', 'kubelet', '-n', '0']);
    // Uses memory outside pods, like the system services of a node.
    start(join(folder, 'daemon.log'), 'docker', [
      ...['exec', name, join(folder, 'hog')],
      ...['hold', join(folder, 'memory/daemon')],
    ]);
    await untilReady(name, api);
    return {
      ...{ name, folder, setMemory: memorySetter(folder) },
      evictionLog: followLog(join(folder, 'kubelet.log')),
      stop: () => void execFileSync('docker', ['stop', '--time', '1', name]),
    };
  };
  await judge({ api, plugin: installPlugin(root, kubeconfig), startNode }, chosen);
  execFileSync('kind', ['delete', 'cluster'], { stdio: 'inherit' });
}

/** Without kube-proxy and a CNI plugin, whose pods would be ranked with those of the scenarios. */
function kindConfig(root: string, chosen: readonly Scenario[], hog: string): object {
  const meminfo = join(root, 'meminfo');
  const total = `MemTotal: ${nodeMib * 1024} kB`;
  writeFileSync(meminfo, readFileSync('/proc/meminfo', 'utf8').replace(/^MemTotal:.*/m, total));
  return {
    kind: 'Cluster',
    apiVersion: 'kind.x-k8s.io/v1alpha4',
    networking: { disableDefaultCNI: true, kubeProxyMode: 'none' },
    nodes: [
      { role: 'control-plane' },
      ...chosen.map((scenario) => {
        const folder = makeNodeFolder(root, scenario);
        copyFileSync(hog, join(folder, 'hog'));
        const mounts = {
          [folder]: folder,
          [join(folder, 'network')]: '/etc/cni/net.d',
          [meminfo]: '/proc/meminfo',
        };
        return {
          role: 'worker',
          extraMounts: Object.entries(mounts).map(([hostPath, containerPath]) => ({
            hostPath,
            containerPath,
          })),
        };
      }),
    ],
  };
}
