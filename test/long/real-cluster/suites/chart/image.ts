import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { entryPointOf, imageUser } from '../../../../deploy/native-project.ts';

export const imageValues = { repository: 'docker.io/library/evictrank', tag: 'local', pullPolicy: 'Never' };

/**
 * Assembles the image as the last stage of the Dockerfile does, with this machine's Node.js instead of the base image.
 * Returns an archive that also has the images of `otherArchive`.
 */
export function assembleImage(root: string, otherArchive: string): string {
  const files = join(root, 'image-files');
  const parts = join(root, 'image-parts');
  const entryPoint = entryPointOf('evictrank');
  const copy = (from: string, to: string): void =>
    cpSync(from, join(files, to), { recursive: true, dereference: true });
  copy(process.execPath, entryPoint[0] ?? '');
  const libraries = execFileSync('ldd', [process.execPath], { encoding: 'utf8' }).match(/\/\S+/g) ?? [];
  for (const library of libraries) copy(library, library);
  // The image has no cache of the linker, so it would not find libraries outside the standard folders.
  const libraryPath = [...new Set(libraries.map((library) => dirname(library)))].join(':');
  for (const name of ['package.json', 'LICENSE', 'dist']) copy(name, join('app', name));

  mkdirSync(parts);
  tar('--extract', otherArchive, parts);
  const layer = join(parts, 'evictrank.tar');
  tar('--create', layer, files, '.');
  const digest = createHash('sha256').update(readFileSync(layer)).digest('hex');
  const image = {
    architecture: 'amd64',
    os: 'linux',
    config: {
      Entrypoint: entryPoint,
      Env: ['NODE_ENV=production', 'PATH=/nodejs/bin', `LD_LIBRARY_PATH=${libraryPath}`],
      User: `${imageUser.uid}:${imageUser.gid}`,
      WorkingDir: '/app',
    },
    rootfs: { type: 'layers', diff_ids: [`sha256:${digest}`] },
  };
  writeFileSync(join(parts, 'evictrank.json'), JSON.stringify(image));
  const manifest = join(parts, 'manifest.json');
  const entry = {
    Config: 'evictrank.json',
    RepoTags: [`${imageValues.repository}:${imageValues.tag}`],
    Layers: ['evictrank.tar'],
  };
  writeFileSync(manifest, JSON.stringify([...JSON.parse(readFileSync(manifest, 'utf8')), entry]));
  const archive = join(root, 'images.tar');
  tar('--create', archive, parts, '.');
  return archive;
}

function tar(action: string, archive: string, folder: string, ...names: readonly string[]): void {
  execFileSync('tar', [action, '--file', archive, '--directory', folder, ...names]);
}
