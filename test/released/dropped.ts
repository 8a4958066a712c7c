/** What the last release offered, and the next one drops on purpose. The changelog says what to use instead. */
export const dropped = {
  aliases: ['rank', 'explain', 'explain-message'],
  flags: ['node --node'],
  /** Paths in the JSON of a pod, from the command and from the API. */
  fields: [
    // cspell:ignore neighbours
    '.explanation.now.neighbours',
    '.explanation.peak.neighbours',
    '.explanation.resources.memoryQos.containers[].isInit',
  ],
  /** Paths in the JSON of `review`. */
  reviewFields: ['.spareNodes', '.workloads[].floor'],
  columns: ['floor'],
  /** Folders of rule files and dashboards. */
  folders: ['alerts/classic/', 'dashboards/classic/'],
  links: ['/runbook/classic'],
  chartValues: ['prometheusRule.classic', 'dashboards.classic', 'dashboards.severalClusters'],
} as const;

/** Whether a path is one of these, or is below one. */
export function isWithin(path: string, parents: readonly string[]): boolean {
  return parents.some(
    (parent) => path.startsWith(parent) && (parent.endsWith('/') || !/^\w/.test(path.slice(parent.length))),
  );
}
