// The figures of docs/evidence.md for a trace file: node scripts/sizing/main.ts TRACE.csv[.gz]
import { describeError } from '../../src/base/foundation/errors.ts';
import { fileLimits } from '../../src/base/foundation/file-limits.ts';
import { readText } from '../../src/base/foundation/files.ts';
import { scoreLeaks, scoreRaises, scoreRequests, weeksOf } from './score.ts';
import { parseTrace, TraceError } from './trace.ts';

const [file, ...rest] = process.argv.slice(2);
if (file === undefined || rest.length > 0) {
  console.error('usage: node scripts/sizing/main.ts TRACE.csv[.gz]');
  process.exit(2);
}
try {
  const trace = parseTrace(await readText(file, fileLimits.snapshotBytes));
  const weeks = trace.flatMap(weeksOf);
  if (weeks.length === 0) throw new TraceError('no series has ten days of data');
  console.table(scoreRequests(trace));
  console.table({ 'reported as a leak': scoreLeaks(weeks) });
  console.table({ 'without a limit': scoreRaises(weeks) });
} catch (error) {
  console.error(describeError(error));
  process.exitCode = 1;
}
