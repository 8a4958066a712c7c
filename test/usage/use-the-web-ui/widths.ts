import type { Page } from 'playwright-core';
import { expect } from 'vitest';
import { layoutFaults } from './layout-faults.ts';

/** Two phones, a tablet, half a screen, a laptop and a full screen. */
const widths = [320, 390, 820, 960, 1280, 1920];

/** Resizes a view that has loaded, and expects it to be readable at each width. It closes the page, whose size has changed. */
export async function expectReadableAtEveryWidth(page: Page): Promise<void> {
  await expect.poll(() => page.getByText(/^Loading .*…$/).count()).toBe(0);
  await page
    .locator('details.fold')
    .evaluateAll((folds) => folds.map((fold) => fold.toggleAttribute('open', true)));
  const faults: string[] = [];
  for (const width of widths) {
    await page.setViewportSize({ width, height: 2000 });
    await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve))));
    faults.push(...(await page.evaluate(layoutFaults)).map((fault) => `${width} pixels: ${fault}`));
  }
  await page.close();
  expect(faults).toEqual([]);
}
