/** The chart and `alerts --values` write the same rules, also for many teams. */
import { execFileSync } from 'node:child_process';
import { afterAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { requireTool } from '../../demo/tools.ts';
import { type SessionResult, startSession } from '../show/cli/session.ts';
import { missingProgram } from '../support/test-programs.ts';
import { Helm, objectsOf, only, requiredValues } from './helm.ts';

const session = startSession();
afterAll(() => session.end());

const printed = (values: object): Promise<SessionResult> =>
  session.run('alerts', '--output=prometheusrule', `--values=${session.file('values.json', values)}`);

async function rendered(values: object): Promise<string> {
  const all = { ...requiredValues, dashboards: { enabled: false }, ...values };
  return (await Helm.obtain()).template(
    all,
    '--set=prometheusRule.enabled=true',
    '--show-only=templates/prometheusrule.yaml',
  );
}

const specOf = (manifest: string): unknown => only(objectsOf(manifest), 'PrometheusRule').spec;

/** Each has a name, a pattern, and settings for both ratio alerts. */
function manyTeams(count: number, settings: number): object {
  const teams = Array.from({ length: count }, (_, i) => {
    const own = { for: `${1 + (i % settings)}h` };
    const alerts = { EvictrankWorkloadOverRequest: own, EvictrankWorkloadFarBelowRequest: own };
    return [`team-${i}`, { namespaces: [`tools-${i}`, `apps-${i}-.*`], alerts }];
  });
  return { prometheusRule: { teams: Object.fromEntries(teams) } };
}

describe.skipIf(missingProgram('helm'))(`the chart and the command${missingProgram('helm')}`, () => {
  it.each([
    { enabled: true, global: { site: 'a' } },
    { ingress: { enabled: true, host: 'memory.example', tlsSecretName: 'tls' } },
    { httpRoute: { enabled: true, host: 'memory.example', parentRefs: [{ name: 'public' }] } },
    { prometheusRule: { runbookUrl: 'https://wiki.example/view?page=1' } },
    { config: { 'labels.cluster': 'site' } },
    { config: { 'labels.cluster': 'site' }, prometheusRule: { namespaces: ['a', 'b'] } },
    { config: { 'metrics.compact': true, 'team-label': 'team' } },
  ])('agree for %j', async (values) => {
    expect(specOf(await rendered(values))).toEqual(specOf((await printed(values)).stdout));
  });

  it.each(['', 'team'])('fit 100 teams with ten settings, with the team label "%s"', async (teamLabel) => {
    const values = { teamLabel, ...manyTeams(100, 10) };
    const [{ stdout, stderr }, manifest] = [await printed(values), await rendered(values)];
    const { spec } = parse(stdout);
    expect(stderr).toBe('');
    expect(specOf(manifest)).toEqual(spec);
    expect(manifest).not.toContain('The rules take');
    expect(JSON.stringify(spec).length).toBeLessThan(256 * 1024);
    for (const { rules } of spec.groups) expect(rules.length).toBeLessThanOrEqual(20);
    const promtool = requireTool('promtool');
    execFileSync(promtool, ['check', 'rules', '--lint-fatal', session.file('rules.json', spec)], {
      stdio: 'pipe',
    });
  });

  it('warn with the size beyond that', async () => {
    const [values, warning] = [manyTeams(50, 50), /The rules take \d{3} ?Ki/];
    expect((await printed(values)).stderr).toMatch(warning);
    expect(await rendered(values)).toMatch(warning);
  });

  it('refuse far more', async () => {
    const [values, message] = [manyTeams(200, 200), '200 teams with 400 different settings'];
    expect((await printed(values)).stderr).toContain(message);
    await expect(rendered(values)).rejects.toThrow(message);
  });
});
