/**
 * Runs in the browser. Lists what keeps a view from being read: text that is cut off or runs into a neighbor, words that are
 * broken into letters, and fields that are too narrow to type into.
 */
export function layoutFaults(): string[] {
  const { scrollWidth, clientWidth } = document.documentElement;
  const faults =
    scrollWidth > clientWidth ? [`the page is ${scrollWidth - clientWidth} pixels too wide`] : [];
  // The label of a block in a queue is shortened on purpose. The table below it has the whole name.
  const exempt = '.only-read, .skip, .queue__label, svg, select, textarea';
  const range = document.createRange();
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  for (let text = texts.nextNode(); text !== null; text = texts.nextNode()) {
    const { parentElement: parent } = text;
    const content = text.textContent ?? '';
    if (!parent?.checkVisibility() || parent.closest(exempt) || content.trim() === '') continue;
    range.selectNodeContents(text);
    const own = range.getBoundingClientRect();
    for (let box: Element | null = parent; box !== null; box = box.parentElement) {
      const clips = getComputedStyle(box).overflow !== 'visible';
      if (!clips && !box.matches('th, td, .card, .figure, body')) continue;
      const { left, right, top, bottom } = box.getBoundingClientRect();
      if (Math.max(left - own.left, own.right - right, top - own.top, own.bottom - bottom) > 2)
        faults.push(`cut off by ${box.tagName}.${box.className}: ${content.slice(0, 40)}`);
    }
    if (range.getClientRects().length < 2) continue;
    // A longer run of characters, such as a generated name, may break anywhere.
    for (const { 0: word, index } of content.matchAll(/(?<![^\s-])[^\s-]{2,16}(?![^\s-])/g)) {
      range.setStart(text, index);
      range.setEnd(text, index + word.length);
      if (new Set([...range.getClientRects()].map(({ top }) => top)).size > 1) faults.push(`broken: ${word}`);
    }
  }
  for (const field of document.querySelectorAll('input'))
    if (field.checkVisibility() && field.offsetWidth < 100) faults.push(`narrow field: ${field.ariaLabel}`);
  return [...new Set(faults)];
}
