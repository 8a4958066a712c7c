import { beforeAll, describe, expect, it } from 'vitest';
import { missingProgram } from '../support/test-programs.ts';
import { chart, Helm, objectsOf, only, requiredValues, settingsOf } from './helm.ts';

const missing = missingProgram('helm');

describe.skipIf(missing !== '')(`the Helm chart with metrics.compact${missing}`, () => {
  let helm: Helm;
  beforeAll(async () => {
    helm = await Helm.obtain();
  });
  const compact = {
    ...requiredValues,
    config: { 'metrics.compact': true },
    prometheusRule: { enabled: true },
  };

  it('is what the values for kube-prometheus-stack install', () => {
    const objects = helm.objects({}, `--values=${chart}/values-kube-prometheus-stack.yaml`);
    expect(settingsOf(objects)).toContain('metrics.compact: true');
  });

  it('installs all alerts, and says that it leaves out recording rules', () => {
    const text = helm.template(compact);
    const rulesIn = (manifest: string): { alert?: string }[] =>
      only(objectsOf(manifest), 'PrometheusRule').spec.groups.flatMap(
        ({ rules }: { rules: object[] }) => rules,
      );
    const all = rulesIn(helm.template({ ...compact, config: {} }));
    expect(rulesIn(text)).toEqual(all.filter(({ alert }) => alert !== undefined));
    expect(text).toContain('# The recording rules are not installed');
  });
});
