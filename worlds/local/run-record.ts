import { link, readFile, readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { isObject } from '../../core/json.ts';
import { messageOf } from '../../core/message-of.ts';
import {
  createDraftInside,
  createFile,
  removeInside,
  replaceInside,
} from '../../core/host/files.ts';
import { type ProcessEntry, processTable } from './process-table.ts';
import { ensureStateDirectory } from './state-directory.ts';

/**
 * The processes and directories of a run, recorded so that `dtest clean` can remove them if dtest
 * is killed.
 */
export interface RunRecord {
  readonly runId: string;
  readonly owner: string;
  readonly keep: boolean;
  /** A random ID that is in the environment of every process and in every directory of the run. */
  readonly mark: string;
  readonly workDir: string;
  readonly folders: readonly string[];
  /** Keyed by node ID, or by the name of a helper such as `proxies`. */
  readonly processes: Readonly<Record<string, RecordedProcess>>;
  /** The identities of the shared memory segments that its processes have created. */
  readonly segments?: readonly string[];
}

const runsDirectory = 'runs';

/** A process that leads its own process group. */
export type RecordedProcess = Pick<ProcessEntry, 'pid' | 'startedAt'>;

/** The record file of a run in progress. */
export interface RunFile extends AsyncDisposable {
  /** Resolves once the process is in the record on disk. */
  add(name: string, process: RecordedProcess): Promise<void>;
  addSegments(identities: readonly string[]): Promise<void>;
  getRecord(): RunRecord;
}

/** Writes the record, and passes each version to `onRecord`. Disposing removes it, unless one of its processes is still alive. */
export async function createRunFile(
  stateDir: string,
  first: RunRecord,
  onRecord?: (record: string) => void,
): Promise<RunFile> {
  const path = join(await ensureStateDirectory(stateDir, runsDirectory), nameRunFile(first));
  let record = first;
  // Writes are serialized, and each stores the latest record.
  let written = writeFirst(path, record);
  await written;
  onRecord?.(JSON.stringify(record));
  const update = (changes: Partial<RunRecord>): Promise<void> => {
    record = { ...record, ...changes };
    onRecord?.(JSON.stringify(record));
    written = written.then(() => writeAtomically(path, record));
    return written;
  };
  return {
    add: (name, { pid, startedAt }) =>
      update({ processes: { ...record.processes, [name]: { pid, startedAt } } }),
    async addSegments(identities) {
      const { segments = [] } = record;
      const added = identities.filter((identity) => !segments.includes(identity));
      if (added.length > 0) await update({ segments: [...segments, ...added] });
    },
    getRecord: () => record,
    async [Symbol.asyncDispose]() {
      await written.catch(() => undefined);
      const lives = await Promise.all(Object.values(record.processes).map(isAlive));
      if (!lives.includes(true)) await removeRunFile(path);
    },
  };
}

/** Whether this process is still running, rather than another that reused its PID. */
export async function isAlive({ pid, startedAt }: RecordedProcess): Promise<boolean> {
  return (await processTable.look(pid))?.startedAt === startedAt;
}

export async function removeRunFile(path: string): Promise<void> {
  await removeInside(dirname(path), basename(path));
}

/** A record, or the reason why its file is unreadable. */
export type FoundRun =
  | { readonly path: string; readonly record: RunRecord }
  | { readonly path: string; readonly problem: string };

/** Reads the records of local runs from the state directory. */
export async function findRuns(stateDir: string): Promise<readonly FoundRun[]> {
  const directory = await ensureStateDirectory(stateDir, runsDirectory);
  const names = (await readdir(directory)).filter((name) => name.endsWith('.json'));
  const runs = await Promise.all(names.sort().map((name) => readRun(join(directory, name))));
  return runs.filter((run) => run !== null);
}

/** Reads a record that was passed to `onRecord`. Its file may be gone. */
export function restoreRun(stateDir: string, text: string): FoundRun {
  const record = JSON.parse(text) as RunRecord;
  return { path: join(stateDir, runsDirectory, nameRunFile(record)), record };
}

function nameRunFile({ runId }: RunRecord): string {
  return `${runId}.json`;
}

/** Resolves with null if another process has just removed the record. */
async function readRun(path: string): Promise<FoundRun | null> {
  try {
    const record: unknown = JSON.parse(await readFile(path, 'utf8'));
    if (isRunRecord(record)) return { path, record };
    return { path, problem: 'expected the record of a run, got other JSON' };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    return { path, problem: messageOf(error) };
  }
}

function isRunRecord(value: unknown): value is RunRecord {
  if (!isObject(value)) return false;
  const { folders, processes, keep, segments = [] } = value;
  const hasStrings = ['runId', 'owner', 'mark', 'workDir'].every(
    (name) => typeof value[name] === 'string' && value[name] !== '',
  );
  return (
    hasStrings &&
    typeof keep === 'boolean' &&
    Array.isArray(folders) &&
    folders.every((directory) => typeof directory === 'string') &&
    Array.isArray(segments) &&
    isObject(processes) &&
    Object.values(processes).every(isRecordedProcess)
  );
}

/** Signalling a PID below 2 would reach whole groups of processes, or init. */
function isRecordedProcess(value: unknown): value is RecordedProcess {
  if (!isObject(value)) return false;
  const { pid, startedAt } = value;
  return Number.isSafeInteger(pid) && (pid as number) > 1 && typeof startedAt === 'string';
}

const ownerOnly = { mode: 0o600 };

/** Fails rather than overwrite the record of another run. */
async function writeFirst(path: string, record: RunRecord): Promise<void> {
  using draft = createDraftInside(dirname(path));
  createFile(draft.path, formatRecord(record), ownerOnly);
  try {
    await link(draft.path, path);
  } catch (cause) {
    throw new Error(
      `expected no other run to be called ${record.runId}, but ${path} cannot be made; clean up ` +
        'first (dtest clean), or choose another name',
      { cause },
    );
  }
}

/** Replaces the record atomically. */
function writeAtomically(path: string, record: RunRecord): Promise<void> {
  return replaceInside(dirname(path), basename(path), formatRecord(record), ownerOnly);
}

function formatRecord(record: RunRecord): string {
  return `${JSON.stringify(record, null, 2)}\n`;
}
