/** Runs in the browser, and describes each title, header, value and table that is cut off. Tables and legends may scroll down. */
export function findCutOff(panelSelector: string): string[] {
  function isCut(text: Node, panel: Element): boolean {
    const range = document.createRange();
    range.selectNodeContents(text);
    const own = range.getBoundingClientRect();
    const cell = text.parentElement?.closest('[role="gridcell"]');
    // A name that is too high for its row shows on hover, and has a link.
    if (cell && !cell.querySelector('a') && own.height > cell.clientHeight + 4) return true;
    let canScrollDown = false;
    for (let box = text.parentElement; own.width > 0 && box && panel.contains(box); box = box.parentElement) {
      const { overflowX, overflowY, textOverflow, paddingRight } = getComputedStyle(box);
      canScrollDown ||= ['auto', 'scroll'].includes(overflowY);
      if (overflowX === 'visible' && box !== panel) continue;
      const { left, right, bottom } = box.getBoundingClientRect();
      const end = textOverflow === 'ellipsis' ? right - Number.parseFloat(paddingRight) + 0.05 : right + 1;
      if (own.left < left - 1 || own.right > end || (!canScrollDown && own.bottom > bottom + 4)) return true;
    }
    return false;
  }

  /** Names wrap at their hyphens. Grafana clips a long part without one, and shows it on hover. */
  function mayBeClipped(text: Node, panel: Element): boolean {
    const index = text.parentElement?.closest('[role="gridcell"]')?.ariaColIndex;
    const title = panel.querySelector(`[role="columnheader"][aria-colindex="${index}"]`)?.textContent ?? '';
    return /^(Pod|Workload|Namespace|Node|Cause)$/.test(title) && /[^\s-]{12}/.test(text.textContent ?? '');
  }

  const faults = new Set<string>();
  for (const panel of document.querySelectorAll(panelSelector)) {
    const title = panel.querySelector('h2')?.textContent;
    const table = panel.querySelector('[role="grid"]');
    const excess = table === null ? 0 : table.scrollWidth - table.clientWidth;
    if (excess > 1) faults.add(`the table "${title}" is ${excess} pixels too wide`);
    const texts = document.createTreeWalker(panel, NodeFilter.SHOW_TEXT);
    for (let text = texts.nextNode(); text !== null; text = texts.nextNode()) {
      if (!text.parentElement?.closest('.sr-only') && !mayBeClipped(text, panel) && isCut(text, panel))
        faults.add(`"${text.textContent}" is cut off in "${title}"`);
    }
  }
  return [...faults];
}
