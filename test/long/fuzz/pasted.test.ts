import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { EvictrankError } from '../../../src/base/foundation/errors.ts';
import { findKubeletSettings } from '../../../src/base/kubelet/find-settings.ts';
import { kubeletConfigOf } from '../../../src/base/kubelet/kubelet-config.ts';
import { CURRENT_RULES } from '../../../src/base/kubelet/kubelet-version.ts';
import { explainPastedText } from '../../../src/explain/messages/findings.ts';
import { assertProperty } from '../../support/property.ts';
import { nearly, nearlyText, runs } from './mutations.ts';

const message =
  'The node was low on resource: memory. Threshold quantity: 100Mi, available: 84Mi. Container api was using 1408Mi, request is 1Gi, has larger consumption of memory. ';
const flag = '--eviction-hard=memory.available<1Gi,nodefs.available<5%';

it.each([
  {
    name: 'messages',
    read: explainPastedText,
    text: `${message}\n"pods ranked for eviction" pods=["a/b","c/d"]`,
    object: {
      items: [
        { metadata: { name: 'a' }, status: { message } },
        { involvedObject: { name: 'b' }, message },
      ],
    },
  },
  {
    name: 'thresholds',
    read: (text: string) =>
      findKubeletSettings(text).found.map(({ settings }) => kubeletConfigOf(settings, CURRENT_RULES)),
    text: `data: |\n  evictionHard:\n    memory.available: 5%\n---\nargs: kubelet ${flag}`,
    object: {
      kind: 'NodeConfig',
      config: { evictionHard: { 'memory.available': '5%' } },
      flags: [flag, { name: 'eviction-soft', value: '' }],
    },
  },
])(
  'the reader of $name answers damaged input, or throws an expected error',
  async ({ read, text, object }) => {
    const documents = nearly(object).map((value) => JSON.stringify(value));
    await assertProperty(
      fc.property(fc.oneof(nearlyText(text), documents, fc.string({ unit: 'binary' })), (input) => {
        try {
          read(input);
        } catch (error) {
          expect(error).toBeInstanceOf(EvictrankError);
        }
      }),
      runs,
    );
  },
);
