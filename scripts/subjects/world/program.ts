// The interface between a subject's program and the cluster in which it runs.
import type { Rng } from '../../../core/math/rng.ts';
import type { Clock } from '../../../core/time/clock.ts';
import type { BugName } from '../bugs.ts';
import type { TraitName } from '../traits.ts';
import type { Request, Response } from './http.ts';
import type { Damage, NodeEvent } from './record.ts';

/** The code of all nodes of one cluster. */
export interface Program {
  /** Returns the answer of a node, or undefined to send none. */
  respond(node: string, request: Request): Promise<Response | undefined> | Response | undefined;
  /** Called when a process begins to listen. */
  onStart?(node: string): void;
  onExit?(node: string, how: 'killed' | 'stopped' | 'crashed'): void;
  /** Called after any change of the processes or the links. */
  onChange?(): void;
  /** Called before the cluster is removed. */
  onEnd?(): void;
}

/** What a program sees of its cluster. */
export interface Host {
  readonly nodes: readonly string[];
  readonly clock: Clock;
  /** Differs between any two clusters, as the randomness of real processes does. */
  readonly rng: Rng;
  readonly bug: BugName | undefined;
  /** The longest time that a request or an answer is in flight. */
  readonly maxDelayMs: number;
  has(trait: TraitName): boolean;
  /** Returns the time since the cluster was created. */
  nowMs(): number;
  /** Returns the date on the machine's clock, in ISO 8601. */
  formatNow(): string;
  /** Returns the same for the start of a node's process. */
  formatBootTime(node: string): string;
  /** Returns the node's URL without a path. */
  formatOrigin(node: string): string;
  /** Whether a node has a process, in whatever state. */
  isRunning(node: string): boolean;
  /** Whether both nodes listen, neither is paused, and no link between them is cut. A node may be its own peer. */
  areConnected(one: string, other: string): boolean;
  /** Whether a link between two nodes is cut. */
  isCut(one: string, other: string): boolean;
  log(node: string, message: string): void;
  /** Ends a process with exit code 2, after it has logged the message. */
  crash(node: string, message: string): void;
  recordEvent(kind: NodeEvent['kind'], node: string): void;
  recordDamage(damage: Damage): void;
}
