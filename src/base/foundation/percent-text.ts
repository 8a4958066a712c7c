/** Whole percent. Only exact values are shown as 0% and 100%, because they mean never, always, or at the request. */
export function percentText(ratio: number): string {
  const percent = Math.round(100 * ratio);
  if (percent === 0 && ratio > 0) return '<1%';
  if (percent === 100 && ratio !== 1) return ratio > 1 ? '>100%' : '>99%';
  return `${percent}%`;
}
