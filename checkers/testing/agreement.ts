import type { OpEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import { rngOf } from '../../core/math/rng.ts';
import type { Validity } from '../../core/verdict/verdict.ts';
import { type Algorithm, createDecider } from '../linearizability/algorithm.ts';
import { isLinearizable } from './brute-force.ts';
import { type FailedCas, type Partition, partitionHistory } from '../linearizability/partition.ts';
import { createBundledModel } from '../models/index.ts';
import type { Model } from '../models/model.ts';
import { generateHistory } from './generators.ts';
import type { HistoryShape } from './random-history.ts';

/** Every algorithm but exhaustive search. */
export const algorithms: readonly Algorithm[] = ['auto', 'search', 'porcupine'];

/** The verdicts of all algorithms on one small history. */
export interface Comparison {
  readonly model: string;
  readonly seed: number;
  readonly failedCas: FailedCas;
  readonly events: readonly OpEvent[];
  /** The result of exhaustive search. */
  readonly linearizable: boolean;
  /** The algorithms that disagree, with their results. */
  readonly wrong: readonly string[];
  /** Whether a monitor decided some of it. */
  readonly monitored: boolean;
}

/**
 * Generates a deterministic random history of up to ten operations by up to four clients. The seed
 * also decides whether results are mutated, whether operations crash, and whether values repeat.
 */
export function historyOfSeed(model: string, seed: number): readonly OpEvent[] {
  const rng = rngOf(seed, 'shape');
  const shape: HistoryShape = {
    seed,
    operations: rng.float() < 0.1 ? rng.int(0, 10) : rng.int(3, 8),
    clients: rng.int(1, 4),
    crashes: rng.pick([0, 0.1, 0.4]),
    mutations: rng.pick([0, 1, 1, 2, 3]),
    values: rng.pick([0, 0, 1, 2, 3]),
  };
  return generateHistory(model, shape);
}

/**
 * Compares all algorithms on the history of a seed. The seed also decides whether a failed cas
 * counts as an assertion.
 */
export function compareSeed(model: string, seed: number): Comparison {
  const failedCas = rngOf(seed, 'failed-cas').pick(['drop', 'assert'] as const);
  return { ...compare(model, historyOfSeed(model, seed), failedCas), seed };
}

/** Compares the verdict of every linearizability algorithm with that of exhaustive search. */
export function compare(
  name: string,
  events: readonly OpEvent[],
  failedCas: FailedCas,
): Omit<Comparison, 'seed'> {
  const model = createBundledModel(name);
  const history = historyOf(events);
  const linearizable = isLinearizable(history, model, failedCas);
  const expected = linearizable ? 'valid' : 'invalid';
  const answers = decideWithEach(model, partitionHistory(history, model, failedCas));
  return {
    model: name,
    failedCas,
    events,
    linearizable,
    wrong: answers
      .filter(({ valid }) => valid !== expected)
      .map(({ algorithm, valid }) => `${algorithm} says ${valid}`),
    monitored: answers.some(
      ({ algorithm, by }) => algorithm === 'auto' && by.some((each) => !each.includes('search')),
    ),
  };
}

interface Decision {
  readonly algorithm: Algorithm;
  readonly valid: Validity;
  /** The names of the deciders that the algorithm used. */
  readonly by: readonly string[];
}

/** Runs each of `algorithms` on the partitions of a history. */
export function decideWithEach(
  model: Model,
  parts: readonly Partition[],
  maxSteps = Infinity,
): readonly Decision[] {
  return algorithms.map((algorithm): Decision => {
    const by: string[] = [];
    let valid: Validity = 'valid';
    for (const { operations } of parts) {
      const decider = createDecider(model, operations, algorithm);
      by.push(decider.name);
      const answer = decider.run(maxSteps);
      if (answer === 'invalid') return { algorithm, valid: 'invalid', by };
      if (answer === null) valid = 'unknown';
    }
    return { algorithm, valid, by };
  });
}

/** Removes operations as long as the algorithms still disagree. */
export function smallestDisagreement(found: Comparison): Comparison {
  let smallest = found;
  for (let shrunk = true; shrunk;) {
    shrunk = false;
    for (const events of withoutEach(smallest.events)) {
      const smaller = compare(found.model, events, found.failedCas);
      if (smaller.wrong.length === 0) continue;
      smallest = { ...smaller, seed: found.seed };
      shrunk = true;
      break;
    }
  }
  return smallest;
}

/** All histories with one operation less. */
function* withoutEach(events: readonly OpEvent[]): Generator<readonly OpEvent[]> {
  for (const [at, { phase, process }] of events.entries()) {
    if (phase !== 'invoke') continue;
    const answer = events.findIndex((each, place) => place > at && each.process === process);
    const kept = events.filter((_, place) => place !== at && place !== answer);
    yield kept.map((event, index) => ({ ...event, index }));
  }
}

/** Formats events one per line, such as `0 invoke write 1`, in the syntax that `brief` parses. */
export function describeEvents(events: readonly OpEvent[]): string {
  return events
    .map(({ process, phase, op, value }) => `  ${process} ${phase} ${op} ${JSON.stringify(value)}`)
    .join('\n');
}

/**
 * Shrinks a history on which a linearizability algorithm disagrees with exhaustive search, and
 * formats the verdicts and the shrunk history as a failure message.
 */
export function describeDisagreement(found: Comparison): string {
  const { model, seed, failedCas, events, linearizable, wrong } = smallestDisagreement(found);
  const truth = linearizable ? 'linearizable' : 'not linearizable';
  return (
    `${model}, seed ${seed}, failed cas ${failedCas}: exhaustive search finds it ${truth}, ` +
    `${wrong.join(', ')}\n${describeEvents(events)}`
  );
}
