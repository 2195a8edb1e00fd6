import type { Key, OpName } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import type { VersionHint } from './versioning.ts';
import type { ObjectView, RegisterView } from './view.ts';

/**
 * One operation as a sequential object sees it: its input, and what is known of its output.
 * - `ok`: it happened, with `output`.
 * - `info`: it may have happened, and its output is unknown. A model returns every state that it
 *   may lead to, and at least one: an operation that can have no effect keeps the state.
 * - `fail`: it found the object in a state in which it had to fail. Only a failed `cas` comes here,
 *   and only if failures count as assertions.
 */
export interface ModelOperation {
  /**
   * The process, for objects that track their holder. An indeterminate process's number is never reused.
   */
  readonly process: number;
  readonly op: OpName;
  readonly key: Key | null;
  readonly input: Json;
  readonly output: Json;
  readonly phase: 'ok' | 'fail' | 'info';
}

/**
 * The sequential specification of an object, based on `Model` and `NondeterministicModel` of
 * Porcupine 1.3.0 (MIT, © Anish Athalye and contributors). `step` must be pure. The hooks after
 * `partition` are optional: they speed up a check and never change its verdict. The tests verify
 * this against `brute-force.ts`, which uses none of them.
 */
export interface Model<State = unknown> {
  readonly name: string;
  /** One sentence for `dtest list`. */
  readonly summary: string;
  readonly operations: readonly OpName[];
  readonly usage?: ModelUsage;
  readonly init: State;
  /** Lets a worker thread recreate this model. Absent for a custom model. */
  readonly origin?: ModelOrigin;
  /**
   * Returns all possible next states; none if the operation cannot have this output in this state.
   */
  step(state: State, operation: ModelOperation): readonly State[];
  /** Returns a key that is equal exactly for equal states. */
  stateKey(state: State): string | number;
  /**
   * Returns the name of the operation's partition, usually its key; null for the whole object. A
   * history is linearizable if and only if each partition is (Herlihy and Wing 1990, theorem 1, and
   * Horn and Kroening 2015, "Faster linearizability checking via P-compositionality").
   */
  partition(operation: ModelOperation): string | null;
  /** True if the operation changes none of the states in which it is possible. */
  readOnly?(operation: ModelOperation): boolean;
  /**
   * True if the operation is possible in every state, and its next states do not depend on the
   * state.
   */
  blind?(operation: ModelOperation): boolean;
  /**
   * The only state in which the operation is possible, such as the one that a read returned; null
   * if there may be several. The search then need not call `step` for the others.
   */
  onlyFrom?(operation: ModelOperation): { readonly state: State } | null;
  /** Returns a string that is equal for operations with the same `step`, if both take effect. */
  effect?(operation: ModelOperation): string;
  /**
   * Marks indeterminate operations that can be omitted because no other operation could observe
   * them.
   */
  unobservable?(operations: readonly ModelOperation[]): readonly boolean[];
  /**
   * Returns the tokens that link operations for shrinking. A linearizable history must stay
   * linearizable after removing all operations that share a token, directly or transitively.
   * Returns null for an operation that must stay.
   */
  tokens?(operation: ModelOperation): readonly string[] | null;
  /**
   * Maps the operation to one on a standard object, such as a register or queue, which has
   * specialized algorithms and explanations. Returns null if it is not one. The view must not
   * depend on other operations.
   */
  view?(operation: ModelOperation): ObjectView | null;
  /** Lets the checker follow the versions or revisions in the results, instead of trying all orders. */
  readonly versioning?: Versioning<State>;
  /** For explanations only: the initial value and the view of a key that is used as a plain register. */
  readonly asRegister?: {
    readonly init: Json;
    readonly view: (operation: ModelOperation) => RegisterView | null;
  };
  describeOperation(operation: ModelOperation): string;
  describeState(state: State): string;
}

/**
 * Describes an object whose updates are numbered. The checker verifies each order that it derives from
 * this with `step`, so a wrong hint can cost time, but cannot give a wrong verdict.
 */
export interface Versioning<State = unknown> {
  /** Returns the version of a state. Every step keeps it, or adds one to it. */
  ofState(state: State): number;
  /** Returns null for an operation that breaks this rule, such as one that resets the version. */
  ofOperation(operation: ModelOperation): VersionHint | null;
  /**
   * Makes the hints a part of the specification, so that a history that contradicts them is invalid
   * without a search. They must then hold for every `step`. Default: false.
   */
  readonly isGuaranteed?: boolean;
  /**
   * @internal Present if a step may add any amount to the version. A state may then have only a lower
   * bound, which a read can narrow. Returns the state with exactly this version, if that is possible.
   */
  assumeVersion?(state: State, version: number): readonly State[];
  /**
   * @internal Returns a faster model that gives the same verdict on exactly these operations. It may
   * reject a step because of a later result.
   */
  readonly specialize?: (
    operations: readonly ModelOperation[],
    isCompleted: (at: number) => boolean,
  ) => Model<State>;
}

/** Whether a search may assume that an operation leaves the model's state as it is. */
export function keepsState(model: Model, operation: ModelOperation): boolean {
  return model.versioning?.assumeVersion === undefined && model.readOnly?.(operation) === true;
}

/** How to use a model, for `dtest list` and docs/reference/checkers.md. */
export interface ModelUsage {
  /** The input and output of each operation: `push element; pop → element, null when empty`. */
  readonly exchanges: string;
  /** The values that `--init` takes, and the default. */
  readonly initial: string;
  /** The histories that a monitor decides in polynomial time; absent if all need a search. */
  readonly monitored?: string;
  /** A sentence on when to choose this model. */
  readonly advice?: string;
}

/** The name and the initial value of a registered model. */
export interface ModelOrigin {
  readonly name: string;
  readonly init?: Json;
}

/**
 * The options of a registered model. `init` is the initial value, in the form that the model
 * documents.
 */
export interface ModelOptions {
  readonly init?: Json;
}

/** A model's registry entry. */
export interface ModelEntry {
  readonly name: string;
  readonly summary: string;
  readonly operations: readonly OpName[];
  readonly usage?: ModelUsage;
  /** Throws if `init` is not what the model documents. */
  readonly create: (options?: ModelOptions) => Model;
}

/** Creates a model from a name and an initial value, or its default if that is undefined. */
export type ModelFactory<State> = (init: Json | undefined, name: string) => Model<State>;

/** Creates a model's registry entry. The models that it creates have their `origin` set. */
export function modelEntry<State>(name: string, make: ModelFactory<State>): ModelEntry {
  const { summary, operations, usage } = make(undefined, name);
  return {
    name,
    summary,
    operations,
    ...(usage === undefined ? {} : { usage }),
    create: ({ init } = {}) => {
      const origin = init === undefined ? { name } : { name, init };
      return { ...(make(init, name) as Model), origin };
    },
  };
}
