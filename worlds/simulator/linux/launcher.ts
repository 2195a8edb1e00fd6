// Starts the real processes of one simulated cluster. Virtual time cannot wait for Node.js's event
// loop, so everything here blocks. A shell does the work: it forks much faster than Node.js, can wait
// for a process, and removes the cluster's files when its input ends, however dtest has ended.
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  openSync,
  readSync,
  realpathSync,
  symlinkSync,
  writeSync,
} from 'node:fs';
import type { Writable } from 'node:stream';
import { join } from 'node:path';
import { shellQuote } from '../../../core/host/shell-quote.ts';
import { claimCore } from './core-claim.ts';
import { type Request, decodeRequest, requestHeaderBytes } from './protocol.ts';

/** A tmpfs, so that no run waits for a disk. */
const memoryDirectory = '/dev/shm';

export interface ProgramStart {
  readonly executable: string;
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
}

/** The pipes to a process, which runs only while dtest reads from it. */
export interface Channel {
  /** Returns null if the process has died. */
  read(): Request | null;
  write(reply: Uint8Array): void;
  /** Makes a process that waits for a reply send its last requests, and exit. */
  hangUp(): void;
  /** Ends a process that waits for a reply, and returns its status once its files are unlocked. */
  close(): number;
}

export class Launcher implements Disposable {
  readonly directory = join(realpathSync(memoryDirectory), `dtest-go-${randomUUID()}`);
  readonly #cleanup = new DisposableStack();
  readonly #channels = new Set<Channel>();
  readonly #commands: Writable;
  readonly #results: number;
  /** The names of the pairs of pipes that no process uses. */
  readonly #freeNames: string[];

  /** `processes` is how many are expected to run at a time. */
  constructor(processes: number) {
    this.#freeNames = Array.from({ length: processes }, (_, index) => `p${index}`);
    accessSync(memoryDirectory, constants.W_OK);
    // In its own session, Ctrl-C does not reach the nodes. execa would end it before it has cleaned up.
    const shell = spawn('/bin/sh', ['-s', 'dtest-go'], {
      cwd: '/',
      stdio: ['pipe', 'ignore', 'ignore'],
      detached: true,
    });
    shell.on('error', () => undefined).unref();
    this.#commands = shell.stdin.on('error', () => undefined);

    const directory = shellQuote(this.directory);
    const pipes = this.#freeNames.map((name) => `${name}.in ${name}.out`).join(' ');
    const remove = `rm -rf ${directory}`;
    // A program that still runs could create files again, so it is ended first.
    const finish = `jobs -p >pids; kill -9 $(cat pids); wait; ${remove}`;
    this.#send(`
      umask 022; ulimit -n "$(ulimit -Hn)"
      mkdir -m 700 ${directory} && cd ${directory} || exit
      trap exit HUP TERM; trap ${shellQuote(finish)} EXIT
      mkfifo ${pipes} results || exit
      exec 1<>results; : >ready`);
    waitForFile(join(this.directory, 'ready'));
    this.#results = this.#cleanup.adopt(this.#open('results', 'r'), closeSync);
    this.#cleanup.defer(() => void this.#commands.destroy());
    this.#cleanup.defer(() => void this.#run(`trap - EXIT; ${remove}; echo`));
    this.#pinToOneCore();
  }

  start({ executable, args, environment }: ProgramStart): Channel {
    const name = this.#freeNames.pop() ?? this.#createPipes();
    const variables = Object.entries(environment).map((entry) => entry.join('='));
    const command = ['env', '-i', ...variables, this.#spellForEnv(executable), ...args]
      .map(shellQuote)
      .join(' ');
    const pid = this.#run(
      `${command} 3>${name}.out 4<${name}.in >${name}.stdio 2>&1 <${name}.stdio & echo $!`,
    );
    return this.#connect(name, pid);
  }

  /** `env` takes any word with an equals sign for a variable, so such a path needs a link. */
  #spellForEnv(executable: string): string {
    if (!executable.includes('=')) return executable;
    const link = join(this.directory, `program-${randomUUID()}`);
    symlinkSync(executable, link);
    return link;
  }

  /** Creates the channel of a process that is about to be forked. `open` must open both pipes in its parent. */
  prepareFork(open: (requestsPath: string, repliesPath: string) => void): Channel {
    const name = this.#freeNames.pop() ?? this.#createPipes();
    // While a pipe has both a reader and a writer, opening it does not block.
    using ends = new DisposableStack();
    for (const pipe of [`${name}.out`, `${name}.in`]) ends.adopt(this.#open(pipe, 'r+'), closeSync);
    open(join(this.directory, `${name}.out`), join(this.directory, `${name}.in`));
    return this.#connect(name);
  }

  /** The shell does not know the `pid` of a forked process. */
  #connect(name: string, pid?: string): Channel {
    const requests = this.#open(`${name}.out`, 'r');
    const replies = this.#open(`${name}.in`, 'w');
    const input = new DisposableStack();
    input.adopt(replies, closeSync);
    const channel: Channel = {
      hangUp: () => input.dispose(),
      read: createRequestReader(requests),
      write: (reply) => writeAll(replies, reply),
      close: () => {
        this.#channels.delete(channel);
        this.#freeNames.push(name);
        closeSync(requests);
        input.dispose();
        return pid === undefined ? 0 : Number(this.#run(`wait ${pid}; echo $?`));
      },
    };
    this.#channels.add(channel);
    return channel;
  }

  [Symbol.dispose](): void {
    using _cleanup = this.#cleanup;
    for (const channel of this.#channels) channel.close();
  }

  /** Only one process runs at a time, and waking another core for each turn is several times slower. */
  #pinToOneCore(): void {
    const claim = this.#cleanup.use(claimCore());
    if (claim === undefined) return;
    const { core, allowed, thread } = claim;
    this.#run(`for task in $$ ${thread}; do taskset -pc ${core} $task; done >/dev/null; echo`);
    this.#cleanup.defer(() => void this.#run(`taskset -pc ${allowed} ${thread} >/dev/null; echo`));
  }

  #createPipes(): string {
    const name = `p${this.#channels.size}`;
    this.#run(`mkfifo ${name}.in ${name}.out; echo`);
    return name;
  }

  #open(name: string, flags: 'r' | 'r+' | 'w'): number {
    return openSync(join(this.directory, name), flags);
  }

  /** Node.js writes at once, as long as the pipe has room. */
  #send(command: string): void {
    this.#commands.write(`${command}\n`);
    if (this.#commands.writable && this.#commands.writableLength === 0) return;
    this.#commands.destroy();
    throw new Error(
      `the shell that starts the simulated nodes did not take a command of ${command.length} characters`,
    );
  }

  /** Runs a command that prints one short line. */
  #run(command: string): string {
    this.#send(command);
    const line = Buffer.alloc(64);
    const length = readSome(this.#results, line, 0);
    if (length === 0) throw new Error('the shell that starts the simulated nodes has ended');
    return line.toString('utf8', 0, length).trim();
  }
}

const maxStartMs = 60_000;

function waitForFile(path: string): void {
  const never = new Int32Array(new SharedArrayBuffer(4));
  for (let waitedMs = 0; !existsSync(path); waitedMs++) {
    if (waitedMs > maxStartMs)
      throw new Error(`expected /bin/sh and mkfifo to create ${path}; check that they work`);
    Atomics.wait(never, 0, 0, 1);
  }
}

/** Larger than any request. */
const bufferBytes = 1 << 18;

function createRequestReader(fd: number): Channel['read'] {
  const buffer = Buffer.allocUnsafe(bufferBytes);
  const view = new DataView(buffer.buffer, buffer.byteOffset);
  let from = 0;
  let to = 0;
  return () => {
    for (;;) {
      const request = decodeRequest(buffer, view, from, to);
      if (request !== null) {
        from += requestHeaderBytes + request.data.length;
        return request;
      }
      if (from < to) buffer.copyWithin(0, from, to);
      to -= from;
      from = 0;
      const length = readSome(fd, buffer, to);
      if (length === 0) return null;
      to += length;
    }
  };
}

function readSome(fd: number, buffer: Buffer, at: number): number {
  for (;;) {
    try {
      return readSync(fd, buffer, at, buffer.length - at, null);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EINTR') throw error;
    }
  }
}

function writeAll(fd: number, bytes: Uint8Array): void {
  try {
    for (let at = 0; at < bytes.length;) at += writeSync(fd, bytes, at);
  } catch (error) {
    // The next read reports that the process has died.
    if ((error as NodeJS.ErrnoException).code !== 'EPIPE') throw error;
  }
}
