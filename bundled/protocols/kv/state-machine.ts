import type { Reply } from '../../../core/protocol/protocol.ts';
import { type KvCommand, type KvMachine, applyCommand, emptyMachine, readKey } from './machine.ts';
import { restoreSnapshot, takeSnapshot } from './snapshot.ts';

/** A replicated state machine. Its behavior must depend only on the log. */
export interface StateMachine<State extends KvMachine = KvMachine> {
  empty(): State;
  /** Applies the command at log index `index`. */
  apply(state: State, index: number, command: KvCommand): Reply;
  read(state: State, key: string): Reply;
  /** Serializes the state as a byte string. */
  takeSnapshot(state: State): string;
  restoreSnapshot(bytes: string): State;
}

/** The plain key-value state machine. */
export const kvStateMachine: StateMachine = {
  empty: emptyMachine,
  apply: applyCommand,
  read: readKey,
  takeSnapshot,
  restoreSnapshot,
};
