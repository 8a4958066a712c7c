import { expect, test } from 'vitest';
import { explainPastedText } from '../../../src/explain/messages/findings.ts';

const summariesOf = (text: string) => explainPastedText(text).map(({ summary }) => summary);

test.each([
  [
    'a kill at the start',
    'LAST SEEN          TYPE      REASON    OBJECT                    MESSAGE\n12s (x4 over 70s)  Warning   Failed    Pod/ticker-6d5c9b-q2w8z   Error: failed to create containerd task: failed to create shim task: OCI runtime create failed: runc create failed: unable to start container process: container init was OOM-killed (memory limit too low?): unknown\n',
    /OOM kill: the container's memory limit is too low/,
  ],
  [
    'a group kill',
    'Mar 02 10:00:01 worker-a kernel: Tasks in /kubepods.slice/kubepods-burstable.slice/kubepods-burstable-pod11111111_2222_4333_8444_555555555555.slice/cri-containerd-7c1e55aa.scope are going to be killed due to memory.oom.group set\n',
    /a limit was reached or the node ran out of memory.*all others of its container/,
  ],
  [
    'a kill by Talos',
    'user: warning: [2026-03-02T10:00:01.100200300Z]: [talos] Sending SIGKILL to cgroup {"component": "controller-runtime", "controller": "runtime.OOMController", "cgroup": "/sys/fs/cgroup/kubepods/besteffort/pod11111111-2222-4333-8444-555555555555"}\n',
    /Talos killed the pod because the node/,
  ],
  [
    'a full heap of Java',
    'Exception in thread "main" java.lang.OutOfMemoryError: Java heap space\n\tat org.example.Loader.readAll(Loader.java:41)\n',
    /not an OOM kill: the program filled the heap/,
  ],
  [
    'a full heap of Node.js',
    'FATAL ERROR: Reached heap limit Allocation failed - JavaScript heap out of memory',
    /filled the heap/,
  ],
  [
    'the last line of a kill',
    '[5120.220011] Memory cgroup out of memory: Killed process 2210 (tilemaker) total-vm:912004kB, anon-rss:401220kB, file-rss:8120kB, shmem-rss:0kB, UID:1000 pgtables:980kB oom_score_adj:970\n',
    /a cgroup reached its memory limit.*the process tilemaker/,
  ],
  [
    'the event of a node',
    'System OOM encountered, victim process: java, pid: 4410',
    /the node ran out of memory.*the process java/,
  ],
])('explains %s once', (_, text, expected) => {
  expect(summariesOf(text)).toEqual([expect.stringMatching(expected)]);
});

const pod = '/kubepods/burstable/pod11111111-2222-4333-8444-555555555555';

test.each([
  [`${pod}/7c1e55aa`, 'a container reached its memory limit'],
  [pod, 'a pod reached its memory limit'],
  ['/kubepods', 'all pods together used up the memory that the node has for pods'],
])('finds the full cgroup %s at any width of the terminal', (cgroup, expected) => {
  const lines = [
    `Task in ${pod}/7c1e55aa killed as a result of limit of ${cgroup}`,
    'memory: usage 393216kB, limit 393216kB, failcnt 12',
    'Memory cgroup out of memory: Kill process 4410 (packer) score 1900 or sacrifice child',
  ];
  for (let width = 40; width < 220; width++) {
    const text = lines
      .flatMap((line) => `2026-03-02T10:00:01 ${line}`.match(new RegExp(`.{1,${width}}`, 'g')))
      .join('\n');
    expect(summariesOf(text)).toEqual([
      expect.stringContaining(`${expected} (384Mi), and the kernel killed the process packer.`),
    ]);
  }
});
