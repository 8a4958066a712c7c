import { afterAll, expect, test } from 'vitest';
import { startSession } from './session.ts';

const session = startSession();
afterAll(session.end);

const run = (text: string, ...flags: string[]) =>
  session.run('thresholds', session.file('input', text), ...flags);
const value = 'memory.available<260Mi,nodefs.available<13%';
const field = 'evictionHard: { memory.available: 260Mi, nodefs.available: 13% }';
const file = `kind: KubeletConfiguration\n${field}\n`;
const block = (text: string) => `|\n${text.replaceAll(/^/gm, '    ')}`;

test.each([
  ['a command line', `kubelet --v=2 --eviction-hard=${value} --max-pods=50`, 'flags'],
  [
    'a script',
    `# --eviction-hard=pid.available<1\nkubelet \\\n --eviction-hard '${value}' \\\n --v=2`,
    'flags',
  ],
  ['a unit file', `[Service]\nEnvironment="ARGS=--eviction-hard=${value}"\n`, 'flags'],
  [
    'a log',
    `I0302 10:00:01 flags.go:64] FLAG: --eviction-hard="${value}"\nI0302 10:00:01 flags.go:64] FLAG: --eviction-soft=""`,
    'flags',
  ],
  ['k3s arguments', `k3s server --kubelet-arg='eviction-hard=${value}'`, 'flags'],
  ['a k3s file', `kubelet-arg:\n- eviction-hard=${value}`, 'flags of kubelet-arg'],
  ['separate arguments', `args: [--eviction-hard, "${value}"]`, 'flags of args'],
  ['an RKE file', `extra_args:\n  eviction-hard: ${value}`, 'flags of extra_args'],
  ['a fragment', field, 'the top level'],
  ['a kOps file', `kubelet:\n  evictionHard: ${value}`, 'kubelet'],
  [
    'TOML',
    '[settings.kubernetes.eviction-hard]\n"memory.available" = "260Mi"\n"nodefs.available" = "13%"',
    'the top level',
  ],
  ['several documents', `kind: ClusterConfiguration\n---\n${file}`, 'KubeletConfiguration'],
  [
    'a ConfigMap',
    `kind: ConfigMap\nmetadata: { name: k }\ndata:\n  kubelet: ${block(file)}`,
    'ConfigMap k, data.kubelet',
  ],
  ['Karpenter', `kind: EC2NodeClass\nspec: { kubelet: { ${field} } }`, 'EC2NodeClass, spec.kubelet'],
  ['EKS', `kind: NodeConfig\nspec: { kubelet: { config: { ${field} } } }`, 'NodeConfig, spec.kubelet.config'],
  [
    'OpenShift',
    `kind: KubeletConfig\nspec: { kubeletConfig: { ${field} } }`,
    'KubeletConfig, spec.kubeletConfig',
  ],
  [
    'MIME user data',
    `userData: ${block(`MIME-Version: 1.0\n\n--//\nContent-Type: application/node.eks.aws\n\nconfig:\n  ${field}\n--//--`)}`,
    'userData.config',
  ],
  ['a here document', `#!/bin/sh\ncat <<EOF > config.yaml\n${file}EOF\nreboot`, 'KubeletConfiguration'],
  [
    'kubeadm flags that override a file',
    `kubeletExtraArgs:\n- { name: eviction-hard, value: "${value}" }\n---\n${file.replace('260', '1')}`,
    'KubeletConfiguration, overridden by flags of kubeletExtraArgs',
  ],
])('finds the thresholds in %s', async (_name, text, foundIn) => {
  const { stdout, stderr, status } = await run(text, '-o', 'json');
  expect(status, stderr).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({
    foundIn,
    others: [],
    thresholds: [
      { signal: 'memory.available', threshold: { quantity: '260Mi' } },
      { signal: 'nodefs.available', threshold: { fraction: Math.fround(0.13) } },
      { signal: 'allocatableMemory.available' },
    ],
  });
});

test('keeps node pools apart', async () => {
  const { stdout } = await run(`pools:\n- ${field}\n- ${field.replace('260', '500')}`);
  expect(stdout).toMatch(/^Found in pools\[0\]:.*260Mi.*Found in pools\[1\]:.*500Mi/s);
});

test.each([
  ['flags.go:64] FLAG: --eviction-hard=""', 'configz'],
  ['kind: Pod', 'has no KubeletConfiguration'],
  ['kubelet --eviction-hard=memory.available=1Gi', 'SIGNAL<VALUE'],
  ['evictionHard:\n\tmemory.available: 1Gi', 'line 2'],
])('shows no defaults for %j', async (text, error) => {
  expect(await run(text)).toEqual({ status: 1, stdout: '', stderr: expect.stringContaining(error) });
});

test('points to flags if a file disables the thresholds', async () => {
  const { stderr } = await run('kind: KubeletConfiguration\nevictionHard: { nodefs.available: 0% }');
  expect(stderr).toContain('--eviction-hard, take precedence');
});

test.each([
  ['4%', '400Mi', ['--capacity', 'memory.available=32Gi'], 'never acts'],
  ['4%', '400Mi', ['--capacity', 'memory.available=4Gi'], undefined],
  ['4%', '400Mi', [], 'add --capacity'],
  ['4%', '3%', [], 'never acts'],
  ['1Gi', '1024Mi', [], 'never acts'],
])('compares the hard threshold %s with the soft one %s, given %j', async (hard, soft, flags, warning) => {
  const { status, stderr } = await run(
    `--eviction-hard=memory.available<${hard} --eviction-soft=memory.available<${soft} --eviction-soft-grace-period=memory.available=45s`,
    ...flags,
  );
  expect([status, /never acts|add --capacity/.exec(stderr)?.[0]]).toEqual([0, warning]);
});
