import { closeSync, openSync } from 'node:fs';
import type { Lines } from '../../core/system/exchange.ts';
import { withDeadline } from '../shared/wait.ts';
import { ProcessFamily } from './process-family.ts';
import { type ProcessLister, freezeAndKill } from './process-tree.ts';
import { terminateGroups } from './process-group.ts';
import { type ProcessEntry, processTable } from './process-table.ts';
import type { RecordedProcess } from './run-record.ts';
import { type ExitStatus, type Leader, spawnLeader } from './spawn/spawn.ts';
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
  readonly ownExit: Promise<ExitStatus | null>;
  /** Resolves on exit with its status if `terminate` had asked for that, and otherwise with null. */
  readonly exitAfterStop: Promise<ExitStatus | null>;
  hasExited(): boolean;
  /** Lists it and the other processes of the node. See `ProcessFamily`. */
  readonly list: ProcessLister;
  /** Sends SIGTERM to its group and to its daemons, and resolves with whether they exited in time. */
  terminate(): Promise<boolean>;
  /** Sends SIGKILL to all processes of the node, and resolves when all have exited and been reaped. */
  kill(beforeKill?: (list: ProcessLister) => Promise<void>): Promise<void>;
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
export async function spawnNodeProcess({
  command,
  directory,
  environment,
  logPath,
  usesStdio = false,
}: NodeProcessOptions): Promise<NodeProcess> {
  const family = new ProcessFamily();
  const variables = { ...process.env, ...environment, ...family.environment };
  const log = openSync(logPath, 'a');
  const leader = await spawnLeader(
    { command, directory, environment: variables },
    { log, usesStdio },
  );
  closeSync(log);
  return typeof leader === 'string' ? createFailedProcess(leader) : trackProcess(leader, family);
}

function createFailedProcess(reason: string): NodeProcess {
  return {
    group: undefined,
    lines: null,
    identity: Promise.resolve(null),
    ended: Promise.resolve(`could not be started: ${reason}`),
    ownExit: Promise.resolve(null),
    exitAfterStop: Promise.resolve(null),
    hasExited: () => true,
    list: () => Promise.resolve([]),
    terminate: () => Promise.resolve(true),
    kill: () => Promise.resolve(),
  };
}

function trackProcess(leader: Leader, family: ProcessFamily): NodeProcess {
  const { pid: group, exit, stdin, stdout, subreaper } = leader;
  let hasExited = false;
  const list: ProcessLister = () => family.list(hasExited ? undefined : group, subreaper?.getPid());
  // A wrapper shell exits immediately on SIGTERM, but the program still gets its grace period.
  let terminated = Promise.resolve(true);
  // Kills whatever a dead node leaves behind. It is safe to signal the group only now: its ID
  // is reserved while it has members, and may be reused once it has none.
  const gone = exit.then(async () => {
    hasExited = true;
    await terminated;
    await freezeAndKill(list, [group]);
    // A process of another user survives the signal, and keeps the subreaper alive.
    if (subreaper?.getPid() !== undefined && (await list()).length === 0) await subreaper.exit;
  });
  gone.catch(() => undefined);
  let isStopped = false;
  let isTerminated = false;
  return {
    group,
    lines: stdin === null || stdout === null ? null : createLineStreams(stdin, stdout),
    identity: processTable.look(group),
    ended: exit.then(describeExit),
    ownExit: exit.then((status) => (isStopped ? null : status)),
    exitAfterStop: exit.then((status) => (isTerminated ? status : null)),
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
      isStopped ||= !hasExited;
      if (!hasExited) await freezeAndKill(list, [group], beforeKill);
      const message = `expected process ${group} to exit after SIGKILL within ${killDeadlineMs} ms`;
      await withDeadline(gone, killDeadlineMs, () => new Error(message));
    },
  };
}

/** Lists the groups of the command and of its daemons. A server shuts its other children down by itself. */
function listRootGroups(members: readonly ProcessEntry[]): readonly number[] {
  const pids = new Set(members.map(({ pid }) => pid));
  return [...new Set(members.filter(({ parent }) => !pids.has(parent)).map(({ group }) => group))];
}

function describeExit({ code, signal }: ExitStatus): string {
  return signal === null ? `exited with code ${String(code)}` : `was ended by ${signal}`;
}
