import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';

/** The address that the committed rules link to. */
const defaultUrl = 'http://127.0.0.1:9896';

/** Copies of the demo's rules that link to a service at `url`. They are removed when the process ends. */
export function writeRuleFiles(url: string): readonly string[] {
  const folder = mkdtempSync(join(tmpdir(), 'evictrank-rules-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  return ['deploy/compose/demo.rules.yaml', 'alerts/recording.rules.yaml'].map((path) => {
    const rules = readFileSync(new URL(`../${path}`, import.meta.url), 'utf8');
    const file = join(folder, basename(path));
    writeFileSync(file, rules.replaceAll(defaultUrl, url));
    return file;
  });
}
