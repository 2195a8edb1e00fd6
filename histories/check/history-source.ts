import { toRawNumber } from '../../core/exact-json.ts';
import {
  accessSync,
  closeSync,
  constants,
  createReadStream,
  existsSync,
  openSync,
  readSync,
  readdirSync,
  statSync,
} from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { isLinux } from '../../core/host/platform.ts';
import { historyFile } from '../../results/run-directory.ts';
import { isRoundDirectory, roundHistory } from '../../results/op-log/round-history.ts';
import { UsageError, messageOf } from '../../core/failure.ts';
import { rejectOtherKind } from '../../results/kinds.ts';
import { createFileStream } from '../../core/host/files.ts';

/** The display name of `-`. */
export const standardInput = 'standard input';

/** The display name of an in-memory history. */
export const inMemoryName = 'the events given';

/** A history file that can be read repeatedly. */
export interface PlainSource {
  /** The name that the user gave. */
  readonly name: string;
  /** The path of an uncompressed file: the original or a temporary copy. */
  readonly path: string;
  readonly bytes: number;
}

/** Disposing of the source deletes its temporary copy, if there is one. */
export type HistorySource = PlainSource & AsyncDisposable;

/**
 * Opens the history that a command-line argument names: a file, `-` for standard input, the
 * directory of a dtest or Jepsen run or of a benchmark round, or a report of etcd's robustness
 * tests. Gzip data (detected by content) and input that can be read only once are copied to a
 * temporary file. Throws `UsageError` if there is nothing to read, or if `signal` aborts during the
 * copy.
 */
export async function openSource(argument: string, signal?: AbortSignal): Promise<HistorySource> {
  if (argument === '-') return copyToTemporaryFile(standardInput, process.stdin, signal);
  return isDirectory(argument) ? openDirectory(argument, signal) : openFile(argument, signal);
}

function openDirectory(argument: string, signal?: AbortSignal): Promise<HistorySource> {
  // Benchmarks use a binary format, which is converted to JSON Lines.
  if (isRoundDirectory(argument))
    return writeTemporaryFile(argument, roundHistory(argument), signal);
  const clients = listClientHistories(argument);
  if (clients.length > 0) return joinFiles(argument, clients, signal);
  return openFile(findHistoryFile(argument), signal);
}

/** Opens the concatenation of several files as one history. */
export function joinFiles(
  name: string,
  paths: readonly string[],
  signal?: AbortSignal,
): Promise<HistorySource> {
  const joined = Readable.from(concatenateFiles(paths));
  return copyToTemporaryFile(name, joined, signal);
}

async function openFile(name: string, signal?: AbortSignal): Promise<HistorySource> {
  try {
    accessSync(name, constants.R_OK);
  } catch (cause) {
    if (!existsSync(name))
      throw new UsageError(`expected a history file, found nothing at ${name}`);
    throw new UsageError(`expected a history that can be read at ${name}: ${messageOf(cause)}`);
  }
  const stats = statSync(name);
  const { size } = stats;
  if (stats.isFIFO() && isLinux()) return copyToTemporaryFile(name, await openPipe(name), signal);
  if (!stats.isFile()) return copyToTemporaryFile(name, createReadStream(name), signal);
  if (isGzip(name)) return copyToTemporaryFile(name, createReadStream(name), signal, 'gzip');
  return { name, path: name, bytes: size, [Symbol.asyncDispose]: () => Promise.resolve() };
}

/** Writes an in-memory history to a temporary JSON Lines file. */
export function createEventSource(
  events: Iterable<object>,
  signal?: AbortSignal,
): Promise<HistorySource> {
  return writeTemporaryFile(inMemoryName, events, signal);
}

function writeTemporaryFile(
  name: string,
  events: Iterable<object>,
  signal?: AbortSignal,
): Promise<HistorySource> {
  return copyToTemporaryFile(name, Readable.from(toJsonLines(events)), signal);
}

function* toJsonLines(events: Iterable<object>): Iterable<string> {
  const keepDigits = (_name: string, value: unknown): unknown =>
    typeof value === 'bigint' ? toRawNumber(String(value)) : value;
  for (const event of events) yield `${JSON.stringify(event, keepDigits)}\n`;
}

/** The history file names in a run directory: dtest's, then Jepsen's. */
const historyFiles = [historyFile, 'history.edn', 'history.txt'];

/** Whether a path is a directory with a history, as those of Jepsen and of etcd's robustness tests are. */
export function isHistoryDirectory(path: string): boolean {
  return listClientHistories(path).length > 0 || listHistoryFiles(path).length > 0;
}

/** Lists the per-client histories in a report of etcd's robustness tests. */
function listClientHistories(argument: string): readonly string[] {
  return listClientDirectories(argument)
    .map((name) => join(argument, name, 'operations.json'))
    .filter((path) => existsSync(path));
}

/** Lists the `client-N` directories of an etcd robustness report; empty for any other path. */
function listClientDirectories(path: string): readonly string[] {
  if (!isDirectory(path)) return [];
  return readdirSync(path).filter(
    (name) => /^client-\d+$/.test(name) && statSync(join(path, name)).isDirectory(),
  );
}

function isDirectory(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory();
}

async function* concatenateFiles(paths: readonly string[]): AsyncGenerator<Buffer | string> {
  for (const path of paths) {
    for await (const chunk of createReadStream(path)) yield chunk as Buffer;
    yield '\n';
  }
}

function listHistoryFiles(directory: string): string[] {
  return historyFiles
    .flatMap((name) => [join(directory, name), join(directory, `${name}.gz`)])
    .filter((path) => existsSync(path));
}

function findHistoryFile(argument: string): string {
  const [found] = listHistoryFiles(argument);
  const text = join(argument, 'history.txt');
  if (found === join(argument, 'history.edn') && existsSync(text) && lacksFinalPolls(found))
    return text;
  if (found !== undefined) return found;
  rejectOtherKind('.', argument, 'a history file, or the directory of a run or a benchmark round');
  throw new UsageError(
    `expected a history file or a run directory, but ${argument} has no ${historyFiles.join(', ')}. ` +
      'Each file is a separate history; to join JSON files that have one client each, run: awk 1 FILES > history.jsonl',
  );
}

function isGzip(path: string): boolean {
  const magic = readBytes(path, 0, 2);
  return magic[0] === 0x1f && magic[1] === 0x8b;
}

function readBytes(path: string, start: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  const file = openSync(path, 'r');
  try {
    return bytes.subarray(0, readSync(file, bytes, 0, length, start));
  } finally {
    closeSync(file);
  }
}

/** A file stream would block a thread while the writer is silent, and the process could not exit. */
async function openPipe(path: string): Promise<NodeJS.ReadableStream> {
  const { Socket } = await import('node:net');
  const fd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  return new Socket({ fd, readable: true, writable: false });
}

async function copyToTemporaryFile(
  name: string,
  from: NodeJS.ReadableStream,
  signal: AbortSignal | undefined,
  encoding?: 'gzip',
): Promise<HistorySource> {
  const directory = await mkdtempDisposable(join(tmpdir(), 'dtest-history-'));
  const remove = (): Promise<void> => directory.remove();
  const path = join(directory.path, 'history');
  try {
    const { pipeline } = await import('node:stream/promises');
    const decompressors = encoding === 'gzip' ? [(await import('node:zlib')).createGunzip()] : [];
    await pipeline([from, ...decompressors, createFileStream(path)], { signal });
    if (encoding === undefined && isGzip(path)) {
      const decompressed = await copyToTemporaryFile(name, createReadStream(path), signal, 'gzip');
      await remove();
      return decompressed;
    }
  } catch (cause) {
    await remove();
    const what = encoding === 'gzip' ? 'a complete gzip file' : 'a history that can be read';
    throw new UsageError(`expected ${what} at ${name}: ${messageOf(cause)}`);
  }
  return { name, path, bytes: statSync(path).size, [Symbol.asyncDispose]: remove };
}

const tailBytes = 64 * 1024;

/**
 * Whether a `history.edn` lacks the results of its final polls. Maelstrom's Kafka workload writes them
 * with the value of the invocation; the `history.txt` beside it has the real results.
 */
function lacksFinalPolls(path: string): boolean {
  const tail = readBytes(path, Math.max(0, statSync(path).size - tailBytes), tailBytes);
  return /:type :ok,.*:value \[\[:poll\]\]/.test(tail.toString());
}

const maxNamedFiles = 10;

/**
 * Names the files of an etcd robustness report that the verdict does not cover. Of each client, only
 * `operations.json` is checked.
 */
export function describeSkippedFiles(path: string): readonly string[] {
  const skipped = listClientDirectories(path).flatMap((client) =>
    readdirSync(join(path, client))
      .filter((name) => name !== 'operations.json')
      .map((name) => `${client}/${name}`),
  );
  if (skipped.length === 0) return [];
  const rest = skipped.length - maxNamedFiles;
  const names = skipped.slice(0, maxNamedFiles).join(', ');
  return [
    `not checked: ${names}${rest > 0 ? ` and ${rest} more` : ''}; the verdict covers only each client's operations.json, and no watch guarantees`,
  ];
}
