import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** The longest first. On a new clone, Vitest knows only the sizes of files, and would end with these, on one core. */
const slowFiles: readonly string[] = [
  'deploy/package',
  'plan/review/accidents',
  'show/web/views',
  'show/cli/long-names',
  'long/real-cluster/current',
  'ordinary/same-answer',
  'show/alerts/end-to-end',
  'show/web/one-recommendation',
  'explain/incidents/demo-night',
  'project/demo/demo',
  'project/docs/demo-examples',
  'show/cli/followed-commands',
  'dashboards/dashboards',
  'show/service/bad-backends',
  'explain/incidents/recorded-incidents',
  'show/cli/window-cache',
  'explain/incidents/rounding-frontend',
  'deploy/release',
  'deploy/compose',
  'deploy/dockerfile',
  'explain/incidents/recorded',
  'long/real-cluster/suites/kills/recorded',
  'show/web/reading-history',
  'show/service/settings',
  'show/alerts/timing',
  'show/web/disk-incident',
  'dashboards/first-screens',
  'show/cli/first-answer',
  'show/cli/kubelets-ahead',
  'show/cli/kubelets-ahead',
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
