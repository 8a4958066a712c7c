// cspell:ignore nindent
import { afterAll, expect, test } from 'vitest';
import { startSession } from '../../show/cli/session.ts';

const session = startSession();
afterAll(session.end);

const run = (text: string, ...flags: string[]) =>
  session.run('thresholds', session.file('input', text), ...flags);
const value = 'memory.available<260Mi,nodefs.available<13%';
const field = 'evictionHard: { memory.available: 260Mi, nodefs.available: 13% }';
const file = `kind: KubeletConfiguration\n${field}\n`;
const block = (text: string) => `|\n${text.replaceAll(/^/gm, '    ')}`;
const startLog = (memory: string) =>
  `I0302 10:00:00.1 812 container_manager_linux.go:272] "Creating Container Manager object based on Node Config" nodeConfig={"HardEvictionThresholds":[{"Signal":"memory.available","Operator":"LessThan","Value":{"Quantity":"${memory}","Percentage":0},"GracePeriod":0},{"Signal":"nodefs.available","Operator":"LessThan","Value":{"Quantity":null,"Percentage":0.13},"GracePeriod":0}]}`;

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
    "the kubelet's log",
  ],
  ['a start log', startLog('260Mi'), "the kubelet's log"],
  ['a log of two starts', `${startLog('1Mi')}\n${startLog('260Mi')}`, "the kubelet's log"],
  ['a start log from the journal', JSON.stringify({ MESSAGE: startLog('260Mi') }), "the kubelet's log"],
  [
    'a start log before Kubernetes 1.28',
    'nodeConfig={HardEvictionThresholds:[{Signal:memory.available Operator:LessThan Value:{Quantity:260Mi Percentage:0} GracePeriod:0s MinReclaim:<nil>} {Signal:nodefs.available Operator:LessThan Value:{Quantity:<nil> Percentage:0.13} GracePeriod:0s MinReclaim:<nil>}]}',
    "the kubelet's log",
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
  [
    'k3d arguments',
    `k3d cluster create --k3s-arg '--kubelet-arg=eviction-hard=${value}@agent:*'`,
    'flags of agent:*',
  ],
  ['Gardener', 'kubelet:\n  evictionHard: { memoryAvailable: 260Mi, nodeFSAvailable: 13% }', 'kubelet'],
  [
    'Kubespray',
    `${field.replace('evictionHard', 'eviction_hard')}\neviction_hard_control_plane: {}`,
    'the top level',
  ],
  ['a variable', `#!/bin/sh\nexport KUBELET_EVICTION_HARD="${value}"`, 'the top level'],
  [
    'one key per signal',
    'eviction_hard_memory_available: 260Mi\neviction_hard_nodefs_available: 13%',
    'the top level',
  ],
  [
    'a Terraform map',
    'locals {\n  evictionHard = {\n    "memory.available" = "260Mi"\n    "nodefs.available" = "13%"\n  }\n}',
    'the top level',
  ],
  [
    'a Terraform block',
    'kubelet {\n  eviction_hard {\n    memory_available = "260Mi"\n    nodefs_available = "13%"\n  }\n}',
    'the top level',
  ],
  [
    'source code',
    "const a = f({\n  b: 1,\n  evictionHard: { 'memory.available': '260Mi', 'nodefs.available': '13%' },\n});",
    'the top level',
  ],
  [
    'repeated flags in a list',
    'args = [\n  "eviction-hard=memory.available<260Mi",\n  "eviction-hard=nodefs.available<13%",\n]',
    'flags',
  ],
])('finds the thresholds in %s', async (_name, text, foundIn) => {
  const { stdout, stderr, status } = await run(text, '-o', 'json');
  expect(status, stderr).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({
    foundIn,
    others: [],
    unreadLines: [],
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

const large = value.replace('260', '880');
test.each([
  [
    `pools = [\n  { args = ["eviction-hard=${value}"] },\n  { args = ["eviction-hard=${large}"] },\n]`,
    'line 3',
  ],
  [`kubelet \\\n --eviction-hard=${value}\nkubelet --eviction-hard=${large}`, 'line 3'],
  [`k3d --k3s-arg eviction-hard=${value}@server:0 --k3s-arg eviction-hard=${large}@agent:*`, 'agent:*'],
  [`eviction_hard: ${value}\neviction_hard_control_plane: ${large}`, 'control_plane'],
  [`${field}\npools:\n- ${field.replace('260', '880')}`, 'pools[0]'],
  [`pools:\n- ${field}\n- args: --eviction-hard=${large}`, 'pools[1]'],
])('shows both places of %j', async (text, place) => {
  const { stdout } = await run(text);
  expect(stdout.split(`${place}:\n`)).toEqual([
    expect.stringContaining('260Mi'),
    expect.stringContaining('880Mi'),
  ]);
});

test("joins k3d's arguments for the same nodes", async () => {
  const items = ['soft=memory.available<1Gi', 'soft-grace-period=memory.available=45s'].map(
    (flag) => `- arg: --kubelet-arg=eviction-${flag}\n  nodeFilters: ["agent:*"]`,
  );
  expect((await run(items.join('\n'))).stdout).toMatch(/memory.available +soft +1024Mi +45s/);
});

test.each([
  `kubelet "--eviction-hard=memory.available<\${spare},nodefs.available<9%"`,
  'kubelet --eviction-hard=$spare,nodefs.available<9%',
  'kubelet --eviction-hard=memory.available<<spare>,nodefs.available<9%',
  'kind: KubeletConfiguration\n{% if a %}\nevictionHard:\n  memory.available: {{ spare | default(1) }}Mi\n  nodefs.available: 9%\n{% endif %}',
  'evictionHard = {\n  "memory.available" = var.spare\n  "nodefs.available" = "9%"\n}',
])('calls the placeholder in %j one, and reads the rest', async (text) => {
  const { status, stdout, stderr } = await run(text);
  expect(status, stderr).toBe(0);
  expect(stdout).toMatch(
    /nodefs.available +hard +9%.*\nNot checked: evictionHard.*placeholder \((var\.)?spare\)/,
  );
  expect(stderr).not.toContain('omits: memory.available');
});

test('does not take a placeholder for no thresholds', async () => {
  const { stdout } = await run(
    'kind: KubeletConfiguration\nevictionHard:\n  {{- toYaml .Values.hard | nindent 2 }}',
  );
  expect(stdout).toMatch(/^Not checked: evictionHard: .*\(\.Values\.hard\)/);
});

test('leaves the grace period to an installer with its own names', async () => {
  const { status, stdout } = await run('evictionSoft: { memoryAvailable: 200Mi }');
  expect([status, stdout]).toEqual([0, expect.stringMatching(/evictionSoft.memory.available: .*200Mi/)]);
});

test('names the line of a value that it did not read', async () => {
  const { stderr } = await run(`${field}\n# memory.available: 1Gi\nlimits: { memory.available: 2Gi }`);
  expect(stderr).toContain('lacks a value in line 3.');
});

test.each([
  ['200Mi', '200Mi means 210 million'],
  ['"200000"', undefined],
  ['5%', undefined],
])('checks the unit of the inode threshold %s', async (amount, warning) => {
  const { stderr } = await run(`evictionHard: { nodefs.inodesFree: ${amount} }`);
  expect(/\w+ means \d+ \w+/.exec(stderr)?.[0]).toBe(warning);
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

test.each([
  'evictionHard: { memory.available: lots }',
  'evictionSoft: { memory.available: 1Gi }',
  'args: --eviction-hard=memory.available=1Gi',
  'evictionHard: memory.available=1Gi',
])('shows the valid pool next to one with %s', async (invalid) => {
  const text = `pools:\n- ${invalid}\n- ${field}`;
  expect(await run(text)).toEqual({
    status: 1,
    stdout: expect.stringMatching(/^Found in pools\[1\]:.*260Mi/s),
    stderr: expect.stringMatching(/not a valid KubeletConfiguration: .*pools\[0\]/),
  });
  expect(JSON.parse((await run(text, '-o', 'json')).stdout).invalid).toHaveLength(1);
});

const softList = 'args += ["--eviction-soft=memory.available<1Gi"]\n';
const periodList = 'args += ["--eviction-soft-grace-period=memory.available=45s"]\n';
test.each([
  [softList + periodList, /^Found in [^\n]+\n(?!.*Found in).*soft +1024Mi +45s/s],
  [softList + periodList + periodList.replace('45s', '2m'), /Not checked: evictionSoft.memory.available/],
])('accepts a grace period in another list of %j', async (text, answer) => {
  expect(await run(text)).toMatchObject({ status: 0, stdout: expect.stringMatching(answer) });
});

test.each(['evictionHard', 'evictionSoft'])(
  "assumes none of the kubelet's defaults for Gardener's %s",
  async (name) => {
    const { stdout, stderr } = await run(`kubelet:\n  ${name}: { memoryAvailable: 350Mi }`);
    expect(stdout).toMatch(/installer has its own defaults for .*nodefs.available/);
    expect(stdout + stderr).not.toMatch(/disables the default|10%/);
  },
);

test.each([
  ['Nix', '{\n  evictionHard."memory.available" = "260Mi";\n  evictionHard."nodefs.available" = "13%";\n}'],
  [
    'TOML',
    'settings.kubernetes."eviction-hard"."memory.available" = "260Mi"\nsettings.kubernetes."eviction-hard"."nodefs.available" = "13%"',
  ],
  [
    'Python',
    "c['evictionHard']['memory.available'] = '260Mi'\nc['evictionHard']['nodefs.available'] = '13%'",
  ],
  [
    'jq',
    `jq '.evictionHard."memory.available" = "260Mi" | .evictionHard["nodefs.available"] = "13%"' config.json`,
  ],
  [
    'helm',
    'helm install --set evictionHard.memory\\.available=260Mi --set evictionHard.nodefs\\.available=13%',
  ],
  ['YAML', 'evictionHard.memory.available: 260Mi\nevictionHard."nodefs.available": 13%'],
  ['a script with no-break spaces', `kubelet\u00a0--eviction-hard\u00a0'${value}'`],
  [
    'Terraform with no-break spaces',
    'eviction_hard = {\n "memory.available" = "260Mi"\n "nodefs.available" = "13%"\n}'.replaceAll(
      ' ',
      '\u00a0',
    ),
  ],
  ['prose around a code block', `We use this:\n~~~yaml\n${file}~~~\nIs it right?`],
])('reads both thresholds of one kubelet from %s', async (_name, text) => {
  const answerOf = async (input: string) => JSON.parse((await run(input, '-o', 'json')).stdout);
  const { thresholds } = await answerOf(field);
  expect(JSON.stringify(thresholds)).toMatch(/"260Mi".*"fraction":0\.1[23]/);
  expect(await answerOf(text)).toMatchObject({ thresholds, others: [], unreadLines: [] });
});

const described = (name: string, amount: string) =>
  `Name:  ${name}\nAnnotations:  a/b: c\nKind:  EC2NodeClass\nSpec:\n  Kubelet:\n    Eviction Hard:\n      memory.available:  ${amount}\n    Max Pods:  9\nEvents:  <none>\n`;

test.each([
  ['kubectl describe', `${described('a', '260Mi')}\n\n${described('b', '350Mi')}`, /260Mi.*350Mi/s],
  [
    'a described ConfigMap',
    'Name:  a\n\nData\n====\nkubelet:\n----\nevictionHard:\n  memory.available: 260Mi\n\nBinaryData\n====\n\nEvents:  <none>\n',
    /260Mi/,
  ],
  ['lines of JSON', '  "evictionHard": {\n  "memory.available": "260Mi"\n },', /260Mi/],
  ['lines of JSON with a comment', '"evictionHard": { // low\n  "memory.available": "260Mi"\n }', /260Mi/],
])('reads the thresholds in %s', async (_, text, amounts) => {
  expect((await run(text)).stdout).toMatch(amounts);
});
