import pLimit from 'p-limit';
import type { z } from 'zod';
import { describeError, EvictrankError } from '../../base/foundation/errors.ts';
import type { KubernetesApi } from '../../base/kubernetes/api.ts';
import { type DocumentProblem, parseList } from '../../base/kubernetes/documents.ts';
import { pagesOf } from '../../base/kubernetes/live-cluster.ts';
import {
  joinPolicies,
  type NamespaceObjects,
  policyKinds,
} from '../../base/kubernetes/namespace-policies.ts';
import { kinds, type ObjectKind } from '../../base/kubernetes/objects.ts';
import { describeFailures, withLiveApi } from '../kubernetes.ts';
import type { SourceContext } from '../source.ts';

const parallelNamespaces = 8;

/**
 * Reads each namespace of a running cluster by itself, so that a Role in it is enough.
 * @throws KubernetesApiError
 */
export async function readNamespaceObjects(
  flags: readonly string[],
  namespaces: readonly string[],
  context: SourceContext,
): Promise<NamespaceObjects> {
  const failures: DocumentProblem[] = [];
  const parts = await withLiveApi(flags, context, (api) =>
    pLimit(parallelNamespaces).map(namespaces, (namespace) => readNamespace(api, namespace, failures)),
  );
  for (const failure of describeFailures(failures)) context.note(failure);
  return {
    ...joinPolicies(parts),
    pods: parts.some(({ pods }) => pods === undefined) ? undefined : parts.flatMap(({ pods = [] }) => pods),
    jobs: parts.flatMap(({ jobs }) => jobs),
    unread: parts.flatMap(({ unread }) => unread),
  };
}

function pathIn(namespace: string, path: string): string {
  return path.replace(/\w+$/, (list) => `namespaces/${encodeURIComponent(namespace)}/${list}`);
}

/** @throws KubernetesApiError, DocumentError */
export async function listInNamespace<Schema extends z.ZodType>(
  api: KubernetesApi,
  namespace: string,
  wanted: ObjectKind<Schema>,
): Promise<z.output<Schema>[]> {
  const objects: z.output<Schema>[] = [];
  for await (const page of pagesOf(api, pathIn(namespace, wanted.path)))
    objects.push(...parseList(page, wanted));
  return objects;
}

async function readNamespace(
  api: KubernetesApi,
  namespace: string,
  failures: DocumentProblem[],
): Promise<NamespaceObjects> {
  async function read<Schema extends z.ZodType>(wanted: ObjectKind<Schema>) {
    try {
      return await listInNamespace(api, namespace, wanted);
    } catch (error) {
      if (!(error instanceof EvictrankError)) throw error;
      failures.push({ file: pathIn(namespace, wanted.path), message: describeError(error) });
      return undefined;
    }
  }
  const limitRanges = await read(policyKinds.limitRanges);
  const quotas = await read(policyKinds.quotas);
  const autoscalers = await read(policyKinds.autoscalers);
  const pods = await read(kinds.pods);
  const jobs = pods?.some(({ owner }) => owner?.kind === 'Job') ? await read(kinds.jobs) : [];
  const lists = { LimitRange: limitRanges, ResourceQuota: quotas, HorizontalPodAutoscaler: autoscalers };
  return {
    limitRanges: limitRanges ?? [],
    quotas: quotas ?? [],
    autoscalers: autoscalers ?? [],
    pods,
    jobs: jobs ?? [],
    unread: Object.entries(lists).flatMap(([kind, found]) => (found ? [] : [{ namespace, kind }])),
  };
}
