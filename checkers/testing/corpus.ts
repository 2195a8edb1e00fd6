import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type History, historyOf } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';
import type { Validity } from '../../core/verdict/verdict.ts';
import { getFormat } from '../../histories/formats/index.ts';

/**
 * The directory of published histories with known verdicts, which is not part of the repository.
 * Tests that read it are skipped if it does not exist.
 */
export const corpus: string = resolve(
  process.env.DTEST_CORPUS ?? join(import.meta.dirname, '../../../shared/corpus'),
);

export const hasCorpus: boolean = existsSync(corpus);

/** A history in the manifest of the corpus. */
export interface CorpusEntry {
  readonly file: string;
  readonly sha256: string;
  readonly family: string;
  readonly format: string;
  readonly model: string;
  readonly init?: Json;
  readonly failedCas?: 'drop' | 'assert';
  readonly expected: Validity;
  readonly expectedWithInit?: readonly (readonly [Json, Validity])[];
  /** Whether each of these isolation levels holds. */
  readonly levels?: Readonly<Record<string, boolean>>;
  readonly anomalies?: readonly string[];
}

/** Returns the entries of the manifest, or none if there is no corpus. */
export function listCorpus(): readonly CorpusEntry[] {
  if (!hasCorpus) return [];
  return (JSON.parse(readCorpusFile('manifest.json')) as { histories: CorpusEntry[] }).histories;
}

export function readCorpusFile(file: string): string {
  return readFileSync(join(corpus, file), 'utf8');
}

export function readCorpusHistory({ file, format }: Pick<CorpusEntry, 'file' | 'format'>): History {
  return historyOf([...getFormat(format).read([readCorpusFile(file)], { file })]);
}
