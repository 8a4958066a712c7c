import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** The longest first. On a new clone, Vitest knows only the sizes of files, and would end with these, on one core. */
const slowFiles: readonly string[] = [
  'deploy/package',
  'web/views',
  'cli/long-names',
  'real-cluster/current',
  'alerts/end-to-end',
  'alerts/classic/rules',
  'web/one-recommendation',
  'incidents/demo-night',
  'demo/demo',
  'docs/demo-examples',
  'cli/followed-commands',
  'dashboards/dashboards',
  'service/bad-backends',
  'incidents/recorded-incidents',
  'cli/window-cache',
  'incidents/rounding-frontend',
  'deploy/release',
  'deploy/compose',
  'deploy/dockerfile',
  'incidents/recorded',
  'real-cluster/suites/kills/recorded',
  'web/reading-history',
  'service/settings',
  'alerts/timing',
  'web/disk-incident',
  'dashboards/first-screens',
];

function placeOf({ moduleId }: TestSpecification): number {
  const place = slowFiles.findIndex((name) => moduleId.endsWith(`/test/${name}.slow.test.ts`));
  return place < 0 ? slowFiles.length : place;
}

/** Starts slow files first. The files of a project stay together, because they share processes. */
export class SlowFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).sort(
      (a, b) => a.project.name.localeCompare(b.project.name) || placeOf(a) - placeOf(b),
    );
  }
}
