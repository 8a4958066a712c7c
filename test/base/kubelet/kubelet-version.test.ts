import { expect, test } from 'vitest';
import { CURRENT_RULES, minorVersion, rulesOfKubelet } from '../../../src/base/kubelet/kubelet-version.ts';

test.each([undefined, '', 'unknown', 'v2.0.0', '1', 'v1.x', 'v1.1234.0'])(
  'uses the newest rules for the version %s',
  (version) => expect(rulesOfKubelet(version)).toBe(CURRENT_RULES),
);

test.each([
  ['v1.20.2', 20],
  ['1.9.0', 9],
  ['v1.30.1-eks-036c24b', 30],
  ['v1.21+', 21],
  ['v1.31.0-rc.1', 31],
])('the minor version of %s is %i', (version, minor) => expect(minorVersion(version)).toBe(minor));
