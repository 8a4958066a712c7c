/** What the last release offered, and the next one drops on purpose. The changelog says what to use instead. */
export const dropped = {
  aliases: [],
  /** Each is a command and its flag, such as `node --node`. */
  flags: [],
  /** Paths in the JSON of a pod, from the command and from the API. */
  fields: ['.advice.answers'],
  /** Paths in the JSON of `review`. */
  reviewFields: [],
  columns: [],
  /** Folders of rule files and dashboards. */
  folders: [],
  /** Titles of panels and rows. */
  panels: [],
  links: [],
  chartValues: [],
} as const;

/** Whether a path is one of these, or is below one. */
export function isWithin(path: string, parents: readonly string[]): boolean {
  return parents.some(
    (parent) => path.startsWith(parent) && (parent.endsWith('/') || !/^\w/.test(path.slice(parent.length))),
  );
}
