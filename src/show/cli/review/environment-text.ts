/** What `review --write` says about the setting `review.environment`. */
import { stringify } from 'yaml';
import { enumerate } from '../../../base/foundation/words.ts';
import type { EnvironmentAdvice } from '../../../plan/repository/stated-environments.ts';

export interface SettingProposal {
  readonly sentence: string;
  readonly yaml: readonly string[];
}

export function settingProposal({ unplaced, proposed }: EnvironmentAdvice): SettingProposal | undefined {
  if (unplaced.length === 0) return undefined;
  const flow = (value: unknown): string =>
    stringify(value, { collectionStyle: 'flow', flowCollectionPadding: false, lineWidth: 0 }).trim();
  return {
    sentence: `Nothing says which files ${enumerate(unplaced)} ${unplaced.length === 1 ? 'deploys' : 'deploy'}. This setting is a guess. Check it, save it in a file, and pass that as --config.file:`,
    yaml: [
      'review.environment:',
      ...proposed.flatMap(({ name, clusters }) => [
        `  - name: ${flow(name)}`,
        `    clusters: ${flow(clusters)}`,
      ]),
    ],
  };
}

export function settingMistakes(
  { unknownNames }: EnvironmentAdvice,
  unknownClusters: readonly string[],
): string[] {
  return [
    ...unknownClusters.map(
      (name) =>
        `review.environment lists the cluster ${name}, which has no workloads in this store, so nothing is lowered in its environment. Correct or remove the name.`,
    ),
    ...unknownNames.map(
      (name) =>
        `review.environment has the name ${name}, but no overlay, values file or environment that this repository deploys is called that. Correct or remove the entry.`,
    ),
  ];
}
