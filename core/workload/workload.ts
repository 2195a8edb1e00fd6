import type { Checker } from '../verdict/checker.ts';
import type { Key, Op, OpEvent, OpName } from '../history/event.ts';
import type { OpGenerator } from './generator.ts';
import type { History, Operation } from '../history/history.ts';
import type { Json, JsonObject } from '../json.ts';
import type { Rng } from '../math/rng.ts';
import type { Settings } from '../options/settings.ts';
import type { SmokeCase, SmokeTest } from './smoke-test.ts';
import type { Verdict } from '../verdict/verdict.ts';
import type { SimulatedEnvironment } from '../simulation/environment.ts';

/** `maelstrom`: the operations of Maelstrom's workloads, some of which have no key. */
export type Dialect = 'maelstrom';

/**
 * What a workload's numbers are to the store, which may then get texts in their place.
 *
 * - `registers`: no two writes have the same value, and a read returns one of them. It may be empty.
 * - `entries`: the same, but a read returns several, so none may be empty.
 * - `items`: they are stored in another way than by the client's `write`, so `valueSizes` does not apply.
 * - `elements`: the same, but each read returns all of them, so that only a few may be long.
 */
export const valueKinds = ['registers', 'entries', 'items', 'elements'] as const;

/** The operations that clients perform, and the property that their history must satisfy. */
export interface Workload {
  readonly name: string;
  /** One sentence for `dtest list`. */
  readonly summary: string;
  /** Further paragraphs for `dtest list`. */
  readonly details?: readonly string[];
  /** The operations that a system must support. */
  readonly operations: readonly OpName[];
  /** Operations that a system may lack, and the options of the weaker guarantee that is then checked. */
  readonly optional?: {
    readonly operations: readonly OpName[];
    readonly otherwise: PlannedCheckerOptions;
  };
  /** The read-only operations, if they are not named `read`. */
  readonly reads?: readonly OpName[];
  /** Operations of which one must succeed before all others. Shrinking keeps them. */
  readonly setup?: readonly OpName[];
  /** @internal The vocabulary of its operations, if it is not dtest's; `any` if it is the same in all. */
  readonly dialect?: Dialect | 'any';
  /** The kinds of faults to inject if the user names none. Default: `partition` and `kill`. */
  readonly defaultFaults?: readonly string[];
  /**
   * What its numbers are to the store, if `--value-sizes` may send texts in their place: `registers`,
   * `entries` that are read together, queued `items`, or the `elements` of a collection. Default: they
   * must stay numbers, as amounts must.
   */
  readonly values?: 'registers' | 'entries' | 'items' | 'elements';
  /** Whether it checks what each node shows, so that every node gets a client by default. Default: false. */
  readonly asksEveryNode?: boolean;
  /** A campaign adds the workloads with a higher priority first, so give it to those that check more. Default: 0. */
  readonly priority?: number;
  /** @internal Its operations may mean something else to a client, so a campaign tries it even if another workload has them. */
  readonly isAlternative?: boolean;
  /** Creates the generator of the main phase. It may be infinite: the runner stops it in time. */
  readonly generator: (options: WorkloadOptions) => OpGenerator;
  /** Lists the reads that cover every key that clients tried to write, most recently written first. */
  finalReads?(options: WorkloadOptions, history: History): readonly KeyRead[];
  /** The final operations of a workload that needs more than reads, such as draining a queue. */
  readonly finalGenerator?: (options: WorkloadOptions, history: History) => OpGenerator;
  /** Creates the write and the read with which the baseline tests an unused key. */
  readonly probe?: (key: number, value: number) => Probe;
  /** Creates its smoke test. Default: one that is derived from its probe, or else its generator. */
  readonly smokeTest?: (options: WorkloadOptions) => SmokeTest;
  /** @internal Lists further smoke tests, of single operations on unused keys, for `dtest try`. */
  readonly smokeCases?: (options: Pick<WorkloadOptions, 'checkerOptions'>) => readonly SmokeCase[];
  /** Creates the checker of the history. */
  readonly checker: (options: WorkloadOptions) => Checker;
  /** Describes what the checker verifies with these options. */
  readonly guarantee?: (options: WorkloadOptions) => Guarantee;
  /** @internal Absent if its checker is not a registered one, and therefore takes no options. */
  readonly checkerSpec?: CheckerSpec;
  /**
   * Whether clients broke the workload's rules. Shrinking can cause that, because requests no
   * longer follow from responses.
   */
  isMisused?(options: WorkloadOptions, history: History): boolean;
  /**
   * Lists what its operations did not test, for "not tried". `outages` has the times at
   * which nodes with state were stopped and started again. An entry with `isRequired` makes the run `UNKNOWN`.
   */
  readonly listUntried?: (
    options: WorkloadOptions,
    history: History,
    outages: readonly { readonly stopNs: number; readonly startNs: number }[],
  ) => readonly (
    | string
    | { readonly name: string; readonly reason: string; readonly isRequired: boolean }
  )[];
  /** @internal Its operations are a user's, whatever their names. */
  readonly hasCustomOperations?: boolean;
  /** @internal Its generator is a user's. It may end, stop using some operations, or assume an empty system. */
  readonly hasCustomGenerator?: boolean;
  /** @internal Its checker is a user's, and may need the final phase. */
  readonly hasCustomChecker?: boolean;
}

/** The property that a run checks. */
export interface Guarantee {
  /** Absent if the checker's verdicts name it. */
  readonly name?: string;
  /**
   * Present if the guarantee is eventual. Returns whether later final operations could still undo
   * an invalid verdict, as they could a missing element but not a duplicate.
   */
  readonly mayHoldLater?: (verdict: Verdict) => boolean;
  /** Returns whether later final operations could still decide an unknown verdict. Default: false. */
  readonly mayBeDecidedLater?: (verdict: Verdict) => boolean;
  /** @internal Whether clients read far behind the updates on purpose, as the consumers of a long queue do. */
  readonly keepsBacklog?: boolean;
}

/** A read of the recovery check. */
export interface KeyRead {
  readonly op: Op;
  /** The key, or the first of the keys, that it reads. */
  readonly key: Key;
  /** The most certain outcome among the writes to the key: `ok`, then `info`, then `fail`. */
  readonly written: 'ok' | 'info' | 'fail';
}

/** A write and a read whose results are known in advance. */
export interface Probe {
  readonly write: Op;
  readonly read: Op;
  /** The results that `read` may have before the write. */
  readonly before: readonly Json[];
  readonly after: Json;
  /** An operation that the system must reject after the write. */
  readonly rejected?: Op;
}

/** The registered checker that a workload uses. */
export interface CheckerSpec {
  readonly name: string;
  readonly model?: string;
  /** The options that the workload gives it in every run, unless the run has others. */
  readonly options?: JsonObject;
  /** The further registered checkers that it is composed with. */
  readonly otherNames?: readonly string[];
  /** Options that the workload understands in addition to that checker's own. */
  readonly extraOptions: readonly string[];
  /** @internal Whether `staleReads` may also be `followers`, `regular` or `cache`. */
  readonly hasWeakRegisters?: boolean;
}

/** The checker options of a run. The runner itself reads the two that are named here. */
export type PlannedCheckerOptions = JsonObject & {
  /** Only registers support `followers`, `regular` and `cache`. */
  readonly staleReads?: 'forbid' | 'allow' | 'followers' | 'regular' | 'cache';
  /** The deadline for convergence, from the end of the workload. */
  readonly settleMs?: number;
};

/** The options of a run that concern its workload. */
export interface WorkloadOptions {
  /** The number of keys in use at one time. */
  readonly keys: number;
  /** The number of operations after which a new key replaces a key. It keeps each check small. */
  readonly opsPerKey: number;
  /** The first of the unique values that clients write. Default: 1. */
  readonly firstValue?: number;
  /** @internal As in the plan. */
  readonly valueSizes?: readonly number[];
  /** The fraction of reads, from 0 to 1. */
  readonly readRatio: number;
  /** The number of workers, each of which performs one operation at a time. */
  readonly concurrency: number;
  /** Whether the run uses real time, and not the simulator's. Default: false. */
  readonly isRealTime?: boolean;
  /** @internal The operations of the system's client, for a workload that has optional ones. */
  readonly clientOperations?: readonly OpName[];
  /** The number of nodes, if it is known. */
  readonly nodes?: number;
  /** The system's settings. Some of them state its guarantee. */
  readonly settings?: Settings;
  readonly checkerOptions?: PlannedCheckerOptions;
  /** @internal As in the plan. */
  readonly checksMismatches?: boolean;
  /** @internal As in the plan. */
  readonly undeclared?: readonly string[];
  /** @internal As in the plan. */
  readonly conditions?: SimulatedEnvironment;
}

/** A custom workload. It may have any field of a bundled one, and has short forms for some. */
export interface WorkloadDefinition extends Partial<
  Omit<
    Workload,
    | 'operations'
    | 'checker'
    | 'checkerSpec'
    | 'dialect'
    | 'hasCustomOperations'
    | 'hasCustomGenerator'
    | 'hasCustomChecker'
  >
> {
  readonly name: string;
  /**
   * The client's operations, each with its argument: a constant, null for none, or a function that
   * generates it. With a `generator`, an array of their names.
   */
  readonly operations: OperationValues | readonly string[];
  /**
   * The read-only operations. Without a `generator`, they make up `--read-ratio` of all operations.
   * Without a `finalGenerator`, they are run on every key and node at the end.
   */
  readonly reads?: readonly string[];
  /**
   * The sequential specification of one object: the result of `defineModel`, or a name from `dtest
   * list models`.
   */
  readonly model?: string | NamedModel;
  /**
   * A name from `dtest list checkers`, the result of `defineChecker`, an array of these, or a function
   * that creates a checker. All must accept the history.
   */
  readonly checker?: string | Checker | readonly (string | Checker)[] | Workload['checker'];
  /**
   * Checks the final results of each node, up to the first violation. Returns `true`, or a string that
   * describes the violation, or that string as `summary` with an `anomaly` that names the broken rule.
   */
  readonly finalState?: (state: FinalState) => FinalStateResult | Promise<FinalStateResult>;
}

type FinalStateResult = boolean | string | { readonly anomaly: string; readonly summary: string };

export type OperationValues = Readonly<Record<string, Json | ((draw: OperationDraw) => Json)>>;

/** What one node returned in the final phase, and the operations that led to it. */
export interface FinalState {
  /** Absent if the client chooses the nodes itself. */
  readonly node?: string;
  /** The latest successful completion of each final operation: on this node if it has one, or else on another. */
  readonly results: readonly OpEvent[];
  /** All operations of the run. One that is not `ok` or `fail` may or may not have taken effect. */
  readonly operations: readonly Operation[];
}

/** The inputs for generating an operation's argument. The same seed gives the same inputs. */
export interface OperationDraw {
  /** A number that has not been used before, so that a read identifies the write that it saw. */
  readonly fresh: number;
  readonly random: Pick<Rng, 'float' | 'int' | 'pick'>;
  /** The latest result of each operation on this key, from any client. */
  readonly answers: Readonly<Record<string, Json>>;
}

/** The part of a model that code outside the checkers needs. */
export interface NamedModel {
  readonly name: string;
  readonly operations: readonly OpName[];
}
