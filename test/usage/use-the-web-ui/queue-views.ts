/** Measures the picture of a queue as the browser draws it. */
import type { Locator } from 'playwright-core';
import { expect } from 'vitest';

export interface ExpectedQueue {
  /** In the order of the API: the first one is evicted first. */
  readonly pods: readonly { readonly name: string; readonly usage: number; readonly over: number }[];
  readonly used: number;
  readonly headroom: number;
}

interface OrderedPod extends Readonly<Record<'usage' | 'request', number | null>> {
  readonly namespace: string;
  readonly pod: string;
  readonly group: string | null;
}

export function blockOf({
  namespace,
  pod,
  group,
  usage,
  request,
}: OrderedPod): ExpectedQueue['pods'][number] {
  const over = group === 'exceeds_request' ? Number(usage) - Number(request) : 0;
  return { name: `${namespace}/${pod}`, usage: Number(usage), over };
}

/** Browsers round each width down to a 64th of a pixel, which adds up. */
const tolerancePx = 1;

export async function expectQueue(bar: Locator, { pods, used, headroom }: ExpectedQueue): Promise<void> {
  const drawn = await bar.evaluate((element) => {
    const { left: start, width } = element.getBoundingClientRect();
    const blocks = [...element.querySelectorAll('[data-pod]')].map((block) => ({
      name: block.getAttribute('data-pod'),
      right: block.getBoundingClientRect().right - start,
      width: block.getBoundingClientRect().width,
      over: block.querySelector('.queue__over')?.getBoundingClientRect().width ?? 0,
    }));
    const line = (element.querySelector('.queue__line')?.getBoundingClientRect().left ?? Number.NaN) - start;
    return { width, line, blocks: blocks.reverse() };
  });
  const near = (amount: number) => {
    const wanted = (drawn.width * amount) / (used + Math.max(0, headroom));
    return expect.toSatisfy((px: number) => Math.abs(px - wanted) < tolerancePx, `${wanted} pixels`);
  };
  expect(drawn.blocks).toEqual(
    pods.map(({ name, usage, over }, i) => ({
      name,
      right: near(pods.slice(0, i).reduce((rest, earlier) => rest - earlier.usage, used)),
      width: near(usage),
      over: near(over),
    })),
  );
  expect(drawn.line).toEqual(near(used + headroom));
}
