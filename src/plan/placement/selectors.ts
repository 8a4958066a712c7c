/** Label selectors, as described in https://kubernetes.io/docs/concepts/scheduling-eviction/assign-pod-node/. */
import type {
  LabelMap,
  LabelSelector,
  NodeTerm,
  Requirement,
} from '../../base/kubernetes/scheduling-rules.ts';

export function labelValue(labels: LabelMap, key: string): string | undefined {
  return Object.hasOwn(labels, key) ? labels[key] : undefined;
}

function wholeNumber(text = ''): number {
  return /^[+-]?\d+$/.test(text) ? Number(text) : Number.NaN;
}

function meets(labels: LabelMap, { key, operator, values }: Requirement): boolean {
  const value = labelValue(labels, key);
  const isListed = value !== undefined && values?.includes(value) === true;
  switch (operator) {
    case 'In':
      return isListed;
    case 'NotIn':
      return !isListed;
    case 'Exists':
      return value !== undefined;
    case 'DoesNotExist':
      return value === undefined;
    case 'Gt':
      return wholeNumber(value) > wholeNumber(values?.[0]);
    case 'Lt':
      return wholeNumber(value) < wholeNumber(values?.[0]);
  }
}

/** An empty selector matches everything. */
export function matchesSelector(labels: LabelMap, { matchLabels, matchExpressions }: LabelSelector): boolean {
  return (
    Object.entries(matchLabels ?? {}).every(([key, value]) => labels[key] === value) &&
    (matchExpressions ?? []).every((requirement) => meets(labels, requirement))
  );
}

/** An empty term matches no node. */
export function matchesNodeTerm(
  name: string,
  labels: LabelMap,
  { matchExpressions, matchFields }: NodeTerm,
): boolean {
  if (!matchExpressions?.length && !matchFields?.length) return false;
  return (
    matchesSelector(labels, { matchExpressions }) &&
    matchesSelector({ 'metadata.name': name }, { matchExpressions: matchFields })
  );
}
