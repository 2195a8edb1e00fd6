/**
 * Observes everything that happens in a simulation, in order. Two runs of one seed must produce the
 * same trace.
 */
export interface Trace {
  /** Called when an event starts. Events are numbered from 1. */
  event(number: number, timeNs: number): void;
  /** Called when a random stream yields a number. */
  draw(stream: string, draw: number): void;
  /** Records an action: the actor, the verb and the content. */
  note(who: string, what: string, content: string | Uint8Array): void;
  /**
   * Called when a message is sent, for message diagrams. The returned function is called on every
   * delivery. The message may be read but not retained.
   */
  carries?(from: string, to: string, message: unknown): () => void;
  readonly insight?: MachineObserver;
}

/** Observes the internals of machines. It may read a state, but must not retain or modify it. */
export interface MachineObserver {
  /**
   * Called when a machine is created. `unsynced` describes the data that a power failure could lose
   * at that time, or returns null.
   */
  made(node: string, unsynced: () => string | null): void;
  turned(node: string, state: unknown): void;
  asked?(node: string, command: string): void;
  synced(node: string): void;
  /** Called before `ended` if an exception ends the process. */
  threw(node: string): void;
  /** Called when the process exits, before its disk loses any data. */
  ended(node: string, reason: string): void;
  violationSeen(): void;
  /** Marks the end of the run. Later exits are not caused by faults. */
  over(): void;
}
