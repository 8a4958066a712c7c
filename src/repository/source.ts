/** What can be rendered, and the result. */
import type { Mapping, Path } from './data.ts';
import type { WorkingTree } from './working-tree.ts';

interface Common {
  /** For people. */
  readonly title: string;
  /** The paths by which a user can choose it. */
  readonly homes: readonly string[];
  /** For objects without one. */
  readonly namespace?: string | undefined;
  /** Undefined for the cluster that has its declaration. */
  readonly cluster?: string | undefined;
  /** The objects of the parent that describe it: the declaration first, then ConfigMaps with values. */
  readonly declaredBy?: readonly unknown[];
  /** Nothing says that it is deployed. */
  readonly isGuess?: boolean;
  /** Why its rendering may differ from what is deployed. */
  readonly doubt?: string | undefined;
  /** Why it must not be edited. It is rendered to show what other edits do to it. */
  readonly obstacle?: string | undefined;
  /** Files that describe it in addition to the objects. */
  readonly settingsFiles?: readonly string[];
}

export interface ManifestsSource extends Common {
  readonly type: 'manifests';
  readonly files: readonly string[];
}

export interface KustomizeSource extends Common {
  readonly type: 'kustomize';
  readonly folder: string;
  /** Fields of a kustomization that Flux or Argo CD lays over the folder. */
  readonly overlay?: Mapping;
  /** Where its declaration has patches, or could have them. */
  readonly patchesPath?: Path | undefined;
  /** Replaces the namespace of every object. */
  readonly targetNamespace?: string | undefined;
  readonly variables?: Variables;
}

/** Flux's `postBuild`. */
export interface Variables {
  readonly values: Mapping;
  /** Flux substitutes only if a variable or a source of them is set. */
  readonly isOn: boolean;
  /** The cluster can't set others. */
  readonly isComplete: boolean;
}

/** A file of the repository, or the values themselves as YAML. */
export type ValuesLayer = { readonly file: string } | { readonly text: string };

/** A patch of what helm prints, as kustomize applies it. */
export type OutputPatch = ValuesLayer & { readonly target?: unknown };

export interface ReleaseSource extends Common {
  readonly type: 'release';
  /** Undefined for a chart that nothing in the repository installs. */
  readonly name: string | undefined;
  /** The name is empty if the chart is unknown. */
  readonly chart: { readonly name: string; readonly version?: string | undefined; readonly folder?: string };
  /** Later ones take precedence. */
  readonly layers: readonly ValuesLayer[];
  /** `name=value`, as for `helm --set`. */
  readonly parameters?: readonly string[];
  /** Where its declaration has values, or could have them. */
  readonly valuesPath?: Path | undefined;
  readonly patches?: readonly OutputPatch[];
  /** The files replace the chart's `values.yaml`, as Flux's `valuesFiles` do. */
  readonly dropsDefaults?: boolean;
  /** Flux deploys a change of the chart or its values files only with a new version of the chart. */
  readonly needsNewVersion?: boolean;
  /** It is from the user's settings, which may omit other environments. */
  readonly isStated?: boolean;
}

export type Source = ManifestsSource | KustomizeSource | ReleaseSource;

export interface Surroundings {
  readonly tree: WorkingTree;
  /** The objects of the same rendering. */
  readonly objects: readonly unknown[];
}

export interface Output {
  /** Real paths of the files that it depends on. */
  readonly inputs: readonly string[];
  readonly objects: readonly unknown[];
  /** Why it can't be rendered. The first object of a release then has the values of what is missing. */
  readonly failure?: string | undefined;
  /** Why single objects may be deployed differently, by their key. */
  readonly doubts?: ReadonlyMap<string, string>;
  /** Sources that are declared in its files and not by an object. */
  readonly sources?: readonly Source[];
}

export interface Rendering extends Output {
  /** The same before and after an edit. */
  readonly id: string;
  readonly source: Source;
  /** Without those that a parent already declares. */
  readonly children: readonly Rendering[];
  /** It has its own declaration, as a root Application that manages itself does. */
  readonly redeclares: boolean;
}

/** A rendering, followed by those that deploy it, innermost first. */
export type Chain = readonly [Rendering, ...Rendering[]];

export function chainsOf(renderings: readonly Rendering[], parents: readonly Rendering[] = []): Chain[] {
  return renderings.flatMap((one) => [[one, ...parents], ...chainsOf(one.children, [one, ...parents])]);
}

export function inputsOf(chain: Chain): string[] {
  return [...new Set(chain.flatMap(({ inputs }) => inputs))];
}

/** What helm gets for a chart that nothing in the repository installs. */
export const unknownRelease = { name: 'release-name', namespace: 'release-namespace' } as const;

/** The kind of the object that holds the values of a release whose chart is not available. */
export const valuesKind = 'values';
