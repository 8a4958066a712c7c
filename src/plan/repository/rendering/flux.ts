/** What HelmReleases and Flux Kustomizations deploy. */
import { posix } from 'node:path';
import { at, isMapping, listAt, type Mapping, mapTexts, merged, textAt, textsAt } from '../files/data.ts';
import { pathFrom } from '../files/working-tree.ts';
import { overlayOf } from './kustomization.ts';
import { isOwnAddress, revisionDoubt } from './origin.ts';
import { chartOf, inline, release } from './releases.ts';
import type { OutputPatch, ReleaseSource, Source, Surroundings } from './source.ts';

export function helmRelease(object: unknown, surroundings: Surroundings): Source[] {
  const spec = at(object, 'spec');
  const name = textAt(object, 'metadata', 'name');
  const chart = fluxChart(spec, surroundings);
  if (name === undefined || chart === undefined) return [];
  const target = textAt(spec, 'targetNamespace');
  const references = listAt(spec, 'valuesFrom').map((reference) => {
    const holder = referenced(reference, surroundings);
    const key = textAt(reference, 'valuesKey') ?? 'values.yaml';
    return { holder, text: textAt(plainData(holder), key), path: textAt(reference, 'targetPath') };
  });
  const template = at(spec, 'chart', 'spec');
  const isLocal = chart.folder !== undefined;
  const files = textsAt(template, 'valuesFiles').map((file) =>
    isLocal ? pathFrom('.', file) : `${chart.name}:${file}`,
  );
  const isComplete = references.every(({ text }) => text !== undefined);
  return [
    release(surroundings.tree, {
      title: `HelmRelease ${name}`,
      name: textAt(spec, 'releaseName') ?? (target === undefined ? name : `${target}-${name}`),
      namespace: target ?? textAt(object, 'metadata', 'namespace'),
      cluster: remoteCluster(spec),
      chart,
      layers: [
        ...files.map((file) => ({ file })),
        ...references.flatMap(({ text, path }) => (text === undefined || path ? [] : { text })),
        ...inline(at(spec, 'values')),
      ],
      dropsDefaults: isLocal && files.length > 0,
      needsNewVersion: isLocal && at(template, 'reconcileStrategy') !== 'Revision',
      parameters: references.flatMap(({ text, path }) => (text && path ? `${path}=${text}` : [])),
      patches: listAt(spec, 'postRenderers').flatMap((one) => postPatches(at(one, 'kustomize'))),
      valuesPath: ['spec', 'values'],
      declaredBy: [object, ...references.flatMap(({ holder }) => holder ?? [])],
      doubt: isComplete
        ? delayOf(spec, isLocal ? at(template, 'sourceRef') : undefined, surroundings)
        : 'some of its values are encrypted or not in the repository',
    }),
  ];
}

function remoteCluster(spec: unknown): string | undefined {
  return ['secretRef', 'configMapRef'].map((key) => textAt(spec, 'kubeConfig', key, 'name')).find(Boolean);
}

/** The patches of a post-renderer. `patchesStrategicMerge` and `patchesJson6902` exist only in API versions before v2. */
function postPatches(kustomize: unknown): OutputPatch[] {
  return [
    ...listAt(kustomize, 'patches'),
    ...listAt(kustomize, 'patchesStrategicMerge').map((patch) => ({ patch })),
    ...listAt(kustomize, 'patchesJson6902'),
  ].map((entry) => ({
    text: textAt(entry, 'patch') ?? JSON.stringify(at(entry, 'patch') ?? null),
    target: at(entry, 'target'),
  }));
}

function fluxChart(spec: unknown, surroundings: Surroundings): ReleaseSource['chart'] | undefined {
  const template = at(spec, 'chart', 'spec');
  const path = textAt(template, 'chart');
  if (path !== undefined) {
    const isOwn =
      textAt(template, 'sourceRef', 'kind') === 'GitRepository' &&
      isOwnSource(at(template, 'sourceRef'), surroundings);
    return chartOf(surroundings.tree, path, isOwn ? '.' : undefined, textAt(template, 'version'));
  }
  const origin = at(referenced(at(spec, 'chartRef'), surroundings), 'spec');
  const name = textAt(origin, 'chart') ?? textAt(origin, 'url') ?? textAt(spec, 'chartRef', 'name');
  const version = textAt(origin, 'ref', 'tag') ?? textAt(origin, 'version');
  return name === undefined ? undefined : { name: posix.basename(name), version };
}

export function fluxKustomization(object: unknown, surroundings: Surroundings): Source[] {
  const spec = at(object, 'spec');
  const reference = at(spec, 'sourceRef');
  if (reference === undefined || !isOwnSource(reference, surroundings)) return [];
  const path = pathFrom('.', textAt(spec, 'path') ?? '.');
  const folder = folderOf(path, reference, surroundings);
  if (folder === undefined) return [];
  const namespace = textAt(spec, 'targetNamespace');
  const holders = listAt(spec, 'postBuild', 'substituteFrom').map((one) => referenced(one, surroundings));
  const data = holders.map(plainData);
  const all = [...data, at(spec, 'postBuild', 'substitute')];
  const values: Mapping = Object.assign({}, ...all.filter(isMapping));
  const isOn = holders.length + Object.keys(values).length > 0;
  return [
    {
      type: 'kustomize',
      title: folder,
      homes: [folder],
      cluster: remoteCluster(spec),
      folder,
      // Flux sets the namespace inside the build, where it decides which generated ConfigMap a name refers to.
      overlay: { ...overlayOf(spec), ...(namespace && { namespace }) },
      patchesPath: ['spec', 'patches'],
      targetNamespace: namespace,
      variables: { values, isOn, isComplete: isOn && !data.includes(undefined) },
      declaredBy: [object, ...holders.filter((one) => one !== undefined)],
      doubt:
        folder === path
          ? delayOf(spec, reference, surroundings)
          : `Flux deploys an artifact that is assumed to have ${folder}`,
    },
  ];
}

/** The folder that a Kustomization's path refers to. An artifact may be packed from a subfolder, where its paths then start. */
function folderOf(path: string, reference: unknown, { tree }: Surroundings): string | undefined {
  if (tree.under(path).length > 0) return path;
  if (at(reference, 'kind') === 'GitRepository' || !path.includes('/')) return undefined;
  const [only, second] = tree.folders().filter((folder) => folder.endsWith(`/${path}`));
  return second === undefined ? only : undefined;
}

/** What a ConfigMap or Secret holds. Undefined if it is missing or encrypted. */
function plainData(holder: unknown): unknown {
  if (holder === undefined || at(holder, 'sops') !== undefined) return undefined;
  const data = at(holder, 'data') ?? {};
  const decoded = (text: string): string => Buffer.from(text, 'base64').toString();
  const plain =
    at(holder, 'kind') === 'Secret' ? merged(mapTexts(data, decoded), at(holder, 'stringData')) : data;
  return JSON.stringify([data, plain]).includes('ENC[AES256_GCM,') ? undefined : plain;
}

/** Why Flux may not deploy a merged change: the object is suspended, or its source follows another revision. */
function delayOf(spec: unknown, reference: unknown, surroundings: Surroundings): string | undefined {
  if (at(spec, 'suspend') === true) return 'Flux has suspended it';
  const ref = at(referenced(reference, surroundings), 'spec', 'ref');
  const revision = ['commit', 'name', 'semver', 'tag', 'branch'].map((key) => textAt(ref, key)).find(Boolean);
  return revisionDoubt(revision, surroundings.tree);
}

function referenced(reference: unknown, { objects }: Surroundings): unknown {
  const [kind, name] = [textAt(reference, 'kind'), textAt(reference, 'name')];
  if (kind === undefined) return undefined;
  return objects.find((one) => at(one, 'kind') === kind && textAt(one, 'metadata', 'name') === name);
}

function isOwnSource(reference: unknown, surroundings: Surroundings): boolean {
  if (at(reference, 'kind') !== 'GitRepository') return true;
  return isOwnAddress(textAt(referenced(reference, surroundings), 'spec', 'url'), surroundings.tree);
}
