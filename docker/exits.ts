import { constants } from 'node:os';
import type Docker from 'dockerode';
import type { Node } from '../core/cluster/cluster.ts';
import type { Monitored, NodeExit } from '../core/cluster/incarnation.ts';
import type { StartKind } from '../core/cluster/incarnation-start.ts';
import { type IncarnationRecord, createIncarnationLog } from '../worlds/local/incarnation-log.ts';
import { demultiplex } from './demultiplex.ts';

/**
 * Finds out whether a node's container exited by itself. Docker keeps the status of the last exit
 * until the next start, so it is enough to look before dtest starts or stops the container.
 */
export interface ExitTracker {
  /** Prepares and starts the container with the given functions, and records that. */
  recordStart(
    prepare: (kind: StartKind) => Promise<void>,
    start: () => Promise<unknown>,
  ): Promise<void>;
  /** Must be called before dtest stops the container. */
  expectExit(): Promise<void>;
  /** Must be called when the container has ended after a request to stop. */
  recordStop(): Promise<void>;
  readonly incarnations: Monitored['incarnations'];
  readonly getStart: NonNullable<Node['getStart']>;
  readonly recordWipe: () => void;
}

/** Enough lines for the stack trace of an uncaught exception. */
const maxLogLines = 2000;
/** Docker's init process reports death by signal N as the exit code 128 + N. */
const signalCodeBase = 128;

/** Tracks whether a node's container exits without being stopped by dtest. */
export function trackExits(container: () => Docker.Container): ExitTracker {
  const log = createIncarnationLog();
  /** The incarnation that should be running. */
  let current: IncarnationRecord | undefined;
  /** The incarnation that was running at the last call of `expectExit`. */
  let ending: IncarnationRecord | undefined;
  /** Counts the calls of `expectExit`, to notice one during a start. */
  let stops = 0;

  const recordOwnExit = async (): Promise<void> => {
    const record = current;
    if (record === undefined) return;
    const { State: state } = await container().inspect();
    if (state.Running || record !== current) return;
    current = undefined;
    // The daemon's clock may differ from ours, so only its durations are used.
    const lifetimeMs = Date.parse(state.FinishedAt) - Date.parse(state.StartedAt);
    record.endedMs = Math.min(performance.now(), record.startedMs + Math.max(0, lifetimeMs));
    record.exit = readExit(container(), state);
    await record.exit;
  };
  return {
    getStart: log.getStart,
    recordWipe: log.recordWipe,
    async recordStart(prepare, start) {
      await recordOwnExit();
      const kind = log.getNextKind();
      await prepare(kind);
      const stopsBefore = stops;
      await start();
      if (current !== undefined) return;
      const record = log.recordStart(kind);
      if (stops === stopsBefore) current = record;
      else record.endedMs = record.startedMs;
    },
    async expectExit() {
      await recordOwnExit();
      stops += 1;
      if (current !== undefined) current.endedMs = performance.now();
      ending = current;
      current = undefined;
    },
    async recordStop() {
      const record = ending;
      if (record === undefined) return;
      const { State: state } = await container().inspect();
      record.endedMs = performance.now();
      record.exitAfterStop = readExit(container(), state);
      await record.exitAfterStop;
    },
    async incarnations() {
      await recordOwnExit();
      return log.list();
    },
  };
}

async function readExit(
  container: Docker.Container,
  { ExitCode: code, StartedAt }: Docker.ContainerInspectInfo['State'],
): Promise<NodeExit> {
  const since = Date.parse(StartedAt) / 1000 - 0.5;
  const log = await container
    .logs({ stdout: true, stderr: true, follow: false, since, tail: maxLogLines })
    .then(demultiplex, () => '');
  const signals = Object.entries(constants.signals);
  const [signal = null] = signals.find(([, number]) => signalCodeBase + number === code) ?? [];
  return { code, signal, log };
}
