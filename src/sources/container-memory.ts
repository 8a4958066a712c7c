import type { ContainerMemory, MemoryByContainer } from '../cluster/container-memory.ts';
import type { Pod } from '../cluster/pod.ts';
import { askSamples, type Question } from '../inputs/ask-in-parts.ts';
import { scopeOfName } from '../inputs/lifetimes.ts';
import { containerSeries, sampledSince } from '../inputs/usage-sources.ts';
import { PrometheusError } from '../prometheus/failures.ts';
import { maxBy, minBy, overRange } from '../prometheus/promql.ts';

/** The memory of one pod's containers, in one query. Undefined if it fails. */
export async function readContainerMemory(
  pod: Pod,
  question: Question,
  windowMs: number | undefined,
): Promise<MemoryByContainer | undefined> {
  const { container } = question.scope.labels.cadvisor;
  const scope = scopeOfName(question.scope, pod);
  const [usage, anonymous] = [containerSeries(scope), containerSeries(scope, 'container_memory_rss')];
  const seconds = Math.floor(Math.min(windowMs ?? 0, question.timeMs - (pod.createdAtMs ?? 0)) / 1000);
  // After a restart, the series of the killed container may still be fresh.
  const now = (selector: string): string => minBy([container], sampledSince(selector, pod.createdAtMs));
  const peak = (selector: string): string => maxBy([container], overRange(selector, `${seconds}s`));
  const parts: Partial<Record<keyof ContainerMemory, string>> = {
    usageBytes: now(usage),
    anonymousBytes: now(anonymous),
    ...(seconds > 0 && { peakBytes: peak(usage), peakAnonymousBytes: peak(anonymous) }),
  };
  const query = Object.entries(parts)
    .map(([field, part]) => `label_replace(${part}, "field", "${field}", "", "")`)
    .join(' or ');
  try {
    const memory = new Map<string, ContainerMemory>();
    for (const { labels, value } of await askSamples('container_memory', query, question)) {
      const { [container]: name = '', field = '' } = labels;
      if (Object.hasOwn(parts, field)) memory.set(name, { ...memory.get(name), [field]: value });
    }
    return memory;
  } catch (error) {
    if (error instanceof PrometheusError) return undefined;
    throw error;
  }
}
