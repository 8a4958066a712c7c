/** Drives Grafana in a browser. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Browser, Locator, Page } from 'playwright-core';
import { findCutOff } from './cut-off.ts';

/** The browser of the tests hides scroll bars, so the window is narrower by that of the page. */
export const laptop = { width: 1366 - 15, height: 768 } as const;
const tableScrollBarPixels = 10;

/** Grafana loads only the panels in sight. */
const tallPixels = 4500;
const panels = 'section[data-testid^="data-testid Panel header"]';

export interface Tab {
  readonly page: Page;
  open(path: string): Promise<void>;
  /** Waits until all queries are answered and drawn. */
  settle(): Promise<void>;
  click(target: Locator): Promise<void>;
  /** Opens all rows, in a window that is high enough for them. */
  showAll(width: number): Promise<void>;
  panel(title: string | RegExp): Locator;
  /** The rows of a table that are in sight, by column. */
  rowsOf(title: string | RegExp): Promise<Record<string, string>[]>;
  /** The same for all rows. It leaves the table scrolled to its end. */
  allRowsOf(title: string | RegExp): Promise<Record<string, string>[]>;
  /** Errors since the last call, and all that is cut off. */
  faults(): Promise<string[]>;
}

/** @param nowSeconds the time at which each page starts. Default: the present. */
export async function openTab(browser: Browser, grafanaUrl: string, nowSeconds?: number): Promise<Tab> {
  const page = await browser.newPage({
    viewport: laptop,
    timezoneId: 'UTC',
    locale: 'en-US',
    reducedMotion: 'reduce',
  });
  page.setDefaultTimeout(60_000);
  // Otherwise, Grafana's library FingerprintJS calls its maker on one page in a thousand.
  await page.addInitScript('window.__fpjs_d_m = true');
  const errors: string[] = [];
  const pending = new Set<unknown>();
  let changedMs = 0;
  page.on('request', (request) => {
    if (/^http/.test(request.url()) && new URL(request.url()).hostname !== '127.0.0.1')
      errors.push(`a request to ${request.url()}`);
    pending.add(request);
  });
  const finish = (request: unknown): void => {
    pending.delete(request);
    changedMs = Date.now();
  };
  page.on('requestfinished', finish).on('requestfailed', finish);
  page.on('pageerror', ({ message }) => errors.push(message));
  page.on('response', async (response) => {
    if (response.status() >= 400 && /\/api\/(ds|datasources)\//.test(response.url()))
      errors.push(`${response.url()}: ${await response.text().catch(String)}`);
  });

  async function settle(): Promise<void> {
    await page.locator(panels).first().waitFor();
    changedMs = Date.now();
    do {
      await delay(200);
      // On a busy machine, the page may still be working on its next request.
      await page.evaluate('new Promise((done) => requestIdleCallback(done))');
      if (await page.getByLabel('Panel loading bar').count()) changedMs = Date.now();
    } while (pending.size > 0 || Date.now() - changedMs < 1500);
  }

  const panel = (title: string | RegExp): Locator =>
    page.locator(panels).filter({ has: page.getByRole('heading', { name: title, exact: true }) });

  async function rowsOf(title: string | RegExp): Promise<Record<string, string>[]> {
    const titles = await panel(title).getByRole('columnheader').allTextContents();
    const cells = await panel(title).getByRole('gridcell').allTextContents();
    return Array.from({ length: cells.length / titles.length }, (_, row) =>
      Object.fromEntries(titles.map((name, i) => [name, cells[row * titles.length + i] ?? ''])),
    );
  }

  return {
    page,
    settle,
    panel,
    async open(path) {
      await page.goto('about:blank');
      pending.clear();
      await page.setViewportSize(laptop);
      if (nowSeconds !== undefined) await page.clock.setSystemTime(1000 * nowSeconds);
      await page.goto(`${grafanaUrl}${path}`);
      await settle();
    },
    async click(target) {
      await target.click();
      await settle();
    },
    async showAll(width) {
      await page.setViewportSize({ width: width - tableScrollBarPixels, height: tallPixels });
      await settle();
      const collapsed = page.getByRole('button', { name: 'Expand row' });
      while (await collapsed.count()) await collapsed.last().click();
      await page.mouse.move(0, 0);
      await settle();
    },
    rowsOf,
    async allRowsOf(title) {
      const first = await rowsOf(title);
      if (first.length === 0) return first;
      await panel(title)
        .getByRole('grid')
        .evaluate((grid) => grid.scrollBy(0, grid.scrollHeight));
      await settle();
      // Grafana draws a few rows more than are in sight, which is enough for the demo's short tables.
      return [
        ...new Map([...first, ...(await rowsOf(title))].map((row) => [JSON.stringify(row), row])).values(),
      ];
    },
    async faults() {
      const failed = page.locator(panels).filter({ has: page.getByTestId('data-testid Panel status error') });
      // A transformation that fails leaves the names of labels and queries.
      const raw = page.getByRole('columnheader', { name: /^[a-z]|^Value|^Time$|\d{6}/ });
      return [
        ...(await raw.allTextContents()).map((title) => `a column is called "${title}"`),
        ...errors.splice(0),
        ...(await failed.getByRole('heading').allTextContents()).map((title) => `"${title}" has an error`),
        ...(await page.evaluate(findCutOff, panels)),
      ];
    },
  };
}
