import type { Thrown } from '../../core/cluster/cluster.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { type Protocol, getRoleInfo } from '../../core/protocol/protocol.ts';
import type { Settings } from '../../core/options/settings.ts';
import { DiskErrorExit } from '../../bundled/async-node/simulated/disk-errors.ts';
import type { SimulatedMachine } from '../../bundled/async-node/simulated/machine.ts';
import { type AsyncNodeState, isAsyncProtocol } from '../../bundled/async-node/to-protocol.ts';
import { type Codec, type Loop, createLoop } from '../../bundled/server/loop.ts';
import type { LoopLog } from '../../bundled/server/loop-state.ts';
import { createRoleLogger } from '../../bundled/server/role-logger.ts';
import type { Schedule } from '../../bundled/server/schedule.ts';
import type { Disk } from '../../bundled/server/wal/disk.ts';
import { selectWalOpener } from '../../bundled/server/wal/bugs/index.ts';
import type { Wal } from '../../bundled/server/wal/wal.ts';
import type { MessageInFlight } from './message-codec.ts';

/**
 * A running node process: the real server's loop and WAL on a simulated disk, network and clock.
 */
export interface Process {
  readonly wal: Wal;
  readonly loop: Loop<MessageInFlight>;
  readonly state: unknown;
  readonly isAsync: boolean;
}

export interface ProcessOptions {
  readonly self: NodeId;
  readonly nodes: readonly NodeId[];
  readonly protocol: Protocol<unknown, unknown>;
  readonly settings: Settings;
  readonly seed: number;
  readonly disk: Disk;
  readonly segmentBytes: number;
  readonly schedule: Schedule;
  readonly nowMs: () => number;
  readonly codec: Codec<MessageInFlight>;
  readonly send: (to: NodeId, payload: MessageInFlight) => void;
  readonly log: (level: 'info' | 'warn' | 'error', message: string) => void;
  /** Called with the lines that the user's code logs. */
  readonly print: (line: string) => void;
  /** Called only for an async node. */
  readonly createMachine: () => SimulatedMachine;
  readonly isOver: () => boolean;
  /** Called if the node must exit, because its disk failed or the protocol threw. */
  readonly onEnd: (reason: string) => void;
  readonly onThrow?: ((thrown: Thrown) => void) | undefined;
  /** Called after every persist or compaction is handed to the WAL. */
  readonly onWrite: () => void;
  /** Called after every turn of the loop. */
  readonly onTurn: (process: Process) => void;
}

/**
 * Starts a simulated node's process: recovers its write-ahead log, initializes the protocol and
 * starts its event loop. Rejects if the log is corrupt, where the real server would exit.
 */
export async function startProcess(options: ProcessOptions): Promise<Process> {
  const { protocol, settings, seed, self, nodes, schedule, disk, segmentBytes } = options;
  let process: Process | null = null;
  const { wal, durable, notes } = await selectWalOpener(settings)({
    disk,
    segmentBytes,
    onDurable: (number) => process?.loop.durable(number),
    onFailure: (failure) => options.onEnd(failure.message),
  });
  for (const note of notes) options.log('warn', note);
  const nowMs = options.nowMs();
  const state = protocol.init({ self, nodes, durable, seed, nowMs, settings });
  const logRole = createRoleLogger(
    () => getRoleInfo(protocol, state),
    (level, message, fields) => options.log(level, `${message} ${JSON.stringify(fields)}`),
  );
  const loop = createLoop({
    protocol,
    state,
    schedule,
    log: notifyOnWrite(wal, options.onWrite),
    nowMs: options.nowMs,
    codec: options.codec,
    send: options.send,
    onCrash: ({ error, input }) => {
      const what = error instanceof Error ? (error.stack ?? error.message) : String(error);
      if (error instanceof DiskErrorExit) {
        options.onEnd(`exited after a disk error: ${what}`);
        return;
      }
      options.onThrow?.({ node: self, stack: what, input: JSON.stringify(input).slice(0, 2000) });
      options.onEnd(`the protocol threw: ${what}; input: ${JSON.stringify(input)}`);
    },
    onLog: options.print,
    onTurn: () => {
      logRole();
      if (process !== null) options.onTurn(process);
    },
  });
  const isAsync = isAsyncProtocol<SimulatedMachine>(protocol);
  if (isAsync && !options.isOver()) {
    protocol.attach(state as AsyncNodeState, { ...options.createMachine(), wake: loop.wake });
  }
  process = { wal, loop, state, isAsync };
  return process;
}

function notifyOnWrite(wal: Wal, onWrite: () => void): LoopLog {
  return {
    persist(records) {
      wal.persist(records);
      onWrite();
    },
    compact(snapshot, records) {
      wal.compact(snapshot, records);
      onWrite();
    },
    waitingBytes: () => wal.waitingBytes(),
  };
}
