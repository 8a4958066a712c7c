/** In a fleet, a change belongs in the files of its own environment, and not in a base that others inherit. */
import { enumerate } from '../../../base/foundation/words.ts';
import { textAt } from '../files/data.ts';
import { isUnder, pathFrom } from '../files/working-tree.ts';
import { type Chain, isDefaults } from '../rendering/source.ts';
import { type Deployers, type Match, type RenderedWorkload, titleOf } from './place.ts';
import { isCut } from './workload.ts';

/** @param own the renderings that are edited together. */
export function inheritanceCheck(
  own: readonly [Match, ...Match[]],
  all: readonly Chain[],
  { bystanders, matches }: Deployers,
): RenderedWorkload['whyInherited'] {
  const [{ chain, object }] = own;
  const links = new Set([...own, ...matches].flatMap((one) => one.chain));
  const isNamesake = (other: unknown): boolean =>
    textAt(other, 'metadata', 'name') === textAt(object, 'metadata', 'name') &&
    textAt(other, 'kind') === textAt(object, 'kind');
  const [{ source, inputs }] = chain;
  const homes = source.homes.filter((home) => source.type !== 'release' || home !== source.chart.folder);
  return (file, change) => {
    const isBase = homes.length > 0 && inputs.includes(file) && !homes.some((home) => isUnder(file, home));
    if (isBase && bystanders.length > 0)
      return `${enumerate(bystanders.map(({ workload }) => workload.cluster ?? ''))} may deploy ${file} too`;
    // A chart is packed with every file in its folder, but a release reads only the values files that it lists.
    const isValues =
      source.type === 'release' &&
      homes.includes(file) &&
      file !== pathFrom(source.chart.folder ?? '.', 'values.yaml');
    const reads = (link: Chain[number]): boolean =>
      link.source.type === 'release' && isValues
        ? link.source.homes.includes(file)
        : link.source.type !== 'manifests' && link.inputs.includes(file);
    // An heir that overrides the amount doesn't change, but the next overlay would start with the cut.
    const heir = all.find(
      (other) =>
        isCut(change) &&
        !isDefaults(other[0].source) &&
        other.some((link) => !links.has(link) && reads(link)) &&
        other[0].objects.some(isNamesake),
    );
    return heir && `${titleOf(heir)} inherits ${file}`;
  };
}
