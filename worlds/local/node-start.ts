import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Address } from '../../core/cluster/cluster.ts';
import type { Exchange, ExchangeMember } from '../../core/system/exchange.ts';
import {
  ExitedAtStart,
  type NodeExit,
  formatInterference,
} from '../../core/cluster/incarnation.ts';
import { summarizeLog } from '../../core/cluster/log-summary.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { StartKind } from '../../core/cluster/incarnation-start.ts';
import { type NodeProcess, spawnNodeProcess } from './node-process.ts';
import type { ErasedLogs } from '../shared/erased-logs.ts';
import { overwriteInside } from '../../core/host/files.ts';
import { type FileLogs, readFileLogs } from './file-logs.ts';
import type { IncarnationLog } from './incarnation-log.ts';
import { waitForSockets } from './listening-ports.ts';
import { lastLines, readLogEnd } from './log-file.ts';
import { dataDirOf } from './node-config.ts';
import { waitUntilFree, waitUntilListening } from './ports.ts';
import type { RecordedProcess } from './run-record.ts';
import type { ProcessLister } from './process-tree.ts';

/** What one start of a node runs. */
export interface Program {
  readonly command: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** The files to write to the data directory first, by path. */
  readonly files: Readonly<Record<string, string>>;
}

export interface LocalNodeOptions {
  readonly id: NodeId;
  /** The node's directory, which must exist. */
  readonly directory: string;
  /** The working directory of the process. Default: `directory`. */
  readonly startIn?: string;
  readonly fileLogs: FileLogs;
  /** Returns `NodeExit.interference` for the log of a process that has ended. */
  readonly explainExit?: (log: string) => string | undefined;
  /** Called before each start. */
  readonly getProgram: (start: StartKind) => Program;
  /** The same for the second version, if the plan has upgrades. */
  readonly getUpgradedProgram?: (start: StartKind) => Program;
  /** The addresses at which clients reach the node. */
  readonly addresses: Readonly<Record<string, Address>>;
  /** The addresses on which it listens, which must be free before each start. */
  readonly listens: readonly Address[];
  /** The process counts as started once these accept connections. */
  readonly awaited: readonly Address[];
  /** Set to look for those ports among the sockets of the process, instead of connecting to them. */
  readonly avoidsConnections?: boolean;
  /** Brings the node's ports on the host up to date, if it listens in a network namespace. */
  readonly refreshPorts?: (() => Promise<void>) | undefined;
  /**
   * The message router, if the node communicates on its standard streams. It then decides when the
   * process has started.
   */
  readonly exchange?: Exchange | undefined;
  /** Called for each process before dtest waits for it to start. */
  readonly onSpawn: (process: RecordedProcess) => Promise<void>;
  /** Records what the node's processes would leave behind. Called after their start and before they are killed. */
  readonly recordResources?: (list: ProcessLister) => Promise<void>;
}

/**
 * A process that never listens counts as started after this time. Readiness is checked separately.
 */
const startGraceMs = 5000;
const maxAttempts = 4;
const retryDelayMs = 250;

/**
 * The state of a node from a call of `start` until `kill` or its own exit. It may span several
 * spawn attempts.
 */
export interface Activation {
  isStarting: boolean;
  isKilled: boolean;
  child: NodeProcess | undefined;
  /** Resolves once the latest spawn has set `child`. */
  spawned: Promise<unknown>;
  started: Promise<void>;
}

/** Where the output and the lifetimes of a node's processes are recorded. */
export interface NodeRecords {
  readonly logPath: string;
  readonly incarnations: IncarnationLog;
  readonly erasedLogs: ErasedLogs;
}

/** Starts a node's process, with retries, and returns the state that tracks it. */
export function activate(
  options: LocalNodeOptions,
  records: NodeRecords,
  previous: NodeProcess | undefined,
): Activation {
  const activation: Activation = {
    isStarting: true,
    isKilled: false,
    child: undefined,
    spawned: Promise.resolve(),
    started: Promise.resolve(),
  };
  activation.started = startWithRetries(activation, options, records, previous).finally(() => {
    activation.isStarting = false;
  });
  return activation;
}

/**
 * Starts the process, retrying only if one of its ports was briefly in use. An exit is an error only
 * at the first start: after a restart, the runner decides what it means.
 */
async function startWithRetries(
  activation: Activation,
  options: LocalNodeOptions,
  records: NodeRecords,
  previous: NodeProcess | undefined,
): Promise<void> {
  const { logPath, incarnations } = records;
  const { id, directory, startIn = directory, listens, exchange } = options;
  const kind = incarnations.getNextKind();
  const { command, environment, files } = options.getProgram(kind);
  // After a crash, its other processes may still hold their PIDs.
  await previous?.kill();
  await records.erasedLogs.copyFiles();
  for (const [name, content] of Object.entries(files))
    overwriteInside(directory, join(dataDirOf('.'), name), content);
  for (let attempt = 1; ; attempt++) {
    await options.refreshPorts?.();
    await waitUntilFree(listens, id);
    const logStart = (await stat(logPath).catch(() => null))?.size ?? 0;
    assertNotKilled(activation, id);
    const usesStdio = exchange !== undefined;
    const spawned = spawnNodeProcess({
      command,
      directory: startIn,
      environment,
      logPath,
      usesStdio,
    }).then((child) => (activation.child = child));
    activation.spawned = spawned.catch(() => undefined);
    const child = await spawned;
    void recordLifetime(child, options, { ...records, logStart, kind });
    const member = child.lines === null ? undefined : exchange?.admit(id, child.lines);
    const logEnd = async (): Promise<string> => lastLines(await readLogEnd(logPath, logStart), 20);
    if (member !== undefined) void child.ended.then(() => member.leave());
    const end = await waitForStart(child, options, member);
    if (end === 'started') return;
    if (!child.hasExited()) await child.kill();
    assertNotKilled(activation, id);
    if (attempt < maxAttempts && /EADDRINUSE|address already in use/i.test(await logEnd())) {
      await sleep(retryDelayMs);
      continue;
    }
    if (kind !== 'first' && (await child.ownExit) !== null) return;
    const log = await readOwnLog(options, logPath, logStart);
    const code = child.group === undefined ? 127 : (await child.ownExit)?.code;
    throw new ExitedAtStart(
      `expected ${id} to start, but it ${end}${formatInterference(options.explainExit?.(log))}; its log:\n${summarizeLog(log)}`,
      code,
    );
  }
}

/** Reads what one process printed, or else the node's log files. */
async function readOwnLog(
  { fileLogs }: LocalNodeOptions,
  logPath: string,
  logStart: number,
): Promise<string> {
  return (await readLogEnd(logPath, logStart)) || readFileLogs(fileLogs);
}

interface SpawnRecords extends NodeRecords {
  readonly kind: StartKind;
  /** The size of the log before the process started. */
  readonly logStart: number;
}

async function recordLifetime(
  child: NodeProcess,
  options: LocalNodeOptions,
  { incarnations, kind, logPath, logStart }: SpawnRecords,
): Promise<void> {
  const record = incarnations.recordStart(kind);
  const [own, afterStop] = await Promise.all([child.ownExit, child.exitAfterStop]);
  record.endedMs = performance.now();
  const addLog = async (status: Omit<NodeExit, 'log'>): Promise<NodeExit> => {
    const log = await readOwnLog(options, logPath, logStart).catch(() => '');
    const interference = options.explainExit?.(log);
    return { ...status, log, ...(interference !== undefined && { interference }) };
  };
  if (own !== null) record.exit = addLog(own);
  if (afterStop !== null) record.exitAfterStop = addLog(afterStop);
}

function assertNotKilled({ isKilled }: Activation, id: NodeId): void {
  if (isKilled) throw new Error(`expected ${id} to start, but it was killed meanwhile`);
}

/** Resolves with `started`, or with a description of how the process failed to start. */
async function waitForStart(
  child: NodeProcess,
  { awaited, onSpawn, refreshPorts, avoidsConnections }: LocalNodeOptions,
  member: ExchangeMember | undefined,
): Promise<string> {
  const abort = new AbortController();
  try {
    const identity = await child.identity;
    if (identity !== null) await onSpawn(identity);
    const listens = (): Promise<void> =>
      avoidsConnections === true
        ? waitForSockets(child.list, awaited, startGraceMs, abort.signal).then(refreshPorts)
        : waitUntilListening(awaited, startGraceMs, abort.signal, refreshPorts);
    const started =
      member === undefined
        ? listens().then(() => 'started')
        : member.ready.then((problem) => problem ?? 'started');
    return await Promise.race([child.ended, started]);
  } catch (error) {
    await child.kill();
    throw error;
  } finally {
    abort.abort();
  }
}
