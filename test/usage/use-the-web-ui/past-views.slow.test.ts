import { afterAll, beforeAll, expect, it } from 'vitest';
import { caseNodes } from '../../../demo/cluster/demo-nodes.ts';
import { hourMs } from '../../../demo/cluster/units.ts';
import { startDemoPage } from './demo-page.ts';

let demo: Awaited<ReturnType<typeof startDemoPage>>;
beforeAll(async () => {
  demo = await startDemoPage();
});
afterAll(() => demo?.stop());

const seedNode = `#/nodes/${caseNodes.seed}`;
const views = [
  [seedNode, 'Evicted after'],
  [`#/nodes/${caseNodes.underPressure}`, 'Evicted after'],
  [`${seedNode}/simulate`, 'Headroom before'],
  ['#/pods/ingress/ingress-nginx', 'Left until the limit'],
] as const;

it.each(views.flatMap(([hash, text]) => [390, 1280].map((width) => ({ hash, text, width }))))(
  '$hash at $width pixels keeps its time in view and in its links, and calls nothing current',
  async ({ hash, text, width }) => {
    const page = await demo.open(`${hash}?at=-1h`, text, { viewport: { width, height: 400 } });
    const minute = await page.getByLabel('Time', { exact: true }).inputValue();
    expect(Math.abs(Date.parse(`${minute}Z`) - (demo.nowMs - hourMs))).toBeLessThan(hourMs / 6);

    await page.evaluate(() => scrollTo(0, document.body.scrollHeight));
    const box = await page.getByText(`${minute.replace('T', ' ')} UTC`).boundingBox();
    expect(box?.y).toBeGreaterThanOrEqual(0);
    expect(box?.y).toBeLessThan(40);

    const links = page.locator('main a:is([href^="#/pods/"], [href^="#/nodes/"])');
    const targets = await links.evaluateAll((all) => all.map((link) => link.getAttribute('href')));
    expect(targets.length).toBeGreaterThan(0);
    expect(targets.filter((target) => !target?.includes(`at=${minute}Z`))).toEqual([]);

    const words = (
      await page.locator('#page').evaluate((root) => {
        const texts = [...root.querySelectorAll('*')].flatMap((element) => [...element.childNodes]);
        return texts.filter((node) => node instanceof Text).map((node) => node.textContent);
      })
    ).join('\n');
    // One note says which settings of today stand in for those of that time.
    expect(words.replace('are the current ones', '')).not.toMatch(/\b(now|current)\b|Data .* old/i);
  },
);

it('the back button leads from a chosen time to the present of the same node', async () => {
  const page = await demo.open(seedNode, 'Evicted after');
  await page.getByRole('combobox', { name: 'Time' }).selectOption('1 hour ago…');
  await page.waitForURL(/at=\d{4}/);
  await page.goBack();
  expect(new URL(page.url()).hash).toBe(seedNode);
});
