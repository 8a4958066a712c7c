import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { LabelMap, PodTerm } from '../../../src/base/kubernetes/scheduling-rules.ts';
import { createAntiAffinity } from '../../../src/plan/placement/anti-affinity.ts';
import { matchesSelector } from '../../../src/plan/placement/selectors.ts';
import { Tournament } from '../../../src/plan/placement/tournament.ts';
import { assertProperty } from '../../support/property.ts';

test('a tournament finds the first of the highest scores after every change', async () => {
  const score = fc.constantFrom(Number.NEGATIVE_INFINITY, -1, 0, 0.5, 1);
  await assertProperty(
    fc.property(fc.array(score, { minLength: 1 }), fc.array(fc.tuple(fc.nat(), score)), (first, changes) => {
      const scores: number[] = [...first];
      const tournament = new Tournament(scores);
      for (const [at, value] of changes) {
        scores[at % scores.length] = value;
        tournament.set(at % scores.length, value);
        expect(tournament.highest).toBe(Math.max(...scores));
        expect(tournament.winner).toBe(scores.indexOf(tournament.highest));
      }
    }),
  );
});

const memberOf = (namespace: string, labels: LabelMap, antiAffinity: PodTerm[], host: string) => ({
  namespace,
  scheduling: {
    labels,
    rules: { nodeSelector: undefined, nodeTerms: undefined, tolerations: [], antiAffinity },
  },
  nodeLabels: { host },
});
type Member = ReturnType<typeof memberOf>;

const avoids = (owner: Member, other: Member) =>
  owner.scheduling.rules.antiAffinity.some(
    ({ labelSelector, namespaces }) =>
      matchesSelector(other.scheduling.labels, labelSelector ?? {}) &&
      (namespaces?.length ? namespaces : [owner.namespace]).includes(other.namespace),
  );

test('anti-affinity closes the same nodes as comparing every pair of pods', async () => {
  const word = fc.constantFrom('a', 'b');
  const words = fc.array(word, { maxLength: 2 });
  const labels = fc.dictionary(word, word, { maxKeys: 2 });
  const expression = fc.record({
    key: word,
    operator: fc.constantFrom('In', 'NotIn', 'Exists'),
    values: words,
  });
  const term = fc.record({
    topologyKey: fc.constant('host'),
    namespaces: words,
    labelSelector: fc.record({
      matchLabels: labels,
      matchExpressions: fc.array(expression, { maxLength: 1 }),
    }),
  });
  await assertProperty(
    fc.property(fc.array(fc.tuple(word, labels, fc.array(term, { maxLength: 2 }))), (facts) => {
      const pods = [...facts, ...facts].map((one, i) => memberOf(...one, `n${i}`));
      const search = createAntiAffinity();
      for (const [i, pod] of pods.entries()) {
        const isClosed = search.closedTo(pod);
        expect(pods.map(({ nodeLabels }) => isClosed(nodeLabels))).toEqual(
          pods.map((other, j) => j < i && (avoids(pod, other) || avoids(other, pod))),
        );
        search.add(pod);
      }
    }),
  );
});
