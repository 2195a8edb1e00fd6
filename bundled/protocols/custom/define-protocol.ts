import type { BehaviorInvariant } from '../../../core/protocol/behavior-invariant.ts';
import { type Shape, assertShape, shapes } from '../../../core/options/definitions.ts';
import type { Invariant } from '../../../core/protocol/invariant.ts';
import { isObject } from '../../../core/json.ts';
import type {
  Input,
  Invocation,
  Protocol,
  ProtocolEffect,
  ProtocolStatus,
} from '../../../core/protocol/protocol.ts';
import type { SummarizeState } from '../../../core/protocol/state-summary.ts';
import type { WorkloadDefinition } from '../../../core/workload/workload.ts';

/**
 * A custom protocol. Only `name`, `init` and `step` are required. It responds to each request with a
 * `reply` effect. Without a reply, the client times out.
 */
export interface ProtocolDefinition<State, Message>
  extends
    Pick<Protocol<State, Message>, 'name' | 'init'>,
    Partial<Pick<Protocol<State, Message>, 'wakeAt' | 'counters' | 'isMessage'>>,
    SimulatedSystemDefinition<State, Message> {
  /** Handles one input, updates the state in place, and returns the effects. It must not be `async`. */
  step(state: State, input: Input<Message>, nowMs: number): ProtocolEffect<Message>[];
  /**
   * Handles a client's operation as the history records it, for any workload. Replies then have JSON values.
   * Default: `step` receives the requests of the bundled stores.
   */
  invoke?(
    state: State,
    operation: Invocation & { readonly id: number },
    nowMs: number,
  ): ProtocolEffect<Message>[];
  /**
   * Reports a node's role, leader and progress. Default: no leader, and every node serves requests.
   */
  readonly status?: (state: State) => Partial<ProtocolStatus>;
}

/** How to test a system whose nodes dtest runs itself. */
export interface SimulatedSystemDefinition<State, Message> {
  /** One sentence for reports and `dtest list`. */
  readonly summary?: string;
  /** Number of nodes, unless overridden by `--nodes`. Default: 3. */
  readonly nodes?: number;
  /** The operations that clients may request. Default: read and write. */
  readonly operations?: readonly (ProtocolOperation | (string & {}))[];
  /** Custom workloads, created with `defineWorkload`. The first one is the default. */
  readonly workloads?: readonly WorkloadDefinition[];
  /**
   * Settings for `--set name=value`: either an array of allowed values, with the default first, or
   * a default for a free-form value.
   */
  readonly settings?: Readonly<Record<string, readonly [string, ...string[]] | string | number>>;
  /** By setting, the values among which a seed of a campaign chooses. Default: the setting does not vary. */
  readonly swarm?: Readonly<Record<string, readonly (string | number)[]>>;
  /**
   * The sequential round trips of a typical operation. A campaign then tries more kinds of load, and
   * scales its timeouts to the latency of each seed.
   */
  readonly roundTrips?: number;
  /** Properties of the nodes' states, which the simulator checks after every step. */
  readonly invariants?: readonly Omit<Invariant<State>, 'summary'>[];
  /** Properties of what the nodes send, reply and store, which the simulator checks. */
  readonly behaviorInvariants?: readonly Omit<BehaviorInvariant<Message>, 'summary'>[];
  /** By name, rare states that a campaign should reach. Each is evaluated when a node's process ends. */
  readonly coveragePoints?: Readonly<Record<string, (state: State) => boolean>>;
  /** By name, states in which a node should lose power. The fault `power` waits for them. */
  readonly killPoints?: Readonly<Record<string, (state: State) => boolean>>;
  /** Summarizes a node's state for explanations. Default: its fields. */
  readonly summarizeState?: SummarizeState<State>;
}

/** Without `invoke`, these operations arrive as the requests get, set, cas, append, incr and del, respectively. */
export type ProtocolOperation = 'read' | 'write' | 'cas' | 'append' | 'add-and-get' | 'delete';

export const synchronous: Shape = {
  expected: 'a function that is not async',
  matches: (value) => typeof value === 'function' && value.constructor.name === 'Function',
};

const positiveInteger: Shape = {
  expected: 'a positive integer',
  matches: (value) => Number.isInteger(value) && (value as number) > 0,
};

const invariants: Shape = {
  expected: 'an array of { name, watch }',
  matches: (value) =>
    Array.isArray(value) &&
    value.every(
      (each) => isObject(each) && shapes.name.matches(each.name) && synchronous.matches(each.watch),
    ),
};

const predicates: Shape = {
  expected: 'an object of functions',
  matches: (value) => isObject(value) && Object.values(value).every(synchronous.matches),
};

/** The compiler checks that the list is complete. */
export const systemFields: Readonly<
  Record<keyof SimulatedSystemDefinition<unknown, unknown>, Shape>
> = {
  summary: shapes.text,
  nodes: positiveInteger,
  operations: shapes.names,
  workloads: { expected: 'an array of workloads', matches: Array.isArray },
  settings: shapes.object,
  swarm: {
    expected: 'an object of arrays',
    matches: (value) => isObject(value) && Object.values(value).every(Array.isArray),
  },
  roundTrips: positiveInteger,
  invariants,
  behaviorInvariants: invariants,
  coveragePoints: predicates,
  killPoints: predicates,
  summarizeState: synchronous,
};

/**
 * Defines a custom protocol for `--system ./this-file.ts`. The same step function runs in the
 * simulator, as local processes and in containers. Throws if the definition is invalid.
 */
export function defineProtocol<State, Message>(
  definition: ProtocolDefinition<State, Message>,
): ProtocolDefinition<State, Message> {
  assertShape(definition, 'protocol', {
    required: { name: shapes.name, init: synchronous, step: synchronous },
    optional: {
      ...systemFields,
      invoke: synchronous,
      wakeAt: synchronous,
      status: synchronous,
      counters: synchronous,
      isMessage: synchronous,
    },
  });
  return definition;
}

export function isProtocolDefinition(
  value: unknown,
): value is ProtocolDefinition<unknown, unknown> {
  return typeof value === 'object' && value !== null && 'step' in value && 'init' in value;
}
