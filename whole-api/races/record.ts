// What the races of a run have seen.
import type { Race } from '../../core/api/script.ts';
import type { StackGroup } from '../../core/simulation/stacks.ts';
import type { Execution } from '../../runner/execution.ts';
import type { Exchange } from '../observations/transcript.ts';
import type { Hold } from './contest.ts';
import type { HarmfulOutcome, Note, Order } from './outcomes.ts';

/** A harmful outcome that no control run has confirmed yet. Its race has the rule and the schedule. */
export interface Suspicion {
  readonly race: Race;
  readonly outcome: HarmfulOutcome;
  /** Whether other pairs have had an outcome with the same rule. */
  hasOtherPairs: boolean;
}

/** The races that a run has generated. */
export interface RaceSearch {
  readonly kind: 'search';
  /** The pairs that were raced, and those among them of which a read has found an object. */
  readonly pairs: number;
  readonly observedPairs: number;
  readonly attempts: number;
  readonly acceptedWrites: number;
  /** The operations that were accepted, or whose answers were compared. */
  readonly operations: ReadonlySet<string>;
  /** The number of attempts with each harmless outcome. */
  readonly notes: ReadonlyMap<Note, number>;
  readonly suspicions: readonly Suspicion[];
  /** Present if the node has stopped serving between two races. */
  readonly problem: string | undefined;
}

/** An attempt whose outcome has recurred, and has passed every control. */
export interface Witness {
  readonly race: Race;
  readonly outcome: HarmfulOutcome;
  readonly exchanges: ReadonlyMap<number, Exchange>;
  readonly serial: ReadonlyMap<Order, ReadonlyMap<number, Exchange>>;
  readonly hold: Hold | undefined;
  /** The threads that wait for a lock, if the node no longer answers. */
  readonly blocked: readonly StackGroup[];
  /** The operation that goes on working after its answer, if one does. No order is then serial. */
  readonly lateOperation: string | undefined;
  readonly hits: number;
  readonly attempts: number;
}

/** The race that a plan has listed. */
export type RaceRepetition =
  | { readonly kind: 'confirmed'; readonly witness: Witness }
  /** What looked harmful also occurs in a serial order, or passes by itself. */
  | { readonly kind: 'explained'; readonly attempts: number }
  /** It has not recurred, or too seldom to be told from noise. */
  | { readonly kind: 'unconfirmed'; readonly hits: number; readonly attempts: number }
  | { readonly kind: 'unusable'; readonly reason: string; readonly isSteady: boolean };

export type RaceRecord =
  | RaceSearch
  | RaceRepetition
  | { readonly kind: 'skipped'; readonly reason: string };

export interface RacedExecution extends Execution {
  /** Undefined if the plan has listed other steps, or the run has ended before its races. */
  readonly races: RaceRecord | undefined;
}

export function getRaces(execution: Execution): RaceRecord | undefined {
  return (execution as Partial<RacedExecution>).races;
}
