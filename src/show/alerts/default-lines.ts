/** Lines of expressions that hold only with some settings. Each ends with a comment, by which it is removed. */

/** The service's wait, which unlike `for` can be cut short. A `for` that users set replaces it. */
export const defaultWait = '# the default wait';

/** Leaves out what `coveringAlerts` report. If users turn one of them off or change its `for`, it may not fire. */
export const cover = '# critical';

export const coveringAlerts = ['EvictrankNodeUnderMemoryPressure', 'EvictrankNodeUnderDiskPressure'] as const;

/** `EvictrankContainerNearingLimit` leaves out what this alert reports, unless users turn it off for everyone. */
export const killAlert = 'EvictrankWorkloadOomKilled';

export function withoutDefaultWait(expr: string): string {
  return expr.replace(new RegExp(`\\n.* ${defaultWait}`), '');
}

export function withoutCover(expr: string): string {
  return expr.replace(new RegExp(`\\n.* ${cover}`), '');
}

/** A line that ends with `# if NAME` is kept only if that is true. */
type Modes = Readonly<Record<'share' | 'hours' | 'exposed', boolean>>;

/** @param given the settings of one alert, without defaults. */
export function modesOf({ timeOver, share, exposedOnly }: Readonly<Record<string, string>>): Modes {
  const hours = timeOver !== undefined && share === undefined;
  return { hours, share: !hours, exposed: exposedOnly === 'true' };
}

export function inModes(expr: string, modes: Readonly<Record<string, boolean>>): string {
  return expr.replace(/(\n.*) # if (\w+)/g, (_, line: string, mode: string) => (modes[mode] ? line : ''));
}
