import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../../core/failure.ts';
import { parseLine, resultsFile } from '../campaign-directory.ts';
import type { RunOrder } from '../run-order.ts';
import type { ResultLine } from '../result-line.ts';
import { formatFingerprint } from '../saved-progress.ts';
import { type LineReader, openLineReader } from './line-reader.ts';
import type { CampaignShard } from './open-shards.ts';
import { toResultLine } from '../read-campaign.ts';

/** The results of several shards in campaign order, streamed from disk. */
export interface OrderedResults extends Disposable {
  readonly count: number;
  lines(): Generator<ResultLine>;
}

/**
 * Indexes the result files of a campaign's shards so that the results can be read in run order,
 * using a few bytes per run. A run that occurs in several shards is used once, and its results must
 * match.
 */
export function indexResults(
  parts: readonly CampaignShard[],
  { count, positionOf }: RunOrder,
): OrderedResults {
  const files = parts.map(({ path }) => join(path, resultsFile)).filter((path) => existsSync(path));
  const readers = files.map((path) => openLineReader(path));
  /** The 1-based index of each run's file, or 0 if no file has the run. */
  const readerOf = new Uint16Array(count);
  const startOf = new Float64Array(count);
  const lineOf = (position: number): string | undefined =>
    readers[(readerOf[position] ?? 0) - 1]?.lineAt(startOf[position] ?? 0)?.text;
  let known = 0;
  for (const [at, reader] of readers.entries()) {
    for (const { start, text } of readLines(reader)) {
      const result = toResultLine(parseLine(text, files[at] ?? ''));
      const position = positionOf(result);
      const before = lineOf(position);
      if (before !== undefined) {
        assertSameResult(toResultLine(JSON.parse(before)), result);
        continue;
      }
      known++;
      readerOf[position] = at + 1;
      startOf[position] = start;
    }
  }
  return {
    count: known,
    *lines() {
      for (let position = 0; position < count; position++) {
        const text = lineOf(position);
        if (text !== undefined) yield toResultLine(JSON.parse(text));
      }
    },
    [Symbol.dispose]() {
      for (const reader of readers) reader[Symbol.dispose]();
    },
  };
}

function* readLines(
  reader: LineReader,
): Generator<{ readonly start: number; readonly text: string }> {
  let start = 0;
  for (let line = reader.lineAt(0); line !== null; line = reader.lineAt(start)) {
    if (line.text !== '') yield { start, text: line.text };
    start = line.end;
  }
}

function assertSameResult(one: ResultLine, other: ResultLine): void {
  const was = formatFingerprint(one);
  const is = formatFingerprint(other);
  if (was === is) return;
  throw new UsageError(
    `expected seed ${one.seed} to have one result, got ${was} in one shard and ${is} in another; were they made by the same dtest?`,
  );
}
