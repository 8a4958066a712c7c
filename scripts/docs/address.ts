import { readFileSync } from 'node:fs';
import { projectFiles } from '../project-files.ts';

const { repository } = JSON.parse(readFileSync('package.json', 'utf8')) as { repository: string };
const owner = repository.replace(/^github:|\/.*/g, '');
const isOwned = owner !== 'OWNER';

/** Matches the project's pages, image and chart with any owner. */
const addressPattern = '(github\\.com/|ghcr\\.io/|--repo )[A-Za-z0-9-]+/(charts/)?evictrank';

/** Puts the owner in `repository` of package.json into every address of the project. */
export function fillAddresses(text: string): string {
  return text.replaceAll(new RegExp(addressPattern, 'g'), (_all, place: string, charts = '') => {
    // Registries accept only lowercase. The placeholder stays uppercase, so that nobody can register it.
    const name = place === 'ghcr.io/' && isOwned ? owner.toLowerCase() : owner;
    return `${place}${name}/${charts}evictrank`;
  });
}

/** What the README says until the project has an owner. */
export function unpublishedNote(): string {
  if (isOwned) return '';
  return 'No image, chart or package is published yet. The [install guide](docs/install.md) builds them from the clone.';
}

/** The recordings of earlier releases are left out, because they are never edited. */
export function filesWithAddresses(): string[] {
  const address = new RegExp(addressPattern);
  return projectFiles(/^(?!test\/released\/recorded\/|.*\.log$)/).filter((file) =>
    address.test(readFileSync(file, 'utf8')),
  );
}
