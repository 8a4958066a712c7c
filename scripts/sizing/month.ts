// The month's table of docs/evidence.md: node scripts/sizing/month.ts FOLDER
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { describeError } from '../../src/base/foundation/errors.ts';
import { fileLimits } from '../../src/base/foundation/file-limits.ts';
import { readText } from '../../src/base/foundation/files.ts';
import { scoreMonth } from './follow-month.ts';
import { parseTrace, TraceError } from './trace.ts';

const [folder, ...rest] = process.argv.slice(2);
if (folder === undefined || rest.length > 0) {
  console.error('usage: node scripts/sizing/month.ts FOLDER');
  process.exit(2);
}
try {
  const files = (await readdir(folder)).filter((name) => /\.csv(\.gz)?$/.test(name)).sort();
  if (files.length === 0) throw new TraceError(`${folder} has no file that ends in .csv or .csv.gz`);
  for (const file of files) {
    console.log(file);
    const scores = scoreMonth(parseTrace(await readText(join(folder, file), fileLimits.snapshotBytes)));
    if (scores.size === 0) throw new TraceError('no series has a week of data with a peak of 30 MiB');
    console.table(Object.fromEntries(scores));
  }
} catch (error) {
  console.error(describeError(error));
  process.exitCode = 1;
}
