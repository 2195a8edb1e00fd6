import type { OpEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import { rngOf } from '../../core/math/rng.ts';
import type { Validity } from '../../core/verdict/verdict.ts';
import { partitionHistory } from '../linearizability/partition.ts';
import { createBundledModel } from '../models/index.ts';
import { decideWithEach } from './agreement.ts';
import { type Mutation, mutations } from './mutations.ts';
import { generateHistory } from './generators.ts';

/** The verdicts of all algorithms on a history that is too long for exhaustive search. */
export interface LongComparison {
  /** The name of the mutation. */
  readonly change: string;
  readonly events: readonly OpEvent[];
  /** One for each of `algorithms`; `unknown` if the search took too long. */
  readonly found: readonly Validity[];
  /** Whether the verdicts agree with each other and with what the mutation implies. */
  readonly agree: boolean;
}

/** A search that needs more steps counts as `unknown`. */
const maxSteps = 50_000;

const unchanged: Mutation = {
  name: 'nothing',
  apply: (events) => ({ events, consequence: 'valid' }),
};

/** Generates a linearizable history of 50 to 300 operations, few of them indeterminate. */
function generateValidHistory(model: string, seed: number): readonly OpEvent[] {
  const rng = rngOf(seed, 'true-history');
  return generateHistory(model, {
    seed,
    operations: rng.int(50, rng.pick([100, 300])),
    clients: rng.int(2, 5),
    crashes: rng.pick([0, 0.01, 0.03]),
    mutations: 0,
    values: rng.pick([0, 0, 5]),
  });
}

/**
 * Compares the linearizability algorithms on the valid history of a seed, and after each mutation
 * that applies to it.
 */
export function compareLongHistories(name: string, seed: number): LongComparison[] {
  const model = createBundledModel(name);
  const valid = generateValidHistory(name, seed);
  return [unchanged, ...mutations].flatMap((mutation) => {
    const mutated = mutation.apply(valid, rngOf(seed, mutation.name), model);
    if (mutated === null) return [];
    const events = mutated.events.map((event, index) => ({ ...event, index }));
    const parts = partitionHistory(historyOf(events), model, 'drop');
    const found = decideWithEach(model, parts, maxSteps).map((decision) => decision.valid);
    const decided = new Set<Validity>(found.filter((each) => each !== 'unknown'));
    if (mutated.consequence !== 'open') decided.add(mutated.consequence);
    return [{ change: mutation.name, events, found, agree: decided.size < 2 }];
  });
}
