import type { OpEvent } from '../../core/event.ts';
import { historyOf } from '../../core/history.ts';
import { rngOf } from '../../core/rng.ts';
import type { Validity } from '../../core/verdict.ts';
import { createBundledModel } from '../models/index.ts';
import { algorithms, decide } from './agreement.ts';
import type { Consequence, Mutation } from './mutations.ts';
import { generatorsByModel } from './generators.ts';
import { randomHistory } from './random-history.ts';

/** The verdicts of all algorithms on a history that is too long for exhaustive search. */
export interface LongComparison {
  readonly events: readonly OpEvent[];
  /** One for each of `algorithms`; `unknown` if the search took too long. */
  readonly found: readonly Validity[];
  /** Whether the verdicts agree with each other and with what the mutation implies. */
  readonly agree: boolean;
}

/** A search that needs more steps counts as `unknown`. */
const maxSteps = 50_000;

/** Generates a linearizable history of 50 to 300 operations, few of them indeterminate. */
export function generateValidHistory(model: string, seed: number): readonly OpEvent[] {
  const generator = generatorsByModel[model];
  if (generator === undefined) throw new Error(`expected random questions for ${model}`);
  const rng = rngOf(seed, 'true-history');
  return randomHistory(createBundledModel(model), generator, {
    seed,
    operations: rng.int(50, rng.pick([100, 300])),
    clients: rng.int(2, 5),
    crashes: rng.pick([0, 0.01, 0.03]),
    mutations: 0,
    values: rng.pick([0, 0, 5]),
  });
}

/** Compares the linearizability algorithms on a generated valid history. */
export function compareValid(model: string, seed: number): LongComparison {
  return compareLong(model, generateValidHistory(model, seed), 'valid');
}

/**
 * Compares the algorithms on a mutated valid history. Returns null if the mutation does not apply
 * to it.
 */
export function compareMutated(
  model: string,
  mutation: Mutation,
  seed: number,
): LongComparison | null {
  const rng = rngOf(seed, mutation.name);
  const mutated = mutation.apply(generateValidHistory(model, seed), rng, createBundledModel(model));
  return mutated === null ? null : compareLong(model, mutated.events, mutated.consequence);
}

function compareLong(
  name: string,
  changed: readonly OpEvent[],
  consequence: Consequence,
): LongComparison {
  const events = changed.map((event, index) => ({ ...event, index }));
  const found = algorithms.map(
    (algorithm) =>
      decide(createBundledModel(name), historyOf(events), {
        algorithm,
        failedCas: 'drop',
        maxSteps,
      }).valid,
  );
  const decided = new Set<Validity>(found.filter((each) => each !== 'unknown'));
  if (consequence !== 'open') decided.add(consequence);
  return { events, found, agree: decided.size < 2 };
}
