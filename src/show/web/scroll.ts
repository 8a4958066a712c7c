/** A view that takes longer to load stays at its top, because a late jump would surprise. */
const restoreMs = 5_000;

/** Makes the back button return to the same place in a view. The browser can't do that, because the view is still empty then. */
export function keepScrollPositions(): void {
  history.scrollRestoration = 'manual';
  addEventListener('click', () => history.replaceState({ scrollY }, ''), { capture: true });
  addEventListener('popstate', ({ state }) => state?.scrollY && restore(state.scrollY));
}

/** Scrolls again whenever the view grows, until the user does something. */
function restore(top: number): void {
  const growth = new ResizeObserver(() => scrollTo({ top }));
  growth.observe(document.body);
  const signal = AbortSignal.timeout(restoreMs);
  const stop = (): void => growth.disconnect();
  signal.addEventListener('abort', stop);
  for (const event of ['wheel', 'pointerdown', 'keydown', 'popstate'])
    addEventListener(event, stop, { signal });
}
