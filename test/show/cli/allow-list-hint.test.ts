import { expect, test } from 'vitest';
import { checkLabels } from '../../../src/show/check/workload-labels.ts';
import { layoutOf } from '../../../src/show/cli/terminal/terminal.ts';
import { reportText } from '../../../src/show/cli/views/check.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { sendJson, startWireServer } from '../../base/prometheus/wire-server.ts';
import { plainScope } from '../../support/plain-scope.ts';

test.each([
  ['all labels are exported', /_labels/, undefined, false],
  ['the labels of nodes are missing', /kube_(?:pod|namespace)_labels/, undefined, true],
  ['the team label is missing', /_labels/, 'owner', true],
])('check prints the allow list only if a label is missing: %s', async (_name, exported, team, isPrinted) => {
  const { url } = await startWireServer((response, { path, body }) => {
    const result = exported.test(path + body) ? [{ metric: { label_some_key: 'x' }, value: [1, '1'] }] : [];
    sendJson(response, { status: 'success', data: { resultType: 'vector', result } });
  });
  const probing = { client: clientFor(url), scope: plainScope, evaluatedAtMs: 0 };
  const { findings, isListNeeded } = await checkLabels(team, probing);
  const report = {
    runningPods: 1,
    nodes: 1,
    inputs: [],
    findings: [...findings],
    labelAllowList: '--the-list',
  };
  const layout = layoutOf({ isOutputTerminal: false, environment: {}, columns: undefined });
  expect(/allow list/.test(reportText({ ...report, needsLabelAllowList: isListNeeded }, layout))).toBe(
    isPrinted,
  );
});
