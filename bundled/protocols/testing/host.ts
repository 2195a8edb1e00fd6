import { pack, unpack } from 'msgpackr';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type {
  AppliedEntry,
  Consensus,
  ConsensusEffect,
  ConsensusInput,
  ConsensusOptions,
  ConsensusSnapshot,
} from '../consensus.ts';
import type { Disk, DiskWrite } from './disk.ts';
import { Machine } from './machine.ts';

/** Callbacks through which a running node affects its environment. */
export interface HostCallbacks<State, Message> {
  nowMs(): number;
  send(to: NodeId, message: Message): void;
  /** Called when there is a write to sync. */
  wrote(effect: DiskWrite): void;
  applied(entry: AppliedEntry, appliedIndex: number): void;
  restored(snapshot: ConsensusSnapshot, appliedIndex: number): void;
  answered(response: ConsensusResponse): void;
  /** Called after a step, once all effects that need not wait have been executed. */
  stepped?(state: State, input: string): void;
}

export type ConsensusResponse = Extract<
  ConsensusEffect<unknown>,
  { readonly kind: 'proposed' | 'rejected' | 'readable' | 'administered' }
>;

interface HostOptions<State, Message> extends Omit<ConsensusOptions, 'durable' | 'nowMs'> {
  readonly consensus: Consensus<State, Message>;
  readonly disk: Disk;
  /** Entries applied between compactions. */
  readonly compactEvery: number;
  readonly callbacks: HostCallbacks<State, Message>;
}

/**
 * One incarnation of a node. It recovers from its disk, feeds inputs to the protocol and executes
 * the effects by the rules of `core/protocol/protocol.ts`. Effects run in order, and those after a persist,
 * even in later steps, wait until it is durable; only `early` sends may overtake.
 */
export class Host<State, Message> {
  readonly state: State;
  readonly machine = new Machine();
  readonly #options: HostOptions<State, Message>;
  readonly #inbox: ConsensusInput<Message>[] = [];
  #delayed: { readonly after: number; readonly effect: ConsensusEffect<Message> }[] = [];
  #isStepping = false;
  #compactedIndex: number;

  constructor(options: HostOptions<State, Message>) {
    const { consensus, disk, callbacks, self, nodes, seed, settings } = options;
    const durable = roundTrip(disk.durable);
    if (durable.snapshot !== undefined) this.machine.restore(durable.snapshot);
    this.#options = options;
    this.#compactedIndex = this.machine.appliedIndex;
    this.state = consensus.init({ self, nodes, seed, settings, durable, nowMs: callbacks.nowMs() });
  }

  /** Inputs that arise during a step wait until it ends. */
  input(input: ConsensusInput<Message>): void {
    this.#inbox.push(input);
    if (this.#isStepping) return;
    this.#isStepping = true;
    for (let next = this.#inbox.shift(); next !== undefined; next = this.#inbox.shift()) {
      this.#step(next);
    }
    this.#isStepping = false;
  }

  /** Makes all writes up to this number durable, and executes the effects that waited for them. */
  sync(number: number): void {
    this.#options.disk.sync(number);
    const released = this.#delayed.filter(({ after }) => after <= number);
    this.#delayed = this.#delayed.filter(({ after }) => after > number);
    for (const { effect } of released) this.#execute(effect);
    this.input({ kind: 'persisted', number });
  }

  compact(): void {
    this.#compactedIndex = this.machine.appliedIndex;
    this.input({ kind: 'compact', index: this.#compactedIndex, machine: this.machine.snapshot() });
  }

  #step(input: ConsensusInput<Message>): void {
    const { consensus, disk, compactEvery, callbacks } = this.#options;
    for (const effect of consensus.step(this.state, input, callbacks.nowMs())) {
      if (disk.synced === disk.written || mayOvertake(effect)) this.#execute(effect);
      else this.#delayed.push({ after: disk.written, effect });
    }
    if (this.machine.appliedIndex - this.#compactedIndex >= compactEvery) this.compact();
    callbacks.stepped?.(this.state, input.kind);
  }

  #execute(effect: ConsensusEffect<Message>): void {
    const { machine } = this;
    const { consensus, disk, callbacks } = this.#options;
    switch (effect.kind) {
      case 'persist':
      case 'compact':
        disk.write(roundTrip(effect));
        callbacks.wrote(effect);
        return;
      case 'send': {
        const message: unknown = roundTrip(effect.message);
        if (!consensus.isMessage(message)) {
          throw new Error(`expected a valid message, got ${JSON.stringify(message)}`);
        }
        callbacks.send(effect.to, message);
        return;
      }
      case 'apply':
        for (const entry of effect.entries) {
          callbacks.applied(entry, machine.appliedIndex);
          machine.commands.push(entry.command);
        }
        return;
      case 'restore': {
        const before = machine.appliedIndex;
        machine.restore(effect.snapshot);
        this.#compactedIndex = effect.snapshot.index;
        callbacks.restored(effect.snapshot, before);
        return;
      }
      case 'proposed':
      case 'rejected':
      case 'readable':
      case 'administered':
        callbacks.answered(effect);
    }
  }
}

function mayOvertake(effect: ConsensusEffect<unknown>): boolean {
  if (effect.kind === 'persist' || effect.kind === 'compact') return true;
  return effect.kind === 'send' && effect.early === true;
}

/** Encodes and decodes a value, so that what is stored or sent shares nothing with the state. */
function roundTrip<T>(value: T): T {
  return unpack(pack(value)) as T;
}
