import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** The longest first. On a new clone, Vitest knows only the sizes of files, and would end with these, on one core. */
const slowFiles: readonly string[] = [
  'deploy/package',
  'ordinary/events/combined',
  'usage/review-capacity/accidents',
  'usage/use-the-web-ui/views',
  'usage/type-commands/long-names',
  'long/real-cluster/current',
  'ordinary/same-answer',
  'ordinary/same-totals',
  'usage/get-alerts/end-to-end',
  'usage/use-the-web-ui/one-recommendation',
  'usage/explain-incidents/demo-night',
  'project/demo/demo',
  'project/docs/demo-examples',
  'usage/follow-advice/followed-commands',
  'dashboards/dashboards',
  'usage/run-the-service/bad-backends',
  'usage/explain-incidents/recorded-incidents',
  'usage/review-capacity/window-cache',
  'usage/review-capacity/changing-store',
  'usage/explain-incidents/rounding-frontend',
  'plan/months/months',
  'deploy/release',
  'deploy/compose',
  'deploy/dockerfile',
  'usage/explain-incidents/recorded',
  'long/real-cluster/suites/kills/recorded',
  'usage/use-the-web-ui/reading-history',
  'usage/run-the-service/settings',
  'usage/get-alerts/timing',
  'usage/use-the-web-ui/disk-incident',
  'dashboards/first-screens',
  'show/cli/first-answer',
  'usage/list-pods-and-nodes/kubelets-ahead',
];

/** The same for `npm test`. The files of the table of weeks have three lines each, and would run last. */
const longFastFiles: readonly string[] = [
  'ordinary/events/single',
  'show/service/demo-cluster',
  ...['growing', 'runaways', 'uneven', 'daily', 'even'].map((name) => `plan/weeks/${name}`),
];

const firstFiles = [
  ...slowFiles.map((name) => `/test/${name}.slow.test.ts`),
  ...longFastFiles.map((name) => `/test/${name}.test.ts`),
];

function placeOf({ moduleId }: TestSpecification): number {
  const place = firstFiles.findIndex((path) => moduleId.endsWith(path));
  return place < 0 ? firstFiles.length : place;
}

/** Starts slow files first. The files of a project stay together, because they share processes. */
export class SlowFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).sort(
      (a, b) => a.project.name.localeCompare(b.project.name) || placeOf(a) - placeOf(b),
    );
  }
}
