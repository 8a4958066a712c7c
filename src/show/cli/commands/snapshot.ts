import type { Command } from 'commander';
import packageFile from '../../../../package.json' with { type: 'json' };
import { count } from '../../../base/foundation/words.ts';
import { withScheduling } from '../../../rank/ranking/kept-scheduling.ts';
import { serializeRedacted } from '../../../sources/redact.ts';
import { readScheduling } from '../../../sources/review/scheduling.ts';
import { serializeSnapshot, writeSnapshotFile } from '../../../sources/snapshot-file/file.ts';
import { addExamples, type CommandContext } from '../options/command-context.ts';
import { addSourceOptions, type SourceOptions } from '../options/source-options.ts';
import { chooseSource } from '../reading/choose-source.ts';
import { load, noteProblems, sourceContext } from '../reading/load-source.ts';

interface SnapshotOptions extends SourceOptions {
  readonly redact?: true;
}

/** `evictrank snapshot`: saves a cluster to a file that other commands read. */
export function define(command: Command, context: CommandContext): void {
  command
    .argument('<FILE>', 'compressed if it ends in .gz; - is standard output')
    .option('--redact', 'replace all names, for a bug report');
  addSourceOptions(command);
  addExamples(command, [
    'evictrank snapshot cluster.json.gz --prometheus.url=http://localhost:9090',
    'evictrank node node-7 --snapshot cluster.json.gz',
    'evictrank snapshot for-a-bug-report.json --snapshot cluster.json.gz --redact',
  ]);
  command.action(async (file: string, given: SnapshotOptions) => {
    const source = chooseSource(given, context);
    const loaded = await load(source, context, { needsWindow: true, needsCuts: true, needsNodeDays: true });
    const scheduling = await readScheduling(source, loaded, sourceContext(context));
    // The file is shared with others, so it has no local paths or user names.
    const {
      kubectlFlags: _local,
      ownFlags: _settings,
      sourceKind: _sourceKind,
      ...snapshot
    } = withScheduling(loaded.snapshot, scheduling);
    noteProblems({ snapshot, source }, context);
    const serialize = given.redact === true ? serializeRedacted : serializeSnapshot;
    const text = serialize(snapshot, packageFile.version);
    if (file === '-') {
      context.terminal.write(text);
      return;
    }
    await writeSnapshotFile(file, text);
    const pods = snapshot.nodes.reduce((sum, node) => sum + node.pods.length, 0);
    context.note(`wrote ${file}: ${count(snapshot.nodes.length, 'node')}, ${count(pods, 'pod')}`);
  });
}
