import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import { missingBuild } from '../../support/build.ts';
import { runProcess } from '../../support/process.ts';

/** The demo runs the built program, so it can be tested only if the build matches the sources. */
const needsBuild = missingBuild();

class Demo {
  output = '';
  readonly child: ChildProcess;

  constructor(...args: readonly string[]) {
    const demo = ['demo/main.ts', ...args];
    this.child = spawn(process.execPath, demo, { stdio: ['ignore', 'pipe', 'pipe'] });
    onTestFinished(async () => {
      this.child.kill();
      await this.exitCode();
    });
    for (const stream of [this.child.stdout, this.child.stderr]) {
      stream?.on('data', (chunk: Buffer) => {
        this.output += chunk.toString();
      });
    }
  }

  /** Waits for a text, and fails with all output if the demo ends without it. */
  async prints(text: string): Promise<void> {
    while (!this.output.includes(text)) {
      if (this.child.exitCode !== null) throw new Error(`the demo ended without "${text}":\n${this.output}`);
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }

  async exitCode(): Promise<number | null> {
    if (this.child.exitCode === null) await once(this.child, 'exit');
    return this.child.exitCode;
  }

  /** Whether the Prometheus that it filled still answers. */
  async hasPrometheus(): Promise<boolean> {
    const url = /^Writing .* to (http:\S+)$/m.exec(this.output)?.[1];
    return fetch(`${url}/-/ready`).then(
      ({ ok }) => ok,
      () => false,
    );
  }
}

describe.skipIf(needsBuild !== '')(`the demo${needsBuild}`, () => {
  test('ends on one screen with the table of the README, has no data gaps, and runs until Ctrl-C', async () => {
    const demo = new Demo();
    await demo.prints('Ctrl-C stops everything');
    const screen = demo.output.slice(demo.output.indexOf('If node'));
    expect(screen.match(/.{1,80}\n?|\n/g)?.length).toBeLessThan(24);
    expect(readFileSync('README.md', 'utf8')).toContain(screen.split('\n\n')[0]);
    const unwrapped = screen.replaceAll(/\n {14}/g, ' ');
    expect(unwrapped).toMatch(/^Alerts +[1-9]\d* ratio alerts would fire.*\.\nCapacity +Enough memory: /m);
    expect(screen).toMatch(/^Dangers +\d dangers\. The first: ip-10-0-/m);
    const addresses = screen.match(/http:\S+/g) ?? [];
    expect(addresses).toHaveLength(4);
    // A Prometheus from `go install` has no pages, so its readiness is checked instead.
    const store = /EVICTRANK_PROMETHEUS_URL=(\S+)/.exec(screen)?.[1];
    for (const address of addresses)
      expect((await fetch(address === store ? `${store}/-/ready` : address)).status, address).toBe(200);
    const settings = Object.fromEntries(
      [...screen.matchAll(/(EVICTRANK_\w+)=(\S+)/g)].map((match) => match.slice(1)),
    );
    const check = await runProcess(['check'], settings);
    expect(check.status, check.output).toBe(0);
    const page = /^Web UI +(\S+)$/m.exec(screen)?.[1];
    expect(await (await fetch(`${page}api/v1/status`)).json()).toMatchObject({ data: { problems: [] } });
    const metrics = await (await fetch(`${page}metrics`)).text();
    expect(metrics).toMatch(/^evictrank_pod_eviction_risk_rank\{.*log-shipper.*basis="now".*\} 1$/m);
    expect(await demo.hasPrometheus()).toBe(true);
    demo.child.kill('SIGINT');
    // npm passes the signal on, while the servers are stopping.
    await delay(10);
    demo.child.kill('SIGINT');
    expect(await demo.exitCode()).toBe(0);
    await expect(fetch(`${page}-/healthy`)).rejects.toThrow();
    expect(await demo.hasPrometheus()).toBe(false);
  });

  test('stops by itself with --exit, and writes only the chosen days', async () => {
    const demo = new Demo('--exit', '--yes', '--nodes=16', '--pods=1', '--days=1');
    expect(await demo.exitCode()).toBe(0);
    expect(demo.output).toMatch(/Writing a day of 16 nodes.*Wrote [01]\.\d million samples/s);
    expect(demo.output).toMatch(/^logging\/log-shipper .* 1\ningress\/ingress-nginx .* 2$/m);
    expect(demo.output).not.toContain('Ctrl-C');
    expect(await demo.hasPrometheus()).toBe(false);
  });

  test('stops at once on Ctrl-C while it is filling Prometheus', async () => {
    const demo = new Demo();
    await demo.prints('Writing a week');
    demo.child.kill('SIGINT');
    expect(await demo.exitCode()).toBe(0);
    expect(demo.output).not.toContain('demo:');
    expect(await demo.hasPrometheus()).toBe(false);
  });

  test('rejects an unknown option, and a port in use, before it starts anything', async () => {
    const wrong = new Demo('--podz', '3');
    expect(await wrong.exitCode()).toBe(2);
    expect(wrong.output).toContain("unknown option '--podz'");

    const other = createServer();
    await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', resolve));
    onTestFinished(() => void other.close());
    const { port } = other.address() as { port: number };
    const refused = new Demo('--prometheus-port', String(port));
    expect(await refused.exitCode()).toBe(1);
    expect(refused.output).toContain(`port ${port} is taken`);
    expect(refused.output).not.toContain('Writing');
  });
});
