import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { chmod, cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { startChildServer, stopWithParent } from '../../demo/child-server.ts';
import { findFreePort } from '../../demo/loopback.ts';
import { findTool } from '../../demo/tools.ts';
import { type ComposeService, namesOf, portOf, readComposeFile, servicesOf } from './compose-file.ts';
import { layOut, type Root } from './native-service.ts';

/** The services of one profile of the compose file, run without containers. */
export interface NativeProject {
  /** Base address of a service. */
  url(name: string): string;
  /** Runs the health check of a service, and rejects if it fails. */
  check(name: string): Promise<void>;
  /** Output of a service that has no health check. */
  output(name: string): string;
  stop(): Promise<void>;
}

export interface ProjectOptions {
  readonly profile: string;
  readonly environment?: Readonly<Record<string, string>>;
  /** Extra arguments by service. */
  readonly more?: Readonly<Record<string, readonly string[]>>;
}

/** Installed programs that replace the published images, and the arguments that keep them on loopback. */
const programs: Readonly<
  Record<string, { tool: 'prometheus' | 'alertmanager'; args: (port: number) => string[] }>
> = {
  'prom/prometheus': {
    tool: 'prometheus',
    args: (port) => [`--web.listen-address=127.0.0.1:${port}`],
  },
  'prom/alertmanager': {
    tool: 'alertmanager',
    args: (port) => [`--web.listen-address=127.0.0.1:${port}`, '--cluster.listen-address='],
  },
};

/** The user that the image of the service runs as. */
export const imageUser = { uid: 65532, gid: 65532 };

const dockerfile = readFileSync('Dockerfile', 'utf8');

export function entryPointOf(stage: string): readonly string[] {
  const text = new RegExp(`^FROM .* AS ${stage}$[^]*?^USER 65532:65532$[^]*?^ENTRYPOINT (.*)$`, 'm').exec(
    dockerfile,
  );
  if (text?.[1] === undefined) throw new Error(`stage ${stage} has no user 65532 and no entry point`);
  return JSON.parse(text[1]) as string[];
}

export async function startProject(options: ProjectOptions): Promise<NativeProject> {
  const file = readComposeFile(options.environment);
  // Grafana is neither in the repository nor among Debian's packages.
  const services = servicesOf(file, options.profile).filter(([name]) => name !== 'grafana');
  const folder = await mkdtemp(join(tmpdir(), 'evictrank-compose-'));
  await chmod(folder, 0o755);
  const ports = new Map<string, number>();
  const addresses = new Map<string, string>();
  for (const [name, service] of services) {
    const port = portOf(service);
    if (port === undefined) continue;
    const native = await findFreePort();
    ports.set(name, native);
    for (const known of namesOf(name, service))
      addresses.set(`${known}:${port.inside}`, `127.0.0.1:${native}`);
  }
  const url = (name: string): string => `http://127.0.0.1:${ports.get(name)}`;
  // The files in /app of the service's image. The demo's image has the whole repository.
  for (const path of ['package.json', 'LICENSE', 'dist']) {
    await cp(path, join(folder, 'app', path), { recursive: true });
  }
  const running: { stop(): Promise<void> }[] = [];
  const outputs = new Map<string, string>();

  const project: NativeProject = {
    url,
    check: async (name) => check(file.services[name] as ComposeService, ports.get(name) ?? 0),
    output: (name) => outputs.get(name) ?? '',
    async stop() {
      for (const service of running.splice(0).reverse()) await service.stop();
      await rm(folder, { recursive: true, force: true });
    },
  };
  try {
    for (const [name, service] of services) {
      const own = portOf(service);
      const port = ports.get(name) ?? 0;
      const root = await layOut({
        file,
        service,
        folder: join(folder, name),
        addresses:
          own === undefined ? addresses : new Map([...addresses, [`=:${own.inside}`, `=127.0.0.1:${port}`]]),
      });
      const [command, args] = startOf(service, { root, port, app: join(folder, 'app') });
      args.push(...(options.more?.[name] ?? []));
      const environment = translated(service.environment ?? {}, root);
      if (service.healthcheck !== undefined) {
        const readyUrl = healthUrl(service, port);
        running.push(await startChildServer({ name, command, args, readyUrl, environment }));
        await project.check(name);
        continue;
      }
      const child = spawn(command, args, { env: { ...process.env, ...environment } });
      running.push(stoppable(child));
      for (const stream of [child.stdout, child.stderr]) {
        stream.on('data', (text) => outputs.set(name, `${outputs.get(name) ?? ''}${text}`));
      }
      const isWaitedFor = Object.values(file.services).some(
        ({ depends_on = {} }) => depends_on[name]?.condition === 'service_completed_successfully',
      );
      if (isWaitedFor && (await once(child, 'exit'))[0] !== 0) {
        throw new Error(`${name} failed: ${outputs.get(name)}`);
      }
    }
    return project;
  } catch (error) {
    await project.stop();
    throw error;
  }
}

function startOf(
  service: ComposeService,
  native: { root: Root; port: number; app: string },
): [command: string, args: string[]] {
  const args = (service.command ?? []).map(native.root.translate);
  if (service.build !== undefined) {
    const [, ...entry] = entryPointOf(service.build.target);
    const program = [process.execPath, ...entry.map((arg) => arg.replace(/^\/app/, native.app)), ...args];
    // If root runs the tests, the service runs as the image's user, which can write only to the volume.
    const user = [`--reuid=${imageUser.uid}`, `--regid=${imageUser.gid}`, '--clear-groups'];
    const [command = '', ...rest] = process.getuid?.() === 0 ? ['setpriv', ...user, ...program] : program;
    return [command, rest];
  }
  const program = programs[service.image.split(':')[0] ?? ''];
  if (program === undefined) throw new Error(`no installed program replaces the image ${service.image}`);
  const path = findTool(program.tool);
  if (path === undefined) throw new Error(`${program.tool} is not installed`);
  return [path, [...args, ...program.args(native.port)]];
}

const translated = (variables: Readonly<Record<string, string>>, root: Root): Record<string, string> =>
  Object.fromEntries(Object.entries(variables).map(([name, value]) => [name, root.translate(value)]));

/** The address that a health check requests, as seen from outside the container. */
function healthUrl({ healthcheck }: ComposeService, port: number): string {
  const [, path] = /http:\/\/127\.0\.0\.1:\d+(\/[^'"]*)/.exec(healthcheck?.test.join(' ') ?? '') ?? [];
  if (path === undefined) throw new Error('the health check requests no address');
  return `http://127.0.0.1:${port}${path}`;
}

async function check(service: ComposeService, port: number): Promise<void> {
  const [kind, program = '', ...args] = service.healthcheck?.test ?? [];
  if (kind !== 'CMD') throw new Error(`a health check of kind ${kind}`);
  const inside = portOf(service)?.inside;
  const native = args.map((arg) => arg.replaceAll(`127.0.0.1:${inside}`, `127.0.0.1:${port}`));
  if (native.join() === args.join()) throw new Error(`the health check does not use port ${inside}`);
  await promisify(execFile)(program.replace('/nodejs/bin/node', process.execPath), native);
}

/** Also stops the child if this process is killed. */
function stoppable(child: ChildProcess): { stop(): Promise<void> } {
  const untie = child.pid === undefined ? () => undefined : stopWithParent(child.pid, undefined);
  return {
    async stop() {
      if (child.exitCode === null && child.signalCode === null) {
        const gone = once(child, 'exit');
        child.kill('SIGTERM');
        await gone;
      }
      untie();
    },
  };
}
