/** Runs in the browser, and describes each title, value and table that is cut off. Tables and legends may scroll down. */
export function findCutOff() {
  function isCut(text, panel) {
    const range = document.createRange();
    range.selectNodeContents(text);
    const own = range.getBoundingClientRect();
    let canScrollDown = false;
    for (let box = text.parentElement; own.width > 0 && panel.contains(box); box = box.parentElement) {
      const { overflowX, overflowY, textOverflow, paddingRight } = getComputedStyle(box);
      canScrollDown ||= ['auto', 'scroll'].includes(overflowY);
      if (overflowX === 'visible' && box !== panel) continue;
      const { left, right, bottom } = box.getBoundingClientRect();
      const end = textOverflow === 'ellipsis' ? right - Number.parseFloat(paddingRight) + 0.05 : right + 1;
      if (own.left < left - 1 || own.right > end || (!canScrollDown && own.bottom > bottom + 4)) return true;
    }
    return false;
  }

  /** Names are whole, so Grafana may clip a long one. The column of nodes must fit 30 characters. */
  function mayBeClipped(text, panel) {
    const index = text.parentElement.closest('[role="gridcell"]')?.ariaColIndex;
    const title = panel.querySelector(`[role="columnheader"][aria-colindex="${index}"]`)?.textContent;
    return text.length > (minShownLengths[title] ?? Infinity);
  }

  const minShownLengths = { Node: 30, Pod: 22 };
  const faults = new Set();
  for (const panel of document.querySelectorAll('[data-panel]')) {
    const table = panel.querySelector('[role="grid"]');
    const excess = table === null ? 0 : table.scrollWidth - table.clientWidth;
    if (excess > 1) faults.add(`the table "${panel.dataset.panel}" is ${excess} pixels too wide`);
    const texts = document.createTreeWalker(panel, NodeFilter.SHOW_TEXT);
    for (let text = texts.nextNode(); text !== null; text = texts.nextNode()) {
      if (!text.parentElement.closest('.sr-only') && !mayBeClipped(text, panel) && isCut(text, panel))
        faults.add(`"${text.data}" is cut off in "${panel.dataset.panel}"`);
    }
  }
  return [...faults];
}
