/** What can be rendered, and the result. */
import type { Mapping, Path } from '../files/data.ts';
import type { WorkingTree } from '../files/working-tree.ts';

interface Common {
  /** The name shown to users. */
  readonly title: string;
  /** The paths by which a user can choose it. */
  readonly homes: readonly string[];
  /** The default namespace of its objects. */
  readonly namespace?: string | undefined;
  /** The cluster that it is deployed to; undefined = the cluster that holds its declaration. */
  readonly cluster?: string | undefined;
  /** The objects of the parent that describe it: the declaration first, then ConfigMaps with values. */
  readonly declaredBy?: readonly unknown[];
  /** True if nothing in the repository says that it is deployed. */
  readonly isGuess?: boolean;
  /** Why its rendering may differ from what is deployed. */
  readonly doubt?: string | undefined;
  /** Why it must not be edited. It is rendered to show what other edits do to it. */
  readonly obstacle?: string | undefined;
  /** Patterns for the values files that it may read too, because their paths have parameters that the repository lacks. */
  readonly openFiles?: readonly string[];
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
  /** The path of the patches in its declaration, whether or not there are any yet. */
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
  /** True if all variables are known, so that the cluster can't set others. */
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
  /** Its environment in a helmfile or in the user's settings. */
  readonly environment?: string | undefined;
  /** Set if templates that are not run make some of its values: the files that those templates read. */
  readonly templateInputs?: readonly string[] | undefined;
  /** The layers of values. Later layers take precedence. */
  readonly layers: readonly ValuesLayer[];
  /** `name=value`, as for `helm --set`. */
  readonly parameters?: readonly string[];
  /** The path of the values in its declaration, whether or not there are any yet. */
  readonly valuesPath?: Path | undefined;
  readonly patches?: readonly OutputPatch[];
  /** True if the values files replace the chart's `values.yaml`, as Flux's `valuesFiles` do. */
  readonly dropsDefaults?: boolean;
  /** True if Flux deploys a change of the chart or its values files only with a new version of the chart. */
  readonly needsNewVersion?: boolean;
  /** True if it comes from the user's settings, which may omit other environments. */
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
  /** Why it can't be rendered. For a release, the first object then holds the values of the missing chart. */
  readonly failure?: string | undefined;
  /** Why single objects may be deployed differently, by their key. */
  readonly doubts?: ReadonlyMap<string, string>;
  /** The keys of the objects that take an amount of memory from a variable. */
  readonly withVariables?: ReadonlySet<string>;
  /** Sources that are declared in its files and not by an object. */
  readonly sources?: readonly Source[];
}

export interface Rendering extends Output {
  /** Identifies the rendering. It stays the same after an edit. */
  readonly id: string;
  readonly source: Source;
  /** The sources that it deploys, except those that a parent already declares. */
  readonly children: readonly Rendering[];
  /** True if its output declares the source itself, as with a root Application that manages itself. */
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

/** A chart that is rendered with only its defaults is no environment. */
export function isDefaults(source: Source): boolean {
  return source.type === 'release' && source.isGuess === true && source.layers.length === 0;
}

/** What helm gets for a chart that nothing in the repository installs. */
export const unknownRelease = { name: 'release-name', namespace: 'release-namespace' } as const;

/** The kind of the object that holds the values of a release whose chart is not available. */
export const valuesKind = 'values';
