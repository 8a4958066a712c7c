const { readFileSync } = require('node:fs');

/** Like `process.resourceUsage()`, whose maxRSS on Linux includes the memory that the parent had at the fork. */
exports.ownUsage = () => {
  const usage = process.resourceUsage();
  if (process.platform === 'linux')
    usage.maxRSS = Number(/VmHWM:\s*(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))[1]);
  return usage;
};
