import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TrialResult } from './try.ts';

/** The verdict counts of one command. Runs that were neither valid nor invalid were unknown. */
export interface Tally {
  readonly runs: number;
  readonly valid: number;
  readonly invalid: number;
  /** The duration of each timed run. */
  readonly seconds: readonly number[];
  /** The violation with the fewest operations. */
  readonly smallest?: Pick<TrialResult, 'reason' | 'excerpt'>;
  /** The reason of the last unknown run. */
  readonly doubt?: string;
}

/** Keyed by the arguments of `dtest run`, so that a changed command starts a new count. */
export type Measurements = Readonly<Record<string, Tally>>;

export const measuredFile = join(import.meta.dirname, 'measured.json');
export const noRuns: Tally = { runs: 0, valid: 0, invalid: 0, seconds: [] };

/** Reads the saved verdict counts per command. Returns none if the file does not exist. */
export function readMeasured(file: string): Measurements {
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Measurements) : {};
}

/**
 * Saves the verdict counts per command as sorted JSON. It replaces the file atomically, because the
 * file holds hours of results and the script may be interrupted.
 */
export function writeMeasured(file: string, measured: Measurements): void {
  const sorted = Object.entries(measured).sort(([one], [other]) => (one < other ? -1 : 1));
  const draft = `${file}.${process.pid}`;
  writeFileSync(draft, `${JSON.stringify(Object.fromEntries(sorted), null, 2)}\n`);
  renameSync(draft, file);
}

/** Adds a run's verdict to the counts, and keeps the smallest invalid example. */
export function addRun(tally: Tally, tried: TrialResult): Tally {
  const { valid, reason, excerpt, seconds } = tried;
  const isSmallest =
    valid === 'invalid' && (tally.smallest === undefined || sizeOf(tried) < sizeOf(tally.smallest));
  return {
    ...tally,
    runs: tally.runs + 1,
    valid: tally.valid + Number(valid === 'valid'),
    invalid: tally.invalid + Number(valid === 'invalid'),
    seconds: [...tally.seconds, seconds],
    ...(isSmallest && { smallest: { reason, excerpt } }),
    ...(valid === 'unknown' && { doubt: reason.split('\n')[0] ?? '' }),
  };
}

function sizeOf({ excerpt }: Pick<TrialResult, 'excerpt'>): number {
  return excerpt.length === 0 ? Infinity : excerpt.length;
}
