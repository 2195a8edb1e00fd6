import type { PowerMoment, Thrown } from '../../core/cluster/cluster.ts';
import type { FileSystemRules, SimulatedEnvironment } from '../../core/simulation/environment.ts';
import type { CoveragePoint } from '../../core/protocol/coverage-point.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Protocol } from '../../core/protocol/protocol.ts';
import type { Rng } from '../../core/math/rng.ts';
import type { Settings } from '../../core/options/settings.ts';
import type { Codec } from '../../bundled/server/loop.ts';
import type { Drive } from './drive.ts';
import type { LocalClock } from './local-clock.ts';
import type { DiskHealth, FileChange } from './mounted-disk.ts';
import type { MessageInFlight } from './message-codec.ts';
import type { NodeConnections } from './node-connections.ts';
import type { Process } from './process.ts';
import type { Simulation } from './virtual-time.ts';

export interface MachineOptions {
  readonly id: NodeId;
  readonly nodes: readonly NodeId[];
  readonly simulation: Simulation;
  readonly conditions: SimulatedEnvironment;
  readonly fileSystem?: FileSystemRules | undefined;
  readonly protocol: Protocol<unknown, unknown>;
  readonly settings: Settings;
  readonly rng: Rng;
  readonly codec: Codec<MessageInFlight>;
  readonly connections: NodeConnections;
  readonly send: (to: NodeId, payload: MessageInFlight) => void;
  /** Called after every turn of the node's loop. */
  readonly onTurn: (id: NodeId, state: unknown) => void;
  /** Called after every file sync. */
  readonly onSync?: () => void;
  readonly onFileChange?: (change: FileChange) => void;
  readonly onThrow?: (thrown: Thrown) => void;
  /** Called with the final protocol state when the process exits. */
  readonly onDeath: (state: unknown) => void;
  /** Coverage points at which a power failure can be triggered. */
  readonly moments: readonly CoveragePoint[];
}

/** The mutable state of a machine. */
export interface MachineState {
  readonly options: MachineOptions;
  readonly drive: Drive;
  readonly clock: LocalClock;
  readonly health: DiskHealth;
  readonly log: string[];
  process: Process | null;
  /**
   * Incremented on every start and exit, so that callbacks of one incarnation do not run in the
   * next.
   */
  incarnation: number;
  isUp: boolean;
  isPaused: boolean;
  /** The incarnation whose syncs are stalled, or null. */
  hungIncarnation: number | null;
  /** The incarnation whose power fails at the end of its turn, or null. */
  failingIncarnation: number | null;
  /** The event after which power may fail, and the probability. Null for never. */
  failing: { readonly moment: PowerMoment; readonly share: number } | null;
  /** The coverage point at which power fails once, or null. */
  awaited: CoveragePoint | null;
  /** Callbacks deferred while the process is paused. */
  held: (() => void)[];
  /** Called whenever the process sends a message or reply. */
  readonly sent: () => void;
  /** Called after every completed sync. */
  readonly synced: () => void;
  /** Called with the protocol state after each turn while `awaited` is set. */
  readonly found: (protocolState: unknown) => void;
  /**
   * The errors for status requests and connections while the node is down. They are reused, because
   * creating errors is expensive.
   */
  readonly silent: Error;
  readonly refused: Error;
  /** Listeners for process exit. */
  readonly onEnd: (() => void)[];
}

/** Describes the data that a power failure could lose now, or returns null if there is none. */
export function describeUnsyncedData({ drive, process }: MachineState): string | null {
  const onDrive = drive.unsynced();
  if (onDrive.length > 0) return onDrive.slice(0, 3).join(' and ');
  const bytes = process?.wal.waitingBytes() ?? 0;
  return bytes > 0 ? `${bytes} bytes of its log` : null;
}

/**
 * Wraps a callback so that it is dropped once the process has exited, and deferred while it is
 * paused. A process passes its incarnation explicitly, because it may schedule work after its exit.
 */
export function whileUp(
  state: MachineState,
  act: () => void,
  expectedIncarnation = state.incarnation,
): () => void {
  const guarded = (): void => {
    if (!state.isUp || expectedIncarnation !== state.incarnation) return;
    if (state.isPaused) state.held.push(guarded);
    else act();
  };
  return guarded;
}

/**
 * Wraps a callback so that it is dropped if the process has exited or its disk is stalled, and
 * deferred while the process is paused.
 */
export function unlessHung(
  state: MachineState,
  act: () => void,
  expectedIncarnation: number,
): () => void {
  return whileUp(
    state,
    () => (state.hungIncarnation === expectedIncarnation ? undefined : act()),
    expectedIncarnation,
  );
}
