import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { UsageError } from '../core/failure.ts';
import { addPublicTexts } from '../core/secrets/mask.ts';
import { findNewestDirectory, repairLatest } from './latest.ts';
import { progressFile } from './progress-file.ts';
import { benchFile, planFile, resultsFile } from './run-directory.ts';

/**
 * The kinds of saved results, and the commands that open them. `marker` is the file that identifies
 * a directory. `end` appears when the work finishes, except that a benchmark's disappears.
 */
export const resultKinds = {
  run: {
    noun: 'a run',
    marker: planFile,
    end: resultsFile,
    report: 'report.html',
    commands: ['report', 'replay', 'shrink', 'remember', 'check', 'compare'],
  },
  bench: {
    noun: 'a benchmark',
    marker: benchFile,
    end: progressFile,
    report: 'bench-report.html',
    commands: ['report', 'compare'],
  },
  campaign: {
    noun: 'a campaign',
    marker: 'campaign.json',
    end: 'summary.json',
    report: 'summary.html',
    commands: ['campaign --resume', 'merge'],
  },
  exploration: {
    noun: 'an exploration',
    marker: 'exploration.json',
    end: 'exploration.json',
    report: 'report.html',
    commands: ['report', 'replay'],
  },
} as const;

export type ResultKind = keyof typeof resultKinds;

export const allKinds = Object.keys(resultKinds) as readonly ResultKind[];

/** Only runs and benchmarks move the `latest` link. */
export const latestMarkers = [planFile, benchFile];

export interface SavedLocation {
  readonly kind: ResultKind;
  readonly path: string;
}

/** Returns which of these kinds of result a directory holds, if any. */
export function detectKind(directory: string, kinds = allKinds): ResultKind | undefined {
  return kinds.find((kind) => isFile(join(directory, resultKinds[kind].marker)));
}

/**
 * Finds a result by its directory, a file in it, `latest` or `<name>/<timestamp>`. A name, or its
 * directory, selects the newest result. Throws `UsageError` if there is none of these kinds.
 */
export async function findResult(
  store: string,
  text: string,
  kinds: readonly ResultKind[],
): Promise<SavedLocation> {
  if (text === 'latest') await repairLatest(store, latestMarkers);
  const found = locateResult(store, text, kinds);
  if (text === 'latest' && (found === undefined || kinds.includes('exploration'))) {
    const exploration = await findNewestDirectory(store, [resultKinds.exploration.marker]);
    // Directories are named by their times.
    if (exploration !== undefined && basename(exploration) > basename(found?.path ?? ''))
      return findResult(store, exploration, kinds);
  }
  if (found !== undefined) return found;
  const expected = formatChoices(kinds.map((kind) => resultKinds[kind].noun));
  rejectOtherKind(store, text, expected);
  const markers = formatChoices(kinds.map((kind) => resultKinds[kind].marker));
  throw new UsageError(
    `expected ${expected}: a directory with ${markers}, or a name under ${store} such as "latest", got "${text}"`,
  );
}

/** If an argument that a command cannot use names a result, throws what it is and what opens it. */
export function rejectOtherKind(store: string, text: string, expected: string): void {
  const found = locateResult(store, text);
  if (found === undefined) return;
  const { noun, commands } = resultKinds[found.kind];
  const choices = formatChoices(commands.map((command) => `dtest ${command}`));
  throw new UsageError(
    `expected ${expected}, got ${noun} in ${found.path}; pass that directory to ${choices}`,
  );
}

/** Like `findResult`, but returns undefined if there is none. */
export function locateResult(
  store: string,
  text: string,
  kinds = allKinds,
): SavedLocation | undefined {
  if (text === '') return undefined;
  const named = [resolve(isFile(text) ? dirname(text) : text), resolve(store, text)];
  for (const path of [...named, ...[resolve(store, text), text].flatMap(listNewestFirst)]) {
    const kind = detectKind(path, kinds);
    // Resolve the `latest` link now, because the next run moves it.
    if (kind === undefined) continue;
    addPublicTexts([realpathSync(path)]);
    return { kind, path: realpathSync(path) };
  }
  return undefined;
}

/** Whether an argument is a file or a directory that is no saved result, and so may be a history. */
export function isForeignHistory(store: string, argument: string): boolean {
  return (
    argument !== 'latest' && existsSync(argument) && locateResult(store, argument) === undefined
  );
}

function listNewestFirst(directory: string): readonly string[] {
  try {
    const timestamps = readdirSync(directory).sort().reverse();
    return timestamps.map((name) => join(directory, name));
  } catch {
    return [];
  }
}

function formatChoices(choices: readonly string[]): string {
  return new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(choices);
}

export function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}
