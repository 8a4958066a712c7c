/** Lines of expressions that hold only with the default settings. Each ends with a comment, by which it is removed. */

/** The service's wait, which unlike `for` can be cut short. A `for` that users set replaces it. */
export const defaultWait = '# the default wait';

/** Leaves out what `coveringAlerts` report. If users turn one of them off or change its `for`, it may not fire. */
export const cover = '# critical';

export const coveringAlerts = ['EvictrankNodeUnderMemoryPressure', 'EvictrankNodeUnderDiskPressure'] as const;

export function withoutDefaultWait(expr: string): string {
  return expr.replace(new RegExp(`\\n.* ${defaultWait}`), '');
}

export function withoutCover(expr: string): string {
  return expr.replace(new RegExp(`\\n.* ${cover}`), '');
}
