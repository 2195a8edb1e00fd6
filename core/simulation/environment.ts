import type { Sweep } from './storage-calls.ts';

/** An inclusive range of milliseconds to sample from. */
export type RangeMs = readonly [low: number, high: number];

/**
 * The behavior of the simulated environment in the absence of faults. Rates are probabilities from
 * 0 to 1. The run's seed determines all values, and its plan records them.
 */
export interface SimulatedEnvironment {
  readonly network: NetworkBehavior;
  readonly disk: DiskBehavior;
  readonly clocks: ClockBehavior;
  /** Present if the goroutines of a Go program run in random order, and yield at locks. */
  readonly goroutines?: GoroutineBehavior;
  /** Present if the nodes of a Go program run a build with the race detector. */
  readonly detectsRaces?: true;
  /** Present if the clients of a program send in bursts, at the same mean rate. */
  readonly burstPeriodMs?: number;
  /** Present if the files that a program has written before the workload are durable, as in an old cluster. */
  readonly isStartSaved?: true;
  /** Present if the first node of a program crashes during its very first start. */
  readonly firstStartCrash?: FirstStartCrash;
  /** Present if the power losses of a program's ambushes aim at a share of its kinds of storage calls. */
  readonly sweep?: Sweep;
}

export interface FirstStartCrash {
  /** The crash follows the first storage call of this many kinds. There is none if the start has fewer. */
  readonly kindOfCall: number;
  /** Otherwise the process is killed. */
  readonly losesPower: boolean;
}

export interface GoroutineBehavior {
  /** The fraction of the calls of `Lock` in the source before which a goroutine may also stall. */
  readonly stallingLocks: number;
  readonly maxStallMs: number;
}

export interface NetworkBehavior {
  /** The one-way delay, sampled for each message. */
  readonly delayMs: RangeMs;
  /** The fraction of messages that are lost. */
  readonly loss: number;
  /** The fraction of messages that arrive twice. */
  readonly duplication: number;
  /** The fraction of messages that are delayed by `slowMs` and overtaken by later ones. */
  readonly reordering: number;
  readonly slowMs: RangeMs;
  /** Whether a cut link buffers messages and delivers them after healing, as TCP would. */
  readonly holds: boolean;
}

export interface DiskBehavior {
  /** How long a sync takes. */
  readonly syncMs: RangeMs;
  /** The size at which a log segment is closed. Small segments create many files. */
  readonly segmentBytes: number;
}

export interface ClockBehavior {
  /** The maximum drift of a clock: 0.01 is one percent fast or slow. */
  readonly drift: number;
  /** When the wall clocks start, in ISO 8601. Default: 15 January 2027. */
  readonly date?: string;
}

/** What a power loss can leave of a simulated program's files: only what ext4 or XFS can, or all that POSIX allows. */
export type FileSystemRules = 'ext4' | 'posix';

/** The time scale of a simulated program in which no election was seen. */
export const defaultElectionMs = 1000;
