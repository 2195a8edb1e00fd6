import type { StackFrame } from '../simulation/stacks.ts';
import type { Node } from './cluster.ts';
import { summarizeLog } from './log-summary.ts';

/** How a node's process ended, unless dtest killed it. */
export interface NodeExit {
  /** Null if a signal ended the process and the world reports no code. */
  readonly code: number | null;
  readonly signal: string | null;
  /** The end of what this process printed. */
  readonly log: string;
  /** A call of this process that a fault had made fail. Only the simulator sees calls. */
  readonly failedCall?: string | undefined;
  /**
   * What it did between that call and its end, if anything: it only changed or synced files
   * (`cleanup`), or it answered a client or a peer and went on running (`service`).
   */
  readonly workAfterFailedCall?: 'cleanup' | 'service' | undefined;
  /** How the way in which dtest runs the process may have ended it, and the remedy, as a clause. */
  readonly interference?: string | undefined;
  /** The stack of the thread that crashed, innermost call first. Only the simulator reads it. */
  readonly stack?: readonly StackFrame[] | undefined;
}

/** One process of a node. Times are ages, because worlds do not know the run's clock. */
export interface Incarnation {
  readonly startedAgoMs: number;
  /** When it first responded to a status request. Absent if it never did. */
  readonly respondedAgoMs?: number;
  /** Absent while the process runs. */
  readonly endedAgoMs?: number;
  /** Present if the process ended although dtest did not stop it. */
  readonly exit?: NodeExit;
  /** Present if the process ended after dtest had asked it to stop. */
  readonly exitAfterStop?: NodeExit;
  /** Present if it was killed although it had long been able to end after SIGTERM. Only the simulator waits that long. */
  readonly endlessShutdown?: { readonly waitedMs: number; readonly log: readonly string[] };
  /** Its child processes that a signal such as SIGSEGV ended. Only the simulator sees them. */
  readonly childCrashes?: readonly { readonly agoMs: number; readonly exit: NodeExit }[];
  /** What it asked the simulator for in vain, and when it first did. */
  readonly gaps?: readonly { readonly agoMs: number; readonly what: string }[];
}

/** A node whose processes dtest starts itself, and whose exits and logs it can therefore see. */
export interface Monitored {
  /** Returns every process of the node so far, oldest first. */
  incarnations(): Promise<readonly Incarnation[]>;
  /**
   * Yields everything that the node has logged, and throws if a part cannot be read. Local nodes
   * continue at `cursor`, and advance it.
   */
  streamLogs(cursor?: LogCursor): AsyncIterable<LogChunk>;
}

/** Text of a log, or an entry of the system's `logs` for which a file was found. */
export type LogChunk = string | { readonly matched: string };

/** By path, how many bytes of a log file have been read. */
export type LogCursor = Map<string, number>;

/** Returns whether the node records the starts and exits of its processes. */
export function isMonitored(node: Node): node is Node & Monitored {
  return 'incarnations' in node;
}

/** A node exited before the cluster was ready. The message ends with lines of its log. */
export class ExitedAtStart extends Error {
  /** As in a shell, 127 also stands for a program that could not be run. Null if there is none. */
  readonly exitCode: number | null;

  constructor(message: string, exitCode: number | null = null) {
    super(message);
    this.exitCode = exitCode;
  }
}

/** Finds an `ExitedAtStart` in an error. A world may combine the errors of several nodes, or add a warning to one. */
export function findExitAtStart(error: unknown): ExitedAtStart | undefined {
  if (error instanceof ExitedAtStart) return error;
  if (error instanceof AggregateError) return error.errors.map(findExitAtStart).find(Boolean);
  return error instanceof Error ? findExitAtStart(error.cause) : undefined;
}

/** Returns `NodeExit.interference` as a remark for the message of an `ExitedAtStart`. */
export function formatInterference(interference: string | undefined): string {
  return interference === undefined ? '' : ` (${interference})`;
}

/** Throws `ExitedAtStart` if the node's process has ended. */
export async function assertRunning(node: Node, name: string = node.id): Promise<void> {
  if (await node.isRunning()) return;
  const exit = isMonitored(node) ? (await node.incarnations()).at(-1)?.exit : undefined;
  const { code = null, signal = null, log = '', interference } = exit ?? {};
  const how = code === null ? `was ended by ${signal}` : `exited with code ${code}`;
  throw new ExitedAtStart(
    `expected ${name} to run, but it ${exit === undefined ? 'exited' : how}${formatInterference(interference)}; its log:\n${summarizeLog(log || (await node.logs()))}`,
    code,
  );
}

/**
 * Declares exits as expected: `'any'`, an exit code (`3` or `'3'`), a signal name (`'SIGABRT'`), or
 * text that occurs in the last log lines (`'lost leadership'`).
 */
export type ExpectedExit = string | number;
