import {
  eachWorker,
  endless,
  forDuration,
  limit,
  mix,
  phases,
  sequence,
  sleep,
  untilOk,
} from './combinators.ts';
import { stateful } from './stateful.ts';

/** The building blocks of a workload's `generator` and `finalGenerator`. */
export const generators = {
  /** Generates an endless stream of independent operations. */
  endless,
  /** Generates these operations once, in order. */
  sequence,
  /** Generates operations that depend on earlier operations and their results. */
  stateful,
  /** Repeats an operation until it succeeds. */
  untilOk,
  /** Generates nothing for this long. */
  sleep,
  /** Ends a generator after `count` operations. */
  limit,
  /** Ends a generator this long after it was first asked for an operation. */
  timeLimit: forDuration,
  /** Chooses a random generator for each operation. Finished generators drop out. */
  mix,
  /** Runs generators one after another. Each begins when all operations of the previous one have completed. */
  phases,
  /** Gives every worker its own copy of a generator. Workers are spread over the nodes. */
  eachWorker,
};
