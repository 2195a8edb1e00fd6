import type {
  Effect,
  Input,
  Protocol,
  ProtocolOptions,
  Reply,
} from '../../core/protocol/protocol.ts';
import type { Outputs, Program, Start } from './platform.ts';

/** Runs the program of one start of a node: in a simulated context, or natively. */
export interface Runtime {
  /** Undefined until the bundle has been evaluated. */
  readonly program: Program | undefined;
  /** Delivers an input, if there is one, and may run what else is due. Throws if the program has crashed. */
  advance(deliver: ((program: Program) => void) | undefined): void;
  wakeAt(): number;
}

/** The state of an async node, as the server and the simulator hold it. */
export interface AsyncNodeState {
  readonly options: ProtocolOptions;
  readonly effects: Effect<unknown>[];
  runtime: Runtime | undefined;
  isStepping: boolean;
}

/** What a world gives an async node once its loop exists. `wake` causes a step. */
export type Attachment<Machine> = Machine & { readonly wake: () => void };

/** A protocol that also acts between its steps. */
export interface AsyncProtocol<Machine> extends Protocol<AsyncNodeState, unknown> {
  attach(state: AsyncNodeState, attachment: Attachment<Machine>): void;
}

/** Whether the world must call `attach`. A world receives only protocols that were made for its machines. */
export function isAsyncProtocol<Machine>(protocol: object): protocol is AsyncProtocol<Machine> {
  return 'attach' in protocol;
}

/**
 * Presents an async node as a step function, so that the server, the invariants and the faults treat it
 * like any other protocol. Its sends and replies never wait for the disk: awaiting a write is its own job.
 */
export function toAsyncProtocol<Machine>(
  name: string,
  startRuntime: (
    outputs: Outputs,
    machine: Attachment<Machine>,
    options: ProtocolOptions,
  ) => Runtime,
): AsyncProtocol<Machine> {
  return {
    name,
    takesInvocations: true,
    init: (options) => ({ options, effects: [], runtime: undefined, isStepping: false }),
    attach(state, machine) {
      state.runtime = startRuntime(createOutputs(state, machine.wake), machine, state.options);
    },
    step(state, input) {
      state.isStepping = true;
      state.runtime?.advance(toDelivery(input));
      state.isStepping = false;
      return state.effects.splice(0);
    },
    wakeAt: ({ runtime }) => runtime?.wakeAt() ?? 0,
    status: ({ runtime }) => ({
      term: 0,
      commitIndex: 0,
      appliedIndex: 0,
      role: 'other',
      ...runtime?.program?.status(),
    }),
    counters: () => ({}),
    isMessage: (value): value is unknown => value !== undefined,
  };
}

function createOutputs(state: AsyncNodeState, wake: () => void): Outputs {
  const { self, nodes, settings, durable } = state.options;
  const emit = (effect: Effect<unknown>): void => {
    if (state.effects.push(effect) === 1 && !state.isStepping) wake();
  };
  return {
    start: JSON.stringify({ self, nodes, settings, records: durable.records } satisfies Start),
    send: (to, message) => emit({ kind: 'send', to, message: JSON.parse(message), early: true }),
    reply: (id, reply) =>
      emit({ kind: 'reply', id, reply: JSON.parse(reply) as Reply, early: true }),
    persist: (record) => emit({ kind: 'persist', records: [JSON.parse(record)] }),
  };
}

function toDelivery(input: Input<unknown>): ((program: Program) => void) | undefined {
  switch (input.kind) {
    case 'message':
      return (program) => program.receive(input.from, JSON.stringify(input.message));
    case 'request':
      return (program) => program.request(input.id, JSON.stringify(input.request));
    case 'persisted':
      return (program) => program.persisted(input.number);
    case 'tick':
    case 'cancel':
      return undefined;
  }
}
