import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ConfigError } from '../../../src/base/config/load.ts';
import { loadConfig, options } from '../../../src/base/config/options.ts';
import { parseGoDuration } from '../../../src/base/foundation/go-syntax.ts';
import { formatQuantity, parseQuantity, QuantityError } from '../../../src/base/foundation/quantity.ts';
import { parseKubeletConfig } from '../../../src/base/kubelet/kubelet-config.ts';
import { parseMinimumReclaim, parseThresholdStatement } from '../../../src/base/kubelet/threshold.ts';
import { assertProperty } from '../../support/property.ts';
import { errorOf } from './error-of.ts';
import { nearlyText, runs } from './mutations.ts';

const numberLike = fc.stringMatching(/^[-+.0-9eEinumkKMGTP%]{0,12}$/);
const anyText = fc.oneof(
  numberLike,
  fc.string({ unit: 'binary' }),
  nearlyText('1.5Gi'),
  nearlyText('-12e-3'),
);

describe('any text', () => {
  it('is a quantity that stays the same when formatted and parsed again, or a QuantityError', async () => {
    await assertProperty(
      fc.property(anyText, (text) => {
        const error = errorOf(() => {
          const quantity = parseQuantity(text);
          expect(parseQuantity(formatQuantity(quantity)).nanos).toBe(quantity.nanos);
        });
        if (error !== undefined) expect(error).toBeInstanceOf(QuantityError);
      }),
      runs * 3,
    );
  });

  it.each([
    ['a threshold', (text: string) => parseThresholdStatement('memory.available', text)],
    ['a minimum reclaim', (text: string) => parseMinimumReclaim('memory.available', text)],
    ['a Go duration', parseGoDuration],
    ['a KubeletConfiguration', parseKubeletConfig],
  ])('is %s, or causes an expected error', async (_name, parse) => {
    await assertProperty(
      fc.property(
        fc.oneof(anyText, nearlyText('1h30m'), nearlyText('evictionHard: {memory.available: 5%}')),
        (text) => {
          errorOf(() => parse(text));
        },
      ),
      runs,
    );
  });

  it('is a valid setting, or causes a ConfigError', async () => {
    const flags = Object.values(options).map(({ flag }) => flag);
    await assertProperty(
      fc.property(fc.dictionary(fc.constantFrom(...flags), anyText, { maxKeys: 4 }), (given) => {
        const error = errorOf(() => loadConfig({ flags: given, environment: {} }));
        if (error !== undefined) expect(error).toBeInstanceOf(ConfigError);
      }),
      runs,
    );
  });

  it('is a valid settings file, or causes a ConfigError', async () => {
    const file = 'prometheus.url: http://x\nprometheus.header:\n  - "A: b"\nreview.margin: 15%\n';
    await assertProperty(
      fc.property(fc.oneof(nearlyText(file), fc.string({ unit: 'binary' })), (fileText) => {
        const error = errorOf(() => loadConfig({ flags: {}, environment: {}, fileText }));
        if (error !== undefined) expect(error).toBeInstanceOf(ConfigError);
      }),
      runs,
    );
  });
});
