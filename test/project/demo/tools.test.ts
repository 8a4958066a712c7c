import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { findTool, type ToolName } from '../../../demo/tools.ts';

let folder = '';
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'evictrank-tools-'));
  mkdirSync(join(folder, 'chromium'));
  mkdirSync(join(folder, 'usr/bin'), { recursive: true });
  for (const program of ['prometheus', 'prometheus-alertmanager', 'elsewhere', 'usr/bin/victoria-metrics']) {
    writeFileSync(join(folder, program), '#!/bin/sh\n', { mode: 0o755 });
  }
  writeFileSync(join(folder, 'promtool'), 'not a program', { mode: 0o644 });
});
afterAll(() => rmSync(folder, { recursive: true }));

test.each<[string, ToolName, string | undefined, string | undefined]>([
  ['takes the program in PATH', 'prometheus', undefined, 'prometheus'],
  ["knows Debian's name of a program", 'alertmanager', undefined, 'prometheus-alertmanager'],
  ['prefers the environment variable', 'prometheus', 'elsewhere', 'elsewhere'],
  ['ignores a file that is not executable', 'promtool', undefined, undefined],
  ['ignores a folder', 'chromium', undefined, undefined],
  ['finds an unpacked program', 'victoriaMetrics', undefined, 'usr/bin/victoria-metrics'],
])('the search for a tool %s', (_name, tool, named, found) => {
  const environment = { PATH: `/no/such/folder:${folder}`, PROMETHEUS_BIN: named && join(folder, named) };
  expect(findTool(tool, environment, folder)).toBe(found && join(folder, found));
});

test('an environment variable without an executable file is rejected', () => {
  const environment = { PATH: folder, PROMETHEUS_BIN: '/no/such/program' };
  expect(() => findTool('prometheus', environment)).toThrow(/PROMETHEUS_BIN names \/no\/such\/program/);
});
