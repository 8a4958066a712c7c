import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core';
import { expect, onTestFinished } from 'vitest';
import { findTool, requireTool, tools } from '../../../demo/tools.ts';

/** Replaces Playwright's own list. */
const disabledFeatures = [
  // These contact other servers.
  ...[
    'AimEnabled',
    'LensOverlay',
    'MediaRouter',
    'NetworkTimeServiceQuerying',
    'OptimizationHints',
    'PreconnectToSearch',
  ],
  // These change how pages open and close.
  ...[
    'AvoidUnnecessaryBeforeUnloadCheckSync',
    'DestroyProfileOnBrowserClose',
    'HttpsUpgrades',
    'PaintHolding',
  ],
  // These start processes for each window, which doubles the cost of opening a page.
  ...['SpareRendererForSitePerProcess', 'WebUIOmniboxAimPopup', 'WebUIOmniboxPopup'],
];

/** Keep the browser from contacting anything but the service under test. */
const flags = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  `--disable-features=${disabledFeatures.join()}`,
];

/** Otherwise each visit to a blank page and back starts two processes. */
const oneRenderer = ['--renderer-process-limit=1', '--disable-site-isolation-trials', '--process-per-site'];

/** The real Chromium; to be closed in `afterAll`. Its headless shell is preferred, because it takes less CPU time. */
export function startBrowser(): Promise<Browser> {
  const isChosen = Boolean(process.env[tools.chromium.environmentVariable]);
  const executablePath = (isChosen ? undefined : findTool('chromiumShell')) ?? requireTool('chromium');
  return chromium.launch({ executablePath, args: [...flags, ...oneRenderer] });
}

export interface TestPage {
  readonly page: Page;
  /** Errors in the browser: exceptions, and violations of the Content-Security-Policy. */
  readonly complaints: readonly string[];
}

/** Blank tabs of earlier tests, with the options of their contexts. A new tab costs more than most views. */
const idleTabs = new WeakMap<Browser, Map<string, Page>>();

async function newTab(browser: Browser, options: BrowserContextOptions): Promise<Page> {
  const context = await browser.newContext({ reducedMotion: 'reduce', ...options });
  // Shorter than the timeout of a test, so that the failing step is reported.
  context.setDefaultTimeout(60_000);
  return context.newPage();
}

async function cleared(page: Page): Promise<Page> {
  for (const event of ['pageerror', 'console', 'response']) page.removeAllListeners(event);
  await page.goto('about:blank');
  await page.mouse.move(0, 0);
  const devTools = await page.context().newCDPSession(page);
  await devTools.send('Network.clearBrowserCache');
  await devTools.detach();
  return page;
}

/**
 * Loads a page in a tab that is cleared after the test. The test fails if there were errors, unless `mayComplain` is set.
 * A test that changes more than the content of the tab, such as its routes, must close it.
 */
export async function openPage(
  browser: Browser,
  url: string,
  { mayComplain = false, ...options }: BrowserContextOptions & { readonly mayComplain?: boolean } = {},
): Promise<TestPage> {
  const idle = idleTabs.get(browser) ?? new Map<string, Page>();
  idleTabs.set(browser, idle);
  const kind = JSON.stringify(options);
  const used = idle.get(kind);
  idle.delete(kind);
  const page = used ?? (await newTab(browser, options));
  const complaints: string[] = [];
  page.on('pageerror', (error) => complaints.push(error.message));
  page.on('console', (message) => {
    if (message.type() === 'error' || message.type() === 'warning') complaints.push(message.text());
  });
  onTestFinished(async ({ task }) => {
    if (page.isClosed() || idle.has(kind) || task.result?.state === 'fail') await page.context().close();
    else idle.set(kind, await cleared(page));
    if (!mayComplain) expect(complaints).toEqual([]);
  });
  await page.goto(url);
  return { page, complaints };
}

/** Presses Tab until the focused element matches, like a user without a mouse. */
export async function tabTo(page: Page, name: string | RegExp): Promise<void> {
  const seen: string[] = [];
  for (let presses = 0; presses < 120; presses++) {
    await page.keyboard.press('Tab');
    const focused = await page.evaluate(() => {
      const element = document.activeElement;
      const label = element instanceof HTMLInputElement ? element.labels?.[0]?.textContent : undefined;
      return (element?.getAttribute('aria-label') ?? label ?? element?.textContent ?? '').trim();
    });
    seen.push(focused);
    if (typeof name === 'string' ? focused === name : name.test(focused)) return;
  }
  throw new Error(`the focus never got to ${name}; it was at ${seen.join(', ')}`);
}
