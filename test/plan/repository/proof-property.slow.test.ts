import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { generate, names, plans, styles } from './generated-repository.ts';
import { edit, missing, repositoryWith, running } from './sample-repository.ts';

const numRuns = Number(process.env.EVICTRANK_FUZZ_RUNS ?? 5);

describe.skipIf(missing)(`in a generated repository${missing}`, () => {
  it.each(styles)('with %s, a proven edit is deployed, and staging stays as it is', async (style) => {
    const property = fc.property(plans, async (plan) => {
      const { files, releases, deployed } = generate(style, plan);
      const before = deployed(files, 'prod');
      const workloads = names.map((name, index) =>
        running(`prod/${name}`, { app: [Number.parseInt(before[name] ?? '', 10), 600 + index] }),
      );
      const { tree, outcomes } = await edit(
        join(repositoryWith(files), plan.namesFolder ? 'prod' : '.'),
        workloads,
        { releases },
      );
      const edited = { ...files, ...Object.fromEntries(tree.edits) };
      const after = deployed(edited, 'prod');
      expect(deployed(edited, 'staging')).toEqual(deployed(files, 'staging'));
      for (const [index, name] of names.entries()) {
        const { status, reason } = outcomes[index] ?? {};
        // Leaving everything would be safe too, so a declared environment must get its edits.
        expect(status === 'proven', `${status}: ${reason}`).toBe(style !== 'script');
        expect(after[name]).toBe(status?.endsWith('proven') ? `${600 + index}Mi` : before[name]);
      }
    });
    await fc.assert(property, { numRuns });
  });
});
