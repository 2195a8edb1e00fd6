import { describe, expect, it } from 'vitest';
import type { Json } from '../../core/json.ts';
import type { Validity } from '../../core/verdict/verdict.ts';
import { guessFormat } from '../../histories/formats/guess.ts';
import { createBundledModel, models } from '../models/index.ts';
import { linearizable } from './index.ts';
import {
  type CorpusEntry,
  listCorpus,
  readCorpusFile,
  readCorpusHistory,
} from '../testing/corpus.ts';

/** A tenth of the default. */
const maxSteps = 2_000_000;

const entries = listCorpus().filter(({ model }) => Object.hasOwn(models, model));

async function verdictOn(entry: CorpusEntry, init: Json | undefined): Promise<Validity> {
  const model = createBundledModel(
    entry.model,
    init === undefined || init === null ? {} : { init },
  );
  const checker = linearizable(model, { failedCas: entry.failedCas ?? 'drop' });
  return (await checker.check(readCorpusHistory(entry), { maxSteps })).valid;
}

const families = [...new Set(entries.map(({ family }) => family))];

describe.skipIf(families.length === 0)('the corpus (skipped when absent)', () => {
  it.each(families)('returns the expected verdict for every history in %s', async (family) => {
    const wrong: string[] = [];
    const unknown: string[] = [];
    for (const entry of entries.filter((each) => each.family === family)) {
      const verdict = await verdictOn(entry, entry.init);
      if (verdict === 'unknown') unknown.push(entry.file);
      else if (verdict !== entry.expected) wrong.push(`${entry.file} is ${entry.expected}`);
    }
    expect(wrong).toEqual([]);
    expect(unknown).toEqual([]);
  });

  it('depends on the initial value if the manifest says so', async () => {
    let tried = 0;
    for (const entry of entries) {
      for (const [init, expected] of entry.expectedWithInit ?? []) {
        tried++;
        expect([entry.file, await verdictOn(entry, init)]).toEqual([entry.file, expected]);
      }
    }
    expect(tried).toBeGreaterThan(0);
  });

  it('is in formats that dtest recognizes', () => {
    const wrong = entries.filter(({ file, format }) => {
      const text = readCorpusFile(file);
      const guess = guessFormat(file, text.slice(0, 4096));
      return text !== '' && (guess.kind !== 'known' || guess.name !== format);
    });
    expect(wrong.map(({ file }) => file)).toEqual([]);
  });
});
