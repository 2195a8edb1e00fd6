import type { ConsensusEffect, ConsensusInput, ConsensusOptions } from '../consensus.ts';
import type { RaftMessage } from '../raft/messages.ts';
import { raft } from '../raft/raft.ts';
import { mergeRegisterStorage } from './records.ts';
import type { RegisterStorage, RegisterState, ViewState } from './state.ts';
import type { StepContext } from './step-context.ts';
import { type RegisteredView, isViewCommand, initialView, applyViewCommand } from './view.ts';

/** Log records of the register between snapshots. */
const maxRecords = 500;

/**
 * Initializes the view register, the replicated record of the current view. All nodes replicate it
 * with Raft, so a majority can change the view regardless of its members.
 */
export function openRegister(options: ConsensusOptions, kept: RegisterStorage): RegisterState {
  const { heartbeatMs, electionMs } = options.settings;
  const settings = {
    ...(heartbeatMs === undefined ? {} : { heartbeatMs }),
    ...(electionMs === undefined ? {} : { electionMs }),
  };
  return {
    raft: raft.init({ ...options, settings, durable: kept }),
    latest:
      kept.snapshot === undefined ? initialView(options.nodes) : parseView(kept.snapshot.machine),
    kept,
    writes: [],
    ownWrites: 0,
    watchingSinceMs: undefined,
    reports: {},
    heardMs: {},
    proposedIndex: 0,
  };
}

/** Passes an input to the register's Raft instance, and adds the resulting effects to the step. */
export function stepRegister(context: StepContext, input: ConsensusInput<RaftMessage>): void {
  const { register } = context.state;
  for (const effect of raft.step(register.raft, input, context.nowMs))
    handleRaftEffect(context, effect);
}

/**
 * Ticks the Raft instance that replicates the current view, if it is due. It ticks up to twice,
 * because a tick that flushes deferred work does not also run the timers.
 */
export function tickRegister(context: StepContext): void {
  for (let ticks = 0; ticks < 2; ticks++) {
    if (context.nowMs >= raft.wakeAt(context.state.register.raft))
      stepRegister(context, { kind: 'tick' });
  }
}

/**
 * Tells the view register's Raft instance which of its writes are durable, given that the node's
 * disk writes up to `number` are synced.
 */
export function onRegisterPersisted(context: StepContext, number: number): void {
  const { writes } = context.state.register;
  const done = writes.filter((write) => write.number <= number);
  const last = done.at(-1);
  if (last === undefined) return;
  writes.splice(0, done.length);
  stepRegister(context, { kind: 'persisted', number: last.own });
}

/** Compacts the register's log if it has grown long enough. */
export function compactRegister(context: StepContext): void {
  const { raft: state, kept, latest } = context.state.register;
  if (kept.records.length < maxRecords) return;
  const machine = JSON.stringify(latest);
  stepRegister(context, { kind: 'compact', index: state.appliedIndex, machine });
}

function handleRaftEffect(context: StepContext, effect: ConsensusEffect<RaftMessage>): void {
  const { state, register: effects } = context;
  const { register } = state;
  switch (effect.kind) {
    case 'persist':
      persistRegister(context, { records: effect.records });
      return;
    case 'compact':
      persistRegister(context, { snapshot: effect.snapshot, records: effect.records });
      return;
    case 'send': {
      const message = { kind: 'register', message: effect.message } as const;
      effects.push({ ...effect, message });
      return;
    }
    case 'apply':
      for (const { command } of effect.entries) {
        if (isViewCommand(command)) register.latest = applyViewCommand(register.latest, command);
      }
      return;
    case 'restore':
      register.latest = parseView(effect.snapshot.machine);
      return;
    case 'proposed':
      register.proposedIndex = effect.index;
      return;
    case 'rejected':
    case 'administered':
    case 'readable':
  }
}

function persistRegister({ state, register: effects }: StepContext, kept: RegisterStorage): void {
  const { register, disk } = state;
  register.kept = mergeRegisterStorage(register.kept, kept);
  disk.written += 1;
  register.ownWrites += 1;
  register.writes.push({ number: disk.written, own: register.ownWrites });
  effects.push({ kind: 'persist', records: [{ kind: 'register', ...kept }] });
}

function parseView(machine: string): RegisteredView {
  return JSON.parse(machine) as RegisteredView;
}

/**
 * Returns whether this node is the view manager (the register's Raft leader), or else which node
 * is.
 */
export function findViewManager({ register }: ViewState): { isSelf: boolean; other?: string } {
  const { role, leader } = raft.status(register.raft);
  if (role === 'leader') return { isSelf: true };
  return leader === undefined ? { isSelf: false } : { isSelf: false, other: leader };
}
