import type { NodeId } from '../../../core/node-id.ts';
import type {
  AppliedEntry,
  Consensus,
  ConsensusEffect,
  ConsensusInput,
  ConsensusSnapshot,
} from '../consensus.ts';
import type { Disk, DiskWrite } from './disk.ts';
import type { Machine } from './machine.ts';

/** Callbacks through which a running node affects its environment. */
export interface HostCallbacks<Message> {
  nowMs(): number;
  send(to: NodeId, message: Message): void;
  /** Called when there is a write to sync. */
  wrote(effect: DiskWrite): void;
  applied(entry: AppliedEntry, appliedIndex: number): void;
  restored(snapshot: ConsensusSnapshot, appliedIndex: number): void;
  answered(answer: ConsensusResponse): void;
  /** Called after a step, once all effects that need not wait have been executed. */
  stepped(input: string): void;
}

export type ConsensusResponse = Extract<
  ConsensusEffect<unknown>,
  { readonly kind: 'proposed' | 'rejected' | 'readable' | 'administered' }
>;

export interface HostOptions<State, Message> {
  readonly consensus: Consensus<State, Message>;
  readonly state: State;
  readonly disk: Disk;
  readonly machine: Machine;
  /** Entries applied between compactions; 0 for never. */
  readonly compactEvery: number;
  /**
   * Simulates encoding and decoding, so that stored and sent values share nothing with the state.
   */
  readonly copy: <T>(value: T) => T;
  readonly outlets: HostCallbacks<Message>;
}

/** One incarnation of a node, which steps the protocol and executes its effects. */
export interface Host<State, Message> {
  readonly state: State;
  input(input: ConsensusInput<Message>): void;
  /** Reports that all writes up to this number are durable. */
  synced(number: number): void;
  /** Returns the number of effects that wait for the disk. */
  waiting(): number;
}

interface HostState<State, Message> extends HostOptions<State, Message> {
  readonly inbox: ConsensusInput<Message>[];
  delayed: { readonly after: number; readonly effect: ConsensusEffect<Message> }[];
  busy: boolean;
  compactedIndex: number;
}

/**
 * Creates a test host that feeds inputs to one node's protocol and executes its effects by the
 * rules of `core/protocol.ts`. Effects run in order, and those after a persist, even in later
 * steps, wait until it is durable; only `early` sends may overtake.
 */
export function createHost<State, Message>(
  options: HostOptions<State, Message>,
): Host<State, Message> {
  const compactedIndex = options.machine.appliedIndex;
  const running = { ...options, inbox: [], delayed: [], busy: false, compactedIndex };
  const host: HostState<State, Message> = running;
  return {
    state: host.state,
    waiting: () => host.delayed.length,
    input(input) {
      host.inbox.push(input);
      drain(host);
    },
    synced(number) {
      host.disk.sync(number);
      const free = host.delayed.filter((each) => each.after <= number);
      host.delayed = host.delayed.filter((each) => each.after > number);
      for (const each of free) executeEffect(host, each.effect);
      host.inbox.push({ kind: 'persisted', number });
      drain(host);
    },
  };
}

/** Inputs that arise during a step wait until it ends. */
function drain<State, Message>(host: HostState<State, Message>): void {
  if (host.busy) return;
  host.busy = true;
  for (let next = host.inbox.shift(); next !== undefined; next = host.inbox.shift()) {
    step(host, next);
  }
  host.busy = false;
}

function step<State, Message>(
  host: HostState<State, Message>,
  input: ConsensusInput<Message>,
): void {
  const { consensus, state, disk, outlets } = host;
  for (const effect of consensus.step(state, input, outlets.nowMs())) {
    if (disk.synced === disk.written || mayOvertake(effect)) executeEffect(host, effect);
    else host.delayed.push({ after: disk.written, effect });
  }
  compactWhenDue(host);
  outlets.stepped(input.kind);
}

function mayOvertake(effect: ConsensusEffect<unknown>): boolean {
  if (effect.kind === 'persist' || effect.kind === 'compact') return true;
  return effect.kind === 'send' && effect.early === true;
}

function executeEffect<State, Message>(
  host: HostState<State, Message>,
  effect: ConsensusEffect<Message>,
): void {
  const { machine, outlets } = host;
  switch (effect.kind) {
    case 'persist':
    case 'compact':
      host.disk.write(host.copy(effect));
      outlets.wrote(effect);
      return;
    case 'send':
      outlets.send(effect.to, effect.message);
      return;
    case 'apply':
      for (const entry of effect.entries) {
        outlets.applied(entry, machine.appliedIndex);
        machine.apply(entry);
      }
      return;
    case 'restore': {
      const before = machine.appliedIndex;
      machine.restore(effect.snapshot);
      host.compactedIndex = effect.snapshot.index;
      outlets.restored(effect.snapshot, before);
      return;
    }
    case 'proposed':
    case 'rejected':
    case 'readable':
    case 'administered':
      outlets.answered(effect);
  }
}

function compactWhenDue<State, Message>(host: HostState<State, Message>): void {
  const { compactEvery, machine } = host;
  const index = machine.appliedIndex;
  if (compactEvery === 0 || index - host.compactedIndex < compactEvery) return;
  host.compactedIndex = index;
  host.inbox.push({ kind: 'compact', index, machine: machine.snapshot() });
}
