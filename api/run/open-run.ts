import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { dtestJsonl } from '../../histories/formats/dtest-jsonl.ts';
import type { History } from '../../core/history/history.ts';
import type { StatusSample } from '../../core/faults/nemesis.ts';
import type { Plan, PlannedOperation, Results, Run } from '../../core/run/run.ts';
import { textChunks } from '../../results/lines.ts';
import {
  type RunDirectory,
  historyFile,
  operationsFile,
  planFile,
  readJson,
  resultsFile,
  statusSamplesFile,
  toRunDirectory,
} from '../../results/run-directory.ts';
import { isOfFinishedRun, isUnfoundedVerdict } from '../../results/saved-results.ts';
import { quoteSavedCommand } from '../saved-data/saved-command.ts';
import { type Origin, findOrigin } from '../saved-data/trust.ts';
import { admitPlan } from '../saved-data/saved-paths.ts';
import type { SavedTest } from './saved-run.ts';
import { UsageError, blameInput, messageOf, throwUsageError } from '../../core/failure.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { findResult } from '../../results/kinds.ts';

/** A saved run. It has no results if dtest was killed before the verdict. */
export interface SavedRun {
  readonly directory: RunDirectory;
  readonly origin: Origin;
  readonly test: SavedTest;
  readonly history: History;
  readonly results?: Results;
}

/** Opens a saved run as data. Nothing may be loaded from its plan before `admitRun`. */
export async function openRun(store: string, text: string): Promise<SavedRun> {
  const directory = toRunDirectory((await findResult(store, text, ['run'])).path);
  const read = validateSavedTest(
    await readJson(join(directory.path, planFile)).catch(throwUsageError),
    directory,
  );
  // A damaged plan may lack these.
  const saved: Partial<Plan> = read.plan;
  const plan = { ...read.plan, settings: saved.settings ?? {}, faults: saved.faults ?? [] };
  const test = await withOperations(
    { ...read, plan, command: quoteSavedCommand(read.command) },
    join(directory.path, operationsFile),
  );
  const results = await readResults(join(directory.path, resultsFile));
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
  return results !== undefined && isOfFinishedRun(results);
}

async function readResults(path: string): Promise<Results | undefined> {
  if (!existsSync(path)) return undefined;
  const results = (await readJson(path).catch(throwUsageError)) as Results;
  return isUnfoundedVerdict(results) ? undefined : results;
}

async function withOperations(test: SavedTest, path: string): Promise<SavedTest> {
  if (!existsSync(path)) return test;
  const lines = (await readFile(path, 'utf8')).split('\n').filter((line) => line !== '');
  const operations = blameInput(`expected one operation on each line of ${path}`, () =>
    lines.map((line) => JSON.parse(line) as PlannedOperation),
  );
  return { ...test, plan: { ...test.plan, operations } };
}

/** A history on disk that is read again on each iteration. */
export function openHistoryFile(path: string): History {
  return { events: () => dtestJsonl.read(textChunks(path), { file: path }) };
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

function validateSavedTest(value: unknown, directory: RunDirectory): SavedTest {
  const test = value as Partial<SavedTest> | null;
  const { system, workload, world = '' } = test?.plan ?? {};
  const isPlanned =
    typeof system === 'string' && typeof workload === 'string' && Object.hasOwn(worldTraits, world);
  if (test?.schema === 1 && isPlanned && typeof test.command === 'string') return test as SavedTest;
  throw new UsageError(
    `expected a ${planFile} of schema 1 in ${directory.path}, got something else; was it written by a newer dtest?`,
  );
}
