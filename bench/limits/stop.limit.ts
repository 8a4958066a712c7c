import { expect, it } from 'vitest';
import { stages, startUntil } from '../../test/show/service/stages.ts';

it.each(stages)(
  'the service exits within 20 seconds of SIGTERM while it %s',
  async (_name, morePods, moment) => {
    const service = await startUntil(moment, morePods);
    const startedAt = performance.now();
    await service.stop();
    expect(performance.now() - startedAt).toBeLessThan(20_000);
  },
);
