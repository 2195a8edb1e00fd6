import { existsSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { tmpdir } from 'node:os';
import { dtestJsonl } from '../../../histories/formats/dtest-jsonl.ts';
import type { History } from '../../../core/history/history.ts';
import type { StatusSample } from '../../../core/faults/nemesis.ts';
import type { PlannedOperation, Results, Run } from '../../../core/run/run.ts';
import { textChunks } from '../../../results/lines.ts';
import {
  type RunDirectory,
  historyFile,
  operationsFile,
  planFile,
  statusSamplesFile,
  toRunDirectory,
} from '../../../results/run-directory.ts';
import { type Origin, findOrigin } from '../saved-data/trust.ts';
import { admitPlan } from '../saved-data/saved-paths.ts';
import { UsageError, blameInput, messageOf } from '../../../core/failure.ts';
import { findResult } from '../../../results/kinds.ts';
import { readResults } from '../readers/read-results.ts';
import { type SavedTest, readTest } from '../readers/read-test.ts';
import { EventLog } from '../../../core/history/event-log.ts';
import { createPageFile } from '../../../results/page-file.ts';
import { tuneForLongHistory } from '../v8-flags.ts';

/** A saved run. It has no results if dtest was killed before the verdict. */
export interface SavedRun {
  readonly directory: RunDirectory;
  readonly origin: Origin;
  readonly test: SavedTest;
  readonly history: History;
  readonly results?: Results;
  /** Set for a history outside its run. `directory` then has the path of that file. */
  readonly isCopy?: true;
}

/** Opens a saved run as data. Nothing may be loaded from its plan before `admitRun`. */
export async function openRun(store: string, text: string): Promise<SavedRun> {
  const directory = toRunDirectory((await findResult(store, text, ['run'])).path);
  const test = await withOperations(
    await readTest(directory.path),
    join(directory.path, operationsFile),
  );
  const results = await readResults(directory.path);
  const historyPath = join(directory.path, historyFile);
  if (!existsSync(historyPath)) {
    throw new UsageError(`expected the run's ${historyFile} in ${directory.path}, found none`);
  }
  const history = openHistoryFile(historyPath);
  const origin = findOrigin([directory.path], planFile);
  return { directory, origin, test, history, ...(results === undefined ? {} : { results }) };
}

/**
 * Returns a saved run whose system may be loaded, or throws `UsageError`. `system` replaces the
 * system that the plan names.
 */
export async function admitRun<Saved extends SavedRun>(
  saved: Saved,
  system: string | undefined,
): Promise<Saved> {
  const plan = await admitPlan(saved.test, saved.origin, system);
  return { ...saved, test: { ...saved.test, plan } };
}

/** Whether a saved run reached its own verdict. */
export function isFinished({ results }: SavedRun): boolean {
  return results !== undefined && results.isAborted !== true;
}

async function withOperations(test: SavedTest, path: string): Promise<SavedTest> {
  if (!existsSync(path)) return test;
  const lines = (await readFile(path, 'utf8')).split('\n').filter((line) => line !== '');
  const operations = blameInput(`expected one operation on each line of ${path}`, () =>
    lines.map((line) => JSON.parse(line) as PlannedOperation),
  );
  return { ...test, plan: { ...test.plan, operations } };
}

/** Parsing a file of this size takes about a second, and a report reads it a dozen times. */
const maxReparsedBytes = 32e6;

/** A short history is parsed on each iteration, and a long one now. */
function openHistoryFile(path: string): History {
  return statSync(path).size > maxReparsedBytes
    ? loadHistoryFile(path)
    : { events: () => readHistoryFile(path) };
}

/** Parses a history once. A long one goes to a temporary file, since the run's directory may be read-only. */
export function loadHistoryFile(path: string): History {
  const log = new EventLog({ store: createPageFile(tmpdir(), tuneForLongHistory) });
  for (const event of readHistoryFile(path)) log.append(event);
  return log;
}

function readHistoryFile(path: string): ReturnType<History['events']> {
  return dtestJsonl.read(textChunks(path), { file: path });
}

/** Reads the node status samples of a saved run. Returns none if the file is missing. */
export async function readStatusSamples(directory: RunDirectory): Promise<readonly StatusSample[]> {
  const path = join(directory.path, statusSamplesFile);
  if (!existsSync(path)) return [];
  const lines = (await readFile(path, 'utf8')).split('\n').filter((line) => line !== '');
  return lines.flatMap((line, at) => {
    try {
      return [JSON.parse(line) as StatusSample];
    } catch (error) {
      // If dtest was killed, the last line may not be complete.
      if (at === lines.length - 1) return [];
      throw new UsageError(
        `expected an observation of the cluster in ${path}:${at + 1}: ${messageOf(error)}`,
      );
    }
  });
}

/** Converts a saved run and its results to the form that reporters take. */
export function toRun({ directory, test, history }: SavedRun, results: Results): Run {
  const { name, startedAt, command, plan, facts } = test;
  return { name, path: directory.path, startedAt, command, plan, facts, history, results };
}
