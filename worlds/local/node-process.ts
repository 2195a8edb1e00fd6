import { closeSync, openSync } from 'node:fs';
import { type Result, execa } from 'execa';
import type { Lines } from '../../core/system/exchange.ts';
import type { NodeExit } from '../../core/cluster/incarnation.ts';
import { withDeadline } from '../shared/wait.ts';
import { ProcessFamily } from './process-family.ts';
import { type ProcessLister, freezeAndKill } from './process-tree.ts';
import { terminateGroups, waitUntilReaped } from './process-group.ts';
import { type ProcessEntry, processTable } from './process-table.ts';
import type { RecordedProcess } from './run-record.ts';
import { createLineStreams } from './standard-lines.ts';

/** One incarnation of a node, from spawn to exit. */
export interface NodeProcess {
  /** The PID, which is also the process group ID. Undefined if spawning failed. */
  readonly group: number | undefined;
  /** Identifies the process despite PID reuse. Null if it exited before it could be looked up. */
  readonly identity: Promise<RecordedProcess | null>;
  /** Its standard input and output. Null if they were not requested or spawning failed. */
  readonly lines: Lines | null;
  /** Resolves with a description of how it exited. */
  readonly ended: Promise<string>;
  /** Resolves on exit with its status, or with null if dtest stopped it or could not spawn it. */
  readonly ownExit: Promise<Omit<NodeExit, 'log'> | null>;
  /** Resolves on exit with its status if `terminate` had asked for that, and otherwise with null. */
  readonly exitAfterStop: Promise<Omit<NodeExit, 'log'> | null>;
  hasExited(): boolean;
  /** Lists it and the other processes of the node. See `ProcessFamily`. */
  readonly list: ProcessLister;
  /** Sends SIGTERM to its group and to its daemons, and resolves with whether they exited in time. */
  terminate(): Promise<boolean>;
  /** Sends SIGKILL to all processes of the node, and resolves when all have exited. */
  kill(beforeKill?: (list: ProcessLister) => Promise<void>): Promise<void>;
  /** After its exit, waits until the PIDs of the node's other processes are free too. */
  waitUntilReaped(): Promise<void>;
}

export interface NodeProcessOptions {
  readonly command: readonly string[];
  readonly directory: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly logPath: string;
  /**
   * Whether it exchanges messages on its standard streams. If so, only standard error is logged.
   */
  readonly usesStdio?: boolean;
}

const killDeadlineMs = 15_000;

/**
 * Spawns a process in a new session and group, where the terminal's Ctrl-C does not reach it. It
 * writes directly to its log file, so it is independent of this process unless it uses its standard
 * streams for messages.
 */
export function spawnNodeProcess({
  command,
  directory,
  environment,
  logPath,
  usesStdio = false,
}: NodeProcessOptions): NodeProcess {
  const [file = '', ...parameters] = command;
  const log = openSync(logPath, 'a');
  // Execa passes any file descriptor to the child, but its types allow only those up to 9.
  const output = log as 3;
  const family = new ProcessFamily();
  const child = execa(file, parameters, {
    cwd: directory,
    env: { ...environment, ...family.environment },
    detached: true,
    cleanup: false,
    reject: false,
    buffer: false,
    stdin: usesStdio ? 'pipe' : 'ignore',
    stdout: usesStdio ? 'pipe' : output,
    stderr: output,
  });
  closeSync(log);
  child.nodeChildProcess.unref();
  const group = child.pid;
  let hasExited = group === undefined;
  const list: ProcessLister = () => family.list(hasExited ? undefined : group);
  // A wrapper shell exits immediately on SIGTERM, but the program still gets its grace period.
  let terminated = Promise.resolve(true);
  const killedGroups: number[] = [];
  const killAll = async (leader: number, beforeKill?: Parameters<NodeProcess['kill']>[0]) => {
    killedGroups.push(...(await freezeAndKill(list, [leader], beforeKill)));
  };
  // Kills whatever a dead node leaves behind. It is safe to signal the group only now: its ID
  // is reserved while it has members, and may be reused once it has none.
  const gone = new Promise<void>((resolve, reject) => {
    child.nodeChildProcess.once('exit', () => {
      hasExited = true;
      if (group === undefined) resolve();
      else terminated.then(() => killAll(group)).then(resolve, reject);
    });
  });
  gone.catch(() => undefined);
  let isStopped = group === undefined;
  let isTerminated = false;
  const status = child.then(({ exitCode = null, signal = null }) => ({ code: exitCode, signal }));
  const { stdin, stdout } = child;
  return {
    group,
    lines:
      group === undefined || stdin === null || stdout === null
        ? null
        : createLineStreams(stdin, stdout),
    identity: group === undefined ? Promise.resolve(null) : processTable.look(group),
    ended: child.then(describeExit),
    ownExit: status.then((exit) => (isStopped ? null : exit)),
    exitAfterStop: status.then((exit) => (isTerminated ? exit : null)),
    hasExited: () => hasExited,
    list,
    terminate: () => {
      isTerminated ||= !hasExited;
      isStopped ||= !hasExited;
      terminated = hasExited
        ? Promise.resolve(true)
        : list().then((all) => terminateGroups(listRootGroups(all)));
      return terminated;
    },
    kill: async (beforeKill) => {
      if (group === undefined) return;
      isStopped ||= !hasExited;
      if (!hasExited) await killAll(group, beforeKill);
      const message = `expected process ${group} to exit after SIGKILL within ${killDeadlineMs} ms`;
      await withDeadline(gone, killDeadlineMs, () => new Error(message));
    },
    waitUntilReaped: async () => {
      if (group === undefined) return;
      await gone;
      await waitUntilReaped(killedGroups);
    },
  };
}

/** Lists the groups of the command and of its daemons. A server shuts its other children down by itself. */
function listRootGroups(members: readonly ProcessEntry[]): readonly number[] {
  const pids = new Set(members.map(({ pid }) => pid));
  return [...new Set(members.filter(({ parent }) => !pids.has(parent)).map(({ group }) => group))];
}

function describeExit(result: Pick<Result, 'exitCode' | 'signal' | 'originalMessage'>): string {
  const { exitCode, signal, originalMessage } = result;
  if (signal !== undefined) return `was ended by ${signal}`;
  if (exitCode !== undefined) return `exited with code ${exitCode}`;
  return `could not be started: ${originalMessage ?? 'the reason is unknown'}`;
}
