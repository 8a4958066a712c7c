#!/usr/bin/env node
import { runProgram } from './show/cli/program.ts';

// kubectl starts a plugin by the name of its file.
const name = /kubectl-evictrank[^/\\]*$/.test(process.argv[1] ?? '') ? 'kubectl evictrank' : 'evictrank';
process.exitCode = await runProgram(process.argv.slice(2), { name });
