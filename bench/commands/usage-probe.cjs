// Loaded before a measured program. Reports what the process used, with all its threads, on file descriptor 3.
const { readFileSync, writeSync } = require('node:fs');

process.on('exit', () => {
  const usage = process.resourceUsage();
  // On Linux, maxRSS includes the memory that the parent had at the fork.
  if (process.platform === 'linux')
    usage.maxRSS = Number(/VmHWM:\s*(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))[1]);
  writeSync(3, JSON.stringify(usage));
});
