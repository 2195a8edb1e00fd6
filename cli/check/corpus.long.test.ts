import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Validity } from '../../core/verdict/verdict.ts';
import { checkFiles } from './check-files.ts';
import { checkFlagsFor, filesOf } from '../testing/check-flags-for.ts';
import { corpus } from '../../checkers/testing/corpus.ts';

/** Published and generated histories with known verdicts; they are not part of this repository. */

interface Entry {
  readonly file: string;
  readonly family: string;
  readonly expected: Validity;
}

/**
 * Histories whose verdict depends on information outside the file, with the flags that supply it.
 */
const needsFlags: Readonly<Record<string, Parameters<typeof checkFlagsFor>[0]>> = {
  'adversarial/reg-init-88.jsonl': { options: { init: '88' } },
  'adversarial/pq-race.jsonl': { model: 'priority-queue' },
  'adversarial/pq-wrong.jsonl': { model: 'priority-queue' },
  'synthetic/pqueue-n300-c5.jsonl': { model: 'priority-queue' },
};

/**
 * No read saw a write in these, so they prove nothing although the algorithms find no violation.
 */
const provesNothing = new Set([
  'adversarial/reg-initial-read.jsonl',
  'adversarial/reg-only-invocations.jsonl',
  'knossos/cas-register/good/mongodb-v0-ack-rollback-11.edn',
  'knossos/cas-register/good/mongodb-v0-ack-rollback-9.edn',
]);

function entries(): readonly Entry[] {
  const path = join(corpus, 'manifest.json');
  if (!existsSync(path)) return [];
  const manifest = JSON.parse(readFileSync(path, 'utf8')) as { histories: readonly Entry[] };
  return manifest.histories.map((entry) =>
    provesNothing.has(entry.file) ? { ...entry, expected: 'unknown' } : entry,
  );
}

const families = [...new Set(entries().map(({ family }) => family))];

describe.skipIf(families.length === 0)('dtest check on the corpus (skipped when absent)', () => {
  it.each(families)(
    'guesses format, checker and model of %s and gives the right verdicts',
    async (family) => {
      const wrong: unknown[] = [];
      for (const { file, expected } of entries().filter((each) => each.family === family)) {
        const flags = checkFlagsFor({ maxSteps: 20_000_000, ...needsFlags[file] });
        const [checked] = filesOf(await checkFiles([join(corpus, file)], flags));
        const { valid, summary } = checked?.verdict ?? {};
        if (valid !== expected) wrong.push([file, expected, summary]);
      }
      expect(wrong).toEqual([]);
    },
  );

  it.each(families)('gives the same verdict for %s when streaming, or gives up', async (family) => {
    const wrong: unknown[] = [];
    for (const { file, expected } of entries().filter((each) => each.family === family)) {
      const flags = { maxSteps: 1_000_000, stream: true, ...needsFlags[file] };
      const [checked] = filesOf(await checkFiles([join(corpus, file)], checkFlagsFor(flags)));
      const { valid, summary } = checked?.verdict ?? {};
      if (valid !== expected && valid !== 'unknown') wrong.push([file, expected, summary]);
    }
    expect(wrong).toEqual([]);
  });
});
