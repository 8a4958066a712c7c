import { afterAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { startSession } from '../show/cli/session.ts';
import { missingProgram } from '../support/test-programs.ts';
import { Helm, only, requiredValues } from './helm.ts';

type Alerts = Record<string, Record<string, unknown>>;
interface RuleValues {
  namespaces?: string[];
  excludeNamespaces?: string[];
  alerts?: Alerts;
  teams?: Record<string, { namespaces?: string[]; alerts?: Alerts }>;
  manifest?: string;
}

const over = 'EvictrankWorkloadOverRequest';
const below = 'EvictrankWorkloadFarBelowRequest';
const externalUrl = 'https://evictrank.example';
const missing = missingProgram('helm');
const session = startSession();
afterAll(() => session.end());

async function chartRules(values: RuleValues) {
  const prometheusRule = { enabled: true, ...values };
  const all = { ...requiredValues, externalUrl, dashboards: { enabled: false }, prometheusRule };
  return only((await Helm.obtain()).objects(all), 'PrometheusRule').spec;
}

function flagsOf({ namespaces = [], excludeNamespaces = [], alerts, teams = {} }: RuleValues) {
  const set = (prefix: string, given: Alerts = {}) =>
    Object.entries(given).flatMap(([alert, settings]) =>
      Object.entries(settings).map(([key, value]) => `--set=${prefix}${alert}.${key}=${value}`),
    );
  return [
    ...namespaces.map((name) => `--namespace=${name}`),
    ...excludeNamespaces.map((name) => `--exclude-namespace=${name}`),
    ...set('', alerts),
    ...Object.entries(teams).flatMap(([name, team]) => [
      `--team=${name}=${team.namespaces}`,
      ...set(`${name}.`, team.alerts),
    ]),
  ];
}

describe.skipIf(missing !== '')(`the settings of alerts in the chart${missing}`, () => {
  const off = { enabled: false };
  it.each<[string, RuleValues]>([
    ['a critical alert that is off', { alerts: { EvictrankNodeUnderDiskPressure: off } }],
    ['an alert about kills that is off', { alerts: { EvictrankWorkloadOomKilled: off } }],
    [
      'other waits',
      {
        alerts: {
          EvictrankNodeUnderMemoryPressure: { for: '9m' },
          EvictrankNodeNearDiskEviction: { for: '1m' },
        },
      },
    ],
    [
      'the cluster',
      {
        excludeNamespaces: ['own'],
        alerts: {
          [over]: { ratio: 1.25, timeOver: 0, priority: 1_000_000, for: '1h30m' },
          [below]: { ...off, unused: '1.5Gi' },
          EvictrankNodeNearEviction: { severity: 'page', for: '0s', keepFiringFor: '1d' },
          EvictrankWorkloadOomKilled: { for: '10m' },
          EvictrankNoSpareNode: off,
        },
        teams: {
          web: { namespaces: ['web'] },
          data: {
            namespaces: ['ml', 'etl'],
            alerts: {
              [over]: { ratio: 2, severity: 'info' },
              [below]: { enabled: true, unusedPerPod: '0Mi' },
            },
          },
          lab: { namespaces: ['lab'], alerts: { [over]: off, EvictrankWorkloadOomKilled: off } },
        },
      },
    ],
    ['some namespaces', { namespaces: ['a', 'b'], teams: { one: { namespaces: ['a'] } } }],
  ])('give the same rules as the command for %s', async (_, values) => {
    const { stdout } = await session.run(
      'alerts',
      '--output=prometheusrule',
      `--web.external-url=${externalUrl}`,
      ...flagsOf(values),
    );
    expect(await chartRules(values)).toEqual(parse(stdout).spec);
  });

  it.each(['', 'example.com/team'])(
    'give the same rules as --values, with the team label "%s"',
    async (teamLabel) => {
      const prometheusRule = {
        enabled: true,
        grafanaUrl: 'https://grafana.example/',
        alertLabels: { team: 'sre', site: '"a" {{{ b }}' },
        excludeNamespaces: ['own'],
        alerts: { [over]: { timeOver: 0.3 }, [below]: off },
        teams: {
          web: { namespaces: ['web-.*', 'cdn', 'kube-system'] },
          shop: {
            namespaces: ['web-shop-.+'],
            alerts: { [over]: { share: 0.1, exposedOnly: true }, [below]: { enabled: true } },
          },
          ...(teamLabel && {
            'Data.eu': { alerts: { [over]: off, EvictrankContainerNearingLimit: { for: '9m' } } },
          }),
        },
      };
      const values = {
        ...requiredValues,
        externalUrl,
        teamLabel,
        dashboards: { enabled: false },
        prometheusRule,
      };
      const { stdout } = await session.run(
        'alerts',
        '-o',
        'prometheusrule',
        `--values=${session.file('values.json', values)}`,
      );
      const objects = (await Helm.obtain()).objects(values);
      expect(only(objects, 'PrometheusRule').spec).toEqual(parse(stdout).spec);
      expect(JSON.stringify(objects).includes('team-label: ')).toBe(teamLabel !== '');
    },
  );

  it.each<[string, RuleValues]>([
    ['neither a name nor a pattern', { teams: { a: { namespaces: ['x-*'] } } }],
    ['owns nothing', { teams: { a: { alerts: { [over]: off } } } }],
    ['has no alert Typo', { alerts: { Typo: off } }],
    ['has no setting unused', { alerts: { [over]: { unused: '1Gi' } } }],
    ['for "30" must be a duration', { alerts: { [over]: { for: 30 } } }],
    [
      'teams.a.alerts has no alert EvictrankStale',
      { teams: { a: { namespaces: ['x'], alerts: { EvictrankStale: off } } } },
    ],
    ['already has a team', { teams: { a: { namespaces: ['x'] }, b: { namespaces: ['x'] } } }],
    ['is not watched', { namespaces: ['y'], teams: { a: { namespaces: ['x'] } } }],
    ['change only the default alerts', { manifest: 'spec: {}', alerts: { [over]: off } }],
  ])('fail with "%s"', async (message, values) => {
    await expect(chartRules(values)).rejects.toThrow(message);
  });
});
