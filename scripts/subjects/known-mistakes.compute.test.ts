// @module-tag gate
import { expect, it } from 'vitest';
import type { Case } from './case.ts';
import { type KnownMistake, coversMistake, knownMistakes } from './known-mistakes.ts';
import { examineCase } from './properties.ts';

/** The run of a seed changes with the planning of faults, so one seed alone says little. */
const maxSeeds = 20;

async function isStillShown(entry: KnownMistake): Promise<boolean> {
  const { seed: first = 1 } = entry.example;
  for (let seed = first; seed < first + maxSeeds; seed++) {
    const given: Case = { command: 'run', ...entry.example, seed };
    const { mistakes } = await examineCase(given);
    if (mistakes.some((mistake) => coversMistake(entry, given, mistake))) return true;
  }
  return false;
}

it.each(knownMistakes.map((entry) => [entry.summary, entry] as const))(
  'it is still true that %s',
  async (_, entry) => {
    expect(await isStillShown(entry), 'if that is fixed, remove its entry').toBe(true);
  },
);
