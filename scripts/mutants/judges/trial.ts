// Runs the tests that trigger one mutant, until one of them fails.
import { join } from 'node:path';
import { findSuite } from '../../repository/tiers.ts';
import { applyMutation } from '../operators.ts';
import { type Selection, type SelectionResult, changeFile, runTests } from './copy.ts';
import type { Mutant } from './draw.ts';
import type { ProbedTest } from './triggers.ts';

export interface TrialResult {
  readonly outcome: 'detected' | 'survived';
  /** The test that failed, or how many tests passed. */
  readonly reason: string;
}

/** A test counts as hung after this many times its duration, plus the time in which Vitest must start. */
const hang = { factor: 5, startMs: 90_000 };

/** Longer lists of titles would exceed the size of an argument. */
const maxTitles = 250;

/**
 * Chooses among the tests that trigger a mutant those that take `budgetMs` together. Each file gets
 * a turn before any gets a second one, because the tests of one file tend to assert the same things.
 */
export function chooseTests(triggering: readonly ProbedTest[], budgetMs: number): ProbedTest[] {
  const ranked = [...Map.groupBy(triggering, ({ file }) => file).values()].flatMap((own) => {
    let fileMs = 0;
    return own
      .toSorted((one, other) => one.durationMs - other.durationMs)
      .map((test) => ({ test, rank: (fileMs += test.durationMs) }));
  });
  const chosen: ProbedTest[] = [];
  let spentMs = 0;
  for (const { test } of ranked.sort((one, other) => one.rank - other.rank)) {
    if (spentMs >= budgetMs) break;
    chosen.push(test);
    spentMs += test.durationMs;
  }
  return chosen;
}

export async function runTrial(
  copy: string,
  mutant: Mutant,
  tests: readonly ProbedTest[],
  budgetMs: number,
): Promise<TrialResult> {
  const triggering = tests.filter(({ triggers }) => triggers.includes(mutant.id));
  if (triggering.length === 0) return { outcome: 'survived', reason: 'no test triggers it' };
  const chosen = chooseTests(triggering, budgetMs);
  for (const batch of splitIntoBatches(chosen)) {
    const failure = await findFailure(copy, mutant, batch);
    if (failure !== undefined) return { outcome: 'detected', reason: failure };
  }
  const reason = `ran ${chosen.length} of the ${triggering.length} tests that trigger it`;
  return { outcome: 'survived', reason };
}

/** One start of Vitest runs one suite. The cheapest tests come first. */
function splitIntoBatches(tests: readonly ProbedTest[]): ProbedTest[][] {
  const bySuite = [...Map.groupBy(tests, ({ file }) => findSuite(file)).values()];
  return bySuite.flatMap((own) =>
    Array.from({ length: Math.ceil(own.length / maxTitles) }, (_, index) =>
      own.slice(index * maxTitles, (index + 1) * maxTitles),
    ),
  );
}

/** Returns the first test that fails with the mutant, and passes without it. */
async function findFailure(
  copy: string,
  mutant: Mutant,
  batch: readonly ProbedTest[],
): Promise<string | undefined> {
  const durationMs = batch.reduce((sum, test) => sum + test.durationMs, 0);
  const timeLimitMs = Math.ceil(hang.startMs + hang.factor * durationMs);
  const { outcome, tests } = await runMutated(copy, mutant, select(batch), timeLimitMs);
  if (outcome === 'passed') return undefined;
  const failed = tests.find(({ state }) => state === 'failed');
  // The control: a test may fail because it needs an earlier one of its file, which was not chosen.
  const suspects = batch.filter(({ file }) => failed === undefined || file === failed.file);
  const control = await runTests(copy, select(suspects), timeLimitMs);
  if (control.outcome === 'passed') {
    return failed === undefined ? `the tests ${outcome}` : `${failed.file}: ${failed.title}`;
  }
  const others = batch.filter((test) => !suspects.includes(test));
  return others.length === 0 ? undefined : findFailure(copy, mutant, others);
}

async function runMutated(
  copy: string,
  mutant: Mutant,
  selection: Selection,
  timeLimitMs: number,
): Promise<SelectionResult> {
  using _ = changeFile(join(copy, mutant.file), (source) => applyMutation(source, mutant));
  return await runTests(copy, selection, timeLimitMs);
}

function select(tests: readonly ProbedTest[]): Selection {
  const files = new Set(tests.map(({ file }) => file));
  return { files: [...files], titles: tests.map(({ title }) => title) };
}
