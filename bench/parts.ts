/** What each part of the benchmark measures, and at which size. */

import { judge, type Verdict, windowBudgets } from './budgets.ts';
import { compareReviews, measureCommands } from './commands/measure.ts';
import { commandBudgets, commandTable } from './commands/verdicts.ts';
import { type PartName, type SuiteOptions, systemParts, systemPods } from './options.ts';
import { measureReads } from './reads/measure.ts';
import { measureRuns, runBudgets, runTable } from './reads/short-lived.ts';
import { readBudgets, readTable } from './reads/verdicts.ts';
import { windowTable } from './report.ts';
import { baseline, heapBudgets, releaseBudgets, reviewBudgets, steadyBudgets } from './service/budgets.ts';
import { buildCommit } from './service/build-commit.ts';
import { runFirstHour } from './service/first-hour.ts';
import { heapMebibytesFor, tryFixedHeap } from './service/fixed-heap.ts';
import { comparisonTable, heapText, releaseRows, reviewRows, steadyRows } from './service/tables.ts';
import { measureInTurns } from './service/turns.ts';
import type { ClusterSize } from './start-wire-server.ts';
import { systemBudgets } from './system/budgets.ts';
import { measureSystem } from './system/measure.ts';
import { systemTables } from './system/tables.ts';
import { measureWindowCost } from './window-cost.ts';

export interface PartResult {
  readonly figures: object;
  readonly text: string;
  readonly verdicts: readonly Verdict[];
}

type Part = (options: SuiteOptions, say: (line: string) => void) => Promise<PartResult>;

const podsPerNode = 30;

function sizeOf(pods: number, nodes = Math.ceil(pods / podsPerNode)): ClusterSize {
  return { pods, nodes };
}

export const parts: Readonly<Record<PartName, Part>> = {
  async service({ pods = 25_000, nodes, refreshes: minutes, against = baseline }, say) {
    const earlierProgram = buildCommit(against, say);
    const figures = await measureInTurns(sizeOf(pods, nodes), { earlierProgram, minutes, say });
    const verdicts = against === baseline ? judge(steadyBudgets, figures) : [];
    return { figures, text: comparisonTable(steadyRows, figures, against), verdicts };
  },
  async heap({ pods = 25_000, nodes, heap = heapMebibytesFor(pods), runs }, say) {
    const figures = await tryFixedHeap(sizeOf(pods, nodes), { heapMebibytes: heap, runs, say });
    return { figures, text: heapText(figures), verdicts: judge(heapBudgets, figures) };
  },
  async commands({ pods = 50_000 }, say) {
    const figures = await measureCommands(pods, say);
    return { figures, text: commandTable(figures), verdicts: judge(commandBudgets, figures) };
  },
  async reads(_options, say) {
    const figures = await measureReads(say);
    return { figures, text: readTable(figures), verdicts: judge(readBudgets, figures) };
  },
  async runners(_options, say) {
    const figures = await measureRuns(say);
    return { figures, text: runTable(figures), verdicts: judge(runBudgets, figures) };
  },
  async review({ pods = 5_000, against = baseline }, say) {
    const figures = await compareReviews(pods, buildCommit(against, say));
    const verdicts = against === baseline ? judge(reviewBudgets, figures) : [];
    return { figures, text: comparisonTable(reviewRows, figures, against), verdicts };
  },
  async window({ pods = 200, nodes }, say) {
    const figures = await measureWindowCost(sizeOf(pods, nodes), say);
    return { figures, text: windowTable(figures), verdicts: judge(windowBudgets, figures) };
  },
  async system({ pods = systemPods.usual, parts: chosen = systemParts }, say) {
    const figures = await measureSystem(pods, chosen, say);
    return { figures, text: systemTables(figures), verdicts: judge(systemBudgets, figures) };
  },
  async release({ pods = 150_000, nodes, heap = 1_024, against = baseline }, say) {
    const size = sizeOf(pods, nodes);
    const program = buildCommit(against, say);
    const both = { heapMebibytes: heap, hasClients: true };
    const current = await runFirstHour(size, { ...both, say: (line) => say(`this clone: ${line}`) });
    const earlier = await runFirstHour(size, { ...both, program, say: (line) => say(`${against}: ${line}`) });
    const figures = { ...size, earlier, current };
    const verdicts = against === baseline ? judge(releaseBudgets, figures) : [];
    return { figures, text: comparisonTable(releaseRows, figures, against), verdicts };
  },
};
