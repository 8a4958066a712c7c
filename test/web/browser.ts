import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core';
import { expect, onTestFinished } from 'vitest';
import { findTool } from '../../demo/tools.ts';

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

/** The real Chromium; to be closed in `afterAll`. */
export function startBrowser(): Promise<Browser> {
  const executablePath = findTool('chromium');
  if (executablePath === undefined) throw new Error('there is no Chromium: see demo/tools.ts');
  return chromium.launch({ executablePath, args: flags });
}

export interface TestPage {
  readonly page: Page;
  /** Errors in the browser: exceptions, and violations of the Content-Security-Policy. */
  readonly complaints: readonly string[];
}

/** Opens a page that is closed after the test. The test fails if there were errors, unless `mayComplain` is set. */
export async function openPage(
  browser: Browser,
  url: string,
  { mayComplain = false, ...options }: BrowserContextOptions & { readonly mayComplain?: boolean } = {},
): Promise<TestPage> {
  const context = await browser.newContext({ reducedMotion: 'reduce', ...options });
  // Shorter than the timeout of a test, so that the failing step is reported.
  context.setDefaultTimeout(60_000);
  const page = await context.newPage();
  const complaints: string[] = [];
  page.on('pageerror', (error) => complaints.push(error.message));
  page.on('console', (message) => {
    if (message.type() === 'error' || message.type() === 'warning') complaints.push(message.text());
  });
  onTestFinished(async () => {
    await context.close();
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
