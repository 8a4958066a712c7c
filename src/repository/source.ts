/** What can be rendered, and the result. */
import type { Mapping, Path } from './data.ts';

interface Common {
  /** For people. */
  readonly title: string;
  /** The paths by which a user can choose it. */
  readonly homes: readonly string[];
  /** For objects without one. */
  readonly namespace?: string | undefined;
  /** The objects of the parent that describe it: the declaration first, then ConfigMaps with values. */
  readonly declaredBy?: readonly unknown[];
  /** Nothing says that it is deployed. */
  readonly isGuess?: boolean;
  /** Why its rendering may differ from what is deployed. */
  readonly doubt?: string | undefined;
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
  /** Replaces the namespace of every object. */
  readonly targetNamespace?: string | undefined;
  /** Flux's `postBuild.substitute`. */
  readonly variables?: Mapping | undefined;
}

/** A file of the repository, or the values themselves as YAML. */
export type ValuesLayer = { readonly file: string } | { readonly text: string };

export interface ReleaseSource extends Common {
  readonly type: 'release';
  /** Undefined for a chart that nothing in the repository installs. */
  readonly name: string | undefined;
  readonly chart: { readonly name: string; readonly version?: string | undefined; readonly folder?: string };
  /** Later ones take precedence. */
  readonly layers: readonly ValuesLayer[];
  /** `name=value`, as for `helm --set`. */
  readonly parameters?: readonly string[];
  /** Where its declaration has values, or could have them. */
  readonly valuesPath?: Path;
}

export type Source = ManifestsSource | KustomizeSource | ReleaseSource;

export interface Output {
  /** Real paths of the files that it depends on. */
  readonly inputs: readonly string[];
  readonly objects: readonly unknown[];
  /** Why it can't be rendered. A release then has its values as its only object. */
  readonly failure?: string | undefined;
  /** Sources that are declared in its files and not by an object. */
  readonly sources?: readonly Source[];
}

export interface Rendering extends Output {
  /** The same before and after an edit. */
  readonly id: string;
  readonly source: Source;
  readonly children: readonly Rendering[];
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
