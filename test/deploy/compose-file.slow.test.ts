import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { demoPriorityClasses } from '../../demo/cluster/priority-classes.ts';
import { prometheusRelease } from '../../demo/prometheus-release.ts';
import { prometheusConfig } from '../../demo/prometheus-server.ts';
import { missingProgram, obtainProgram } from '../support/test-programs.ts';
import { mountsOf, portOf, readComposeFile, servicesOf } from './compose-file.ts';

const missing = missingProgram('composeLoader');
const file = readComposeFile();
const services = Object.entries(file.services);
const readYaml = (path: string) => parse(readFileSync(path, 'utf8'));

describe('docker-compose.yml', () => {
  it('starts the demo unless another profile is chosen', () => {
    expect(readFileSync('.env', 'utf8')).toMatch(/^COMPOSE_PROFILES=demo$/m);
    const names = (profile: string) => new Set(servicesOf(file, profile).map(([name]) => name));
    const common = ['alertmanager', 'grafana'];
    expect(names('demo')).toEqual(
      new Set(['prometheus', 'seeder', 'live-writer', 'evictrank', 'first-data', ...common]),
    );
    expect(names('real')).toEqual(new Set(['prometheus-real', 'evictrank-real', ...common]));
  });

  it.each(services)(
    '%s has a pinned image, ports on loopback, no privileges, and mounts that exist',
    (name, service) => {
      expect(service.image).toMatch(/:v?\d+\.\d+\.\d+$/);
      expect(portOf(service)?.host ?? '127.0.0.1').toBe('127.0.0.1');
      expect(service.cap_drop).toEqual(['ALL']);
      expect(service.security_opt).toEqual(['no-new-privileges:true']);
      expect(service.read_only === true).toBe(name !== 'grafana' && service.configs === undefined);
      for (const { source, isVolume, isReadOnly } of mountsOf(service)) {
        expect(isVolume ? source in file.volumes : existsSync(source), source).toBe(true);
        expect(isReadOnly).toBe(!isVolume);
      }
    },
  );

  it.each(['demo', 'real'])('builds each tag only once in the profile %s', (profile) => {
    const tags = servicesOf(file, profile).flatMap(([, { build, image }]) => (build ? [image] : []));
    expect(tags).toEqual([...new Set(tags)]);
  });

  it.each(['demo', 'real'])('starts Grafana last in the profile %s', (profile) => {
    expect(servicesOf(file, profile).at(-1)?.[0]).toBe('grafana');
  });

  it('lets variables move every published port', () => {
    const moved = readComposeFile({
      WEB_UI_PORT: '1',
      PROMETHEUS_PORT: '2',
      ALERTMANAGER_PORT: '3',
      GRAFANA_PORT: '4',
    });
    const ports = Object.values(moved.services).flatMap((service) => service.ports ?? []);
    expect(new Set(ports)).toEqual(
      new Set(['1:9896', '2:9090', '3:9093', '4:3000'].map((pair) => `127.0.0.1:${pair}`)),
    );
  });

  it('labels every mounted file for SELinux', () => {
    const mounts = services.flatMap(([, { volumes = [] }]) => volumes);
    expect(mounts.filter((mount) => mount.startsWith('./') && !mount.endsWith(':ro,z'))).toEqual([]);
  });

  it('agrees with the demo, the package and the docs', () => {
    expect(file.services.prometheus?.image).toBe(`prom/prometheus:v${prometheusRelease}`);
    const { storage } = readYaml('deploy/compose/prometheus.yml');
    expect(storage).toEqual((prometheusConfig({}) as { storage: unknown }).storage);
    const classes = Object.entries(demoPriorityClasses).map(([name, value]) => `${name}=${value}`);
    expect(file.services.evictrank?.command).toContain(`--priority-classes=${classes.join(',')}`);
    expect(file.services.evictrank?.image).toBe(`evictrank:${readYaml('package.json').version}`);
    const { inhibit_rules } = readYaml('deploy/compose/alertmanager.yml');
    const advised = /^(inhibit_rules:[\s\S]*?)```/m.exec(
      readFileSync('docs/reference/alerts.md', 'utf8'),
    )?.[1];
    expect({ inhibit_rules }).toEqual(parse(advised ?? ''));
  });

  it('gives Grafana the Prometheus and the dashboards of the project', () => {
    const provisioning = 'deploy/compose/grafana/provisioning';
    expect(readYaml(`${provisioning}/datasources/prometheus.yaml`).datasources).toMatchObject([
      { url: 'http://prometheus:9090' },
    ]);
    const { path } = readYaml(`${provisioning}/dashboards/evictrank.yaml`).providers[0].options;
    const { grafana } = file.services;
    expect(grafana?.volumes).toContain(`./dashboards:${path}:ro,z`);
    const home = grafana?.environment?.GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH ?? '';
    expect(home).toBe(`${path}/workloads.json`);
    expect(existsSync(home.replace(path, 'dashboards')), home).toBe(true);
  });

  it.skipIf(missing !== '')(`is read the same by the loader of docker compose${missing}`, async () => {
    // The loader's command fills in defaults, but no environment variables.
    const loader = await obtainProgram('composeLoader');
    const loaded = parse(execFileSync(loader, ['docker-compose.yml'], { encoding: 'utf8', stdio: 'pipe' }));
    for (const [name, { command, environment }] of services) {
      expect(loaded.services[name].command, name).toEqual(command);
      expect(loaded.services[name].environment, name).toEqual(environment);
    }
  });
});
