import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { marked } from 'marked';

/** Writes a page for each alert of the runbook next to the built page, whose styles it uses. */
export function buildRunbook(pageFolder) {
  const read = (file) => readFileSync(fileURLToPath(new URL(`../alerts/${file}`, import.meta.url)), 'utf8');
  const [introduction, ...sections] = read('RUNBOOK.md').split(/^(?=## )/m);
  const page = readFileSync(join(pageFolder, 'index.html'), 'utf8');
  const links = page.match(/<link rel="(?:icon|stylesheet)"[^>]*>/g)?.join('');
  const pageOf = (title, markdown) => `<!doctype html>
<html lang="en">
  <head>
    <meta charset="utf-8" />
    <meta name="viewport" content="width=device-width, initial-scale=1" />
    <meta name="color-scheme" content="light dark" />
    <title>${title}</title>
    ${links?.replaceAll('./assets/', '../assets/')}
  </head>
  <body>
    <header class="top"><a class="brand" href="../">evictrank</a><a href="./">Runbook</a></header>
    <main class="content runbook">${marked.parse(markdown, { async: false })}</main>
  </body>
</html>
`;
  const folder = join(pageFolder, 'runbook');
  mkdirSync(folder, { recursive: true });
  const names = sections.map((section) => /^## (\w+)/.exec(section)?.[1]);
  const list = names.map((name) => `- [${name}](${name})`).join('\n');
  const index = `${introduction}\n${list}`;
  writeFileSync(join(folder, 'index.html'), pageOf('Runbook', index));
  for (const [i, section] of sections.entries()) {
    writeFileSync(
      join(folder, `${names[i]}.html`),
      pageOf(names[i], section.replace('## ', '# ').replaceAll('\n### ', '\n## ')),
    );
  }
}
