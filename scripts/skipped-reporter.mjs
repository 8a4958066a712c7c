/** Ends a run of Vitest with what was skipped. A test or suite gives its reason in its title: `(skipped: Go is missing)`. */
// biome-ignore lint/style/noDefaultExport: Vitest loads the default export.
export default class SkippedReporter {
  onTestRunEnd(modules) {
    const counts = new Map();
    for (const module of modules) {
      for (const test of module.children.allTests('skipped')) {
        const line = `${module.relativeModuleId}: ${reasonOf(test)}`;
        counts.set(line, (counts.get(line) ?? 0) + 1);
      }
    }
    const { files, reason } = JSON.parse(process.env.TEST_SKIPPED_FILES ?? '{}');
    console.log(counts.size === 0 && files === undefined ? 'No test was skipped.' : 'Skipped:');
    for (const [line, count] of counts) console.log(`  ${count} in ${line}`);
    if (files === undefined) return;
    for (const file of files) console.log(`  ${file}`);
    console.log(`These ${files.length} test files were skipped, because they need Prometheus.\n${reason}`);
  }
}

function reasonOf(test) {
  const stated = test.result().note ?? /\(skipped:? ([^)]+)\)/.exec(test.fullName)?.[1];
  if (stated !== undefined) return stated;
  return test.module.ok() ? 'excluded by a filter or a condition' : 'see the failure of this file above';
}
