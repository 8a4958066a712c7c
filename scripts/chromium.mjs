import { writeFileSync } from 'node:fs';
import { chromium } from 'playwright-core';

/** The browser that takes the pictures of the docs. */
export function launchChromium() {
  return chromium.launch({
    executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
    args: [
      '--no-sandbox',
      '--disable-gpu',
      '--disable-quic',
      '--no-first-run',
      '--disable-sync',
      '--disable-background-networking',
      '--disable-component-update',
    ],
  });
}

/** Runs in the browser, whose screenshots are PNG or JPEG only. WebP needs half the space. */
async function asWebp(png) {
  const image = await createImageBitmap(await (await fetch(`data:image/png;base64,${png}`)).blob());
  const canvas = document.createElement('canvas');
  canvas.width = image.width;
  canvas.height = image.height;
  canvas.getContext('2d').drawImage(image, 0, 0);
  return canvas.toDataURL('image/webp', 0.8).split(',')[1];
}

/** Converts a screenshot on an empty page, because the policy of another page may forbid `data:` addresses. */
export async function writeWebp(browser, png, path) {
  const page = await browser.newPage();
  writeFileSync(path, Buffer.from(await page.evaluate(asWebp, png.toString('base64')), 'base64'));
  await page.close();
  console.log(path);
}
