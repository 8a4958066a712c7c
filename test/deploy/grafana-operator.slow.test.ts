import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { missingProgram } from '../support/test-programs.ts';
import { Helm, objectsOf } from './helm.ts';

const missing = missingProgram('helm');

it.skipIf(missing !== '')(
  `the recipe for the Grafana Operator names each dashboard of the chart${missing}`,
  async () => {
    const [, loop = '', namespace] =
      /^(for name in [^`]+?^done) .*--namespace (\S+)/m.exec(
        readFileSync('docs/reference/dashboards.md', 'utf8'),
      ) ?? [];
    const references = objectsOf(execFileSync('sh', ['-c', loop], { encoding: 'utf8' })).map(({ spec }) => ({
      ...spec.configMapRef,
      namespace,
    }));
    const helm = await Helm.obtain();
    const installed = objectsOf(
      helm.template(
        parse(readFileSync('deploy/helm/evictrank/values-kube-prometheus-stack.yaml', 'utf8')),
        '--namespace=evictrank',
        '--api-versions=monitoring.coreos.com/v1',
      ),
    )
      .filter(({ metadata }) => metadata.labels?.grafana_dashboard)
      .map(({ metadata, data }) => ({
        name: metadata.name,
        namespace: metadata.namespace,
        key: Object.keys(data ?? {}).join(),
      }));
    expect(references).toHaveLength(6);
    expect(new Set(references)).toEqual(new Set(installed));
  },
);
