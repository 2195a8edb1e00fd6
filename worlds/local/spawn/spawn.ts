// cspell:ignore WTERMSIG
// execa has no bidirectional pipe that can be unreferenced.
import { type ChildProcess, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { constants } from 'node:os';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import type { NodeExit } from '../../../core/cluster/incarnation.ts';
import { entryUrl } from '../../../core/entry-point.ts';
import { messageOf } from '../../../core/failure.ts';
import { isLinux } from '../../../core/host/platform.ts';
import { type SpawnRequest, type SubreaperReport, channelFd } from './messages.ts';

export type ExitStatus = Omit<NodeExit, 'log'>;

/** A command that leads a new session and group. It does not keep this process alive. */
export interface Leader extends Pick<ChildProcess, 'stdin' | 'stdout'> {
  readonly pid: number;
  readonly exit: Promise<ExitStatus>;
  /** Absent if its orphans go to process 1. */
  readonly subreaper?: Subreaper;
}

interface Subreaper {
  /** Returns undefined after its exit, when the PID may be reused. */
  getPid(): number | undefined;
  /** Resolves when no process of the command is left, not even a zombie. */
  readonly exit: Promise<unknown>;
}

export interface Streams {
  readonly log: number;
  /** Whether standard input and output are pipes. Otherwise the output goes to the log too. */
  readonly usesStdio: boolean;
}

/**
 * Starts a command, on Linux under a subreaper. A zombie keeps its PID, so a program that finds that
 * PID in its lock file refuses to start, and process 1 of a container may never reap it. Resolves with
 * the reason if the command cannot be started.
 */
export async function spawnLeader(
  request: SpawnRequest,
  streams: Streams,
): Promise<Leader | string> {
  try {
    const supervised = isLinux() ? await spawnUnderSubreaper(request, streams) : undefined;
    return supervised ?? (await spawnDirectly(request, streams));
  } catch (error) {
    return messageOf(error);
  }
}

async function spawnDirectly(
  { command: [file = '', ...parameters], directory, environment }: SpawnRequest,
  streams: Streams,
): Promise<Leader> {
  const child = spawn(file, parameters, {
    cwd: directory,
    env: environment,
    detached: true,
    stdio: [...listStandardStreams(streams), streams.log],
  });
  const exit = waitForExit(child);
  const pid = await waitForPid(child);
  child.unref();
  return { pid, exit, stdin: child.stdin, stdout: child.stdout };
}

/**
 * Resolves with undefined if nothing was started, because Node.js was built without `node:ffi` or the
 * command is wrong. A direct start then works, or gives the reason.
 */
async function spawnUnderSubreaper(
  request: SpawnRequest,
  streams: Streams,
): Promise<Leader | undefined> {
  const entry = fileURLToPath(entryUrl('worlds/local/spawn/subreaper-main.ts'));
  const child = spawn(process.execPath, ['--experimental-ffi', entry], {
    // Neither the node's variables nor the options of this process may apply to it.
    env: { LD_LIBRARY_PATH: process.env.LD_LIBRARY_PATH },
    detached: true,
    stdio: [...listStandardStreams(streams), 'ignore', 'pipe', streams.log],
  });
  const ownExit = waitForExit(child);
  await waitForPid(child);
  const channel = child.stdio[channelFd] as Socket;
  const readReport = createReportReader(channel);
  channel.end(JSON.stringify(request));
  const first = await readReport();
  if (first === undefined || !('pid' in first)) return undefined;
  child.unref();
  channel.unref();
  const exit = readReport().then((last) =>
    last !== undefined && 'status' in last ? decodeStatus(last.status) : ownExit,
  );
  const getPid = (): number | undefined =>
    child.exitCode === null && child.signalCode === null ? child.pid : undefined;
  const { stdin, stdout } = child;
  return { pid: first.pid, exit, stdin, stdout, subreaper: { getPid, exit: ownExit } };
}

/** The reader resolves with undefined once the subreaper has exited. */
function createReportReader(channel: Socket): () => Promise<SubreaperReport | undefined> {
  channel.on('error', () => undefined);
  const lines = createInterface({ input: channel })[Symbol.asyncIterator]();
  return async () => {
    const line = await lines.next().catch(() => undefined);
    return line?.done === false ? (JSON.parse(line.value) as SubreaperReport) : undefined;
  };
}

function listStandardStreams({ log, usesStdio }: Streams): ('pipe' | 'ignore' | number)[] {
  return usesStdio ? ['pipe', 'pipe'] : ['ignore', log];
}

function waitForPid(child: ChildProcess): Promise<number> {
  return new Promise((resolve, reject) => {
    if (child.pid === undefined) child.once('error', reject);
    else resolve(child.pid);
  });
}

function waitForExit(child: ChildProcess): Promise<ExitStatus> {
  return new Promise((resolve) => {
    child.once('exit', (code, signal) => resolve({ code, signal }));
  });
}

/** The low seven bits are the signal (`WTERMSIG`), and the second byte is the exit code. */
function decodeStatus(status: number): ExitStatus {
  const number = status & 0x7f;
  if (number === 0) return { code: status >> 8, signal: null };
  const name = Object.entries(constants.signals).find(([, each]) => each === number)?.[0];
  return { code: null, signal: name ?? `signal ${number}` };
}
