import { parseQuantity } from '../../src/base/foundation/quantity.ts';
import type { ResourceList } from '../../src/base/kubelet/pod-spec.ts';

/** Resources as a manifest writes them. */
export function parseResourceList(list: Readonly<Record<string, string>>): ResourceList {
  return Object.fromEntries(Object.entries(list).map(([resource, text]) => [resource, parseQuantity(text)]));
}
