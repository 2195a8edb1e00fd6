import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../core/json.ts';
import { hasCorpus, listCorpus, readCorpusHistory } from '../testing/corpus.ts';
import { isolation } from './isolation.ts';
import { listAppend } from './list-append.ts';
import { longFork } from './long-fork.ts';
import { rwRegister } from './rw-register.ts';

const all = listCorpus();
const lists = all.filter(({ model }) => model === 'list-append');
const registers = all.filter(
  ({ model, format }) => ['rw-register', 'multi-register'].includes(model) && format === 'jsonl',
);

describe.skipIf(!hasCorpus)('the corpus (skipped when absent)', () => {
  it.each([...lists, ...registers])(
    'has the expected verdict, levels and anomalies of $file ($expected)',
    async (entry) => {
      const isList = lists.includes(entry);
      const createChecker = isList ? listAppend : rwRegister;
      const history = readCorpusHistory(entry);
      const verdict = await createChecker().check(history);
      expect(verdict.valid).toBe(entry.expected);
      for (const [consistency, holds] of Object.entries(entry.levels ?? {})) {
        const asked = await createChecker({ consistency }).check(history);
        expect([consistency, asked.valid]).toEqual([consistency, holds ? 'valid' : 'invalid']);
      }
      const found = Object.keys(verdict.details?.anomalies as JsonObject);
      // Elle names a long fork of lists after its cycle.
      const expected = entry.anomalies?.filter((each) => !isList || each !== 'long-fork') ?? [];
      expect(found).toEqual(expect.arrayContaining(expected));
      expect(found.length > 0).toBe(entry.expected === 'invalid');
    },
  );

  it("has the expected levels of AWDIT's cases", async () => {
    const entries = all.filter(({ family }) => family === 'awdit');
    for (const entry of entries) {
      const { details } = await isolation().check(readCorpusHistory(entry));
      expect(details?.levels, entry.file).toEqual(entry.levels);
    }
    expect(entries.length).toBeGreaterThan(8);
  });

  it("has the long fork of Elle's case", async () => {
    const history = readCorpusHistory({ file: 'elle-cli/long-fork.edn', format: 'jepsen-edn' });
    expect((await longFork.check(history)).valid).toBe('invalid');
  });
});
