import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { tries } from '../../core/testing/tries.ts';
import { isInputError } from '../../histories/check/input-errors.ts';
import { checkOne, parsePrintedFlags } from '../testing/check-text.ts';
import { recordedHistories, recorderLayouts, writeRecording } from '../testing/recorder-layouts.ts';
import type { CheckOptions } from './check.ts';
import { createFileSaver, generateForFile } from './testing/mapping-files.ts';

const save = createFileSaver();

/** Checks a file, and follows dtest's advice. A rejected file is unknown. */
async function findVerdict(options: CheckOptions): Promise<string> {
  try {
    const { valid, details } = (await checkOne(options)).verdict;
    const advice = ((details?.advice ?? []) as readonly string[]).join(' ');
    if (!advice.startsWith('--map')) return valid;
    const { map = [], mapValue = [] } = parsePrintedFlags(advice);
    return await findVerdict({
      ...options,
      map: [options.map ?? [], map].flat(),
      mapValue: [options.mapValue ?? [], mapValue].flat(),
    });
  } catch (error) {
    if (isInputError(error)) return 'unknown';
    throw error;
  }
}

it('an unknown layout gets no wrong verdict, also with the advice or the generated mapping', async () => {
  const property = fc.property(recordedHistories, recorderLayouts, async (histories, layout) => {
    for (const [truth, history] of Object.entries(histories)) {
      const { name, text } = writeRecording(history, layout);
      const files = save(name, text);
      const mapping = save('m.ts', await generateForFile(files));
      expect([truth, 'unknown']).toContain(await findVerdict({ files }));
      expect([truth, 'unknown']).toContain(await findVerdict({ files, mapping }));
    }
  });
  await fc.assert(property, { seed: 44, numRuns: tries(60), endOnFailure: true });
});

it('flags that name the fields give the true verdict, and a mapping without gaps', async () => {
  const property = fc.property(
    recordedHistories,
    recorderLayouts,
    fc.constantFrom('json', 'csv'),
    async (histories, drawn, syntax) => {
      const plain = {
        shape: 'operations',
        nesting: 'flat',
        noise: 'none',
        lostResult: undefined,
        readsText: false,
      } as const;
      const { client, op, phase: _, ...names } = drawn.names;
      const meanings = Object.entries(drawn.outcomes).map(
        ([outcome, word]) => `${word as string}=${outcome}`,
      );
      const flags = {
        map: Object.entries({ process: client, operation: op, ...names }).map((pair) =>
          pair.join('='),
        ),
        mapValue: [`${names.outcome}:${meanings.join()}`, `${names.output}@get:nil=not-found`],
        rename: Object.entries(drawn.ops).map(([standard, word]) => `${word}=${standard}`),
      };
      for (const [truth, history] of Object.entries(histories)) {
        const { name, text } = writeRecording(history, { ...drawn, ...plain, syntax });
        const files = save(name, text);
        const source = await generateForFile(files, flags);
        expect(await findVerdict({ files, ...flags })).toBe(truth);
        // These recorders refuse a cas at random, even if its key has the expected value.
        expect(
          await findVerdict({ files, mapping: save('m.ts', source), failedCas: 'drop' }),
          source,
        ).toBe(truth);
      }
    },
  );
  await fc.assert(property, { seed: 44, numRuns: tries(30), endOnFailure: true });
});
