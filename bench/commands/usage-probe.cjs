// Loaded before a measured program. Reports what the process used, with all its threads, on file descriptor 3.
const { writeSync } = require('node:fs');
const { ownUsage } = require('../own-usage.cjs');

process.on('exit', () => writeSync(3, JSON.stringify(ownUsage())));
