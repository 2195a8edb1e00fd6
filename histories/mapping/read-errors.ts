// Many clients report an absent key as an error. If such reads were dropped like timeouts, a store that
// has lost all its data would pass.
import type { Json } from '../../core/json.ts';
import { ifSo, translate } from './ambiguity.ts';
import {
  errorValues,
  isVagueFailure,
  lookUpValue,
  queries,
  statusValues,
  transportError,
} from './conventions.ts';
import { type InputReport, quote } from './input-report.ts';
import { formatValue } from './mapping.ts';
import { parseWithUnit } from './times.ts';

/** The error of an operation that did not succeed. */
interface ErrorReport {
  readonly path: string;
  readonly value: Json | undefined;
  readonly op: string;
  readonly key: Json | undefined;
  readonly line: number;
}

/** These operations do not need their key to exist, so their errors mean something else. */
const creatingOps: ReadonlySet<string> = new Set(['put', 'write', 'enqueue', 'push']);
/** Further errors share the pattern `*`. */
export const maxPatterns = 100;
/** A longer word with digits is an id. */
const maxCodeLength = 6;
const maxNamedErrors = 5;

/** Collects the errors that only reads and deletions have, and that may mean "not found". */
export class ReadErrors {
  private readonly ofReads = new Map<string, ErrorReport>();
  private readonly ofWrites = new Set<string>();

  take(report: ErrorReport): void {
    const { op, value, key } = report;
    if (!creatingOps.has(op) && !mayFindNothing(op)) return;
    const pattern = toErrorPattern(value, key);
    if (transportError.test(pattern) || statesIndeterminacy(pattern)) return;
    if (creatingOps.has(op) && this.ofWrites.size < maxPatterns) this.ofWrites.add(pattern);
    if (!mayFindNothing(op) || this.ofReads.has(pattern)) return;
    this.ofReads.set(this.ofReads.size < maxPatterns ? pattern : '*', report);
  }

  /** By Jepsen's convention a failed read shows nothing, so there only a known word for "not found" is a question. */
  finish(inputReport: InputReport, isCustom: boolean): void {
    const dropped: string[] = [];
    for (const [pattern, { path, value, op, line }] of this.ofReads) {
      const isKnown = [value].flat().some((part) => lookUpValue(errorValues, part) === 'not-found');
      if (!isKnown && pattern !== '*' && this.ofWrites.has(pattern)) continue;
      if (!isKnown && !isCustom) {
        dropped.push(quote(value));
        continue;
      }
      inputReport.addAmbiguity({
        question: `line ${line}: does ${quote(path)}: ${quote(value)} mean that the ${op} found nothing?`,
        assumed: translate(path, pattern, 'info'),
        alternatives: ifSo(translate(path, pattern, 'not-found')),
        threatens: 'valid',
        kind: 'dominant',
      });
    }
    if (dropped.length === 0) return;
    inputReport.notes.add(
      `reads with errors such as ${dropped.slice(0, maxNamedErrors).join(', ')} were dropped; if one means "not found", use --map-value error:TEXT=not-found`,
    );
  }
}

/** Whether an error is a word such as `unknown` or `ErrMaybe`. */
function statesIndeterminacy(error: string): boolean {
  const word = error.replace(/^Err(?=[A-Z])/, '');
  return lookUpValue(statusValues, word) === 'info' && !isVagueFailure(word);
}

function mayFindNothing(op: string): boolean {
  return queries.has(op) || op === 'delete';
}

/**
 * Replaces the parts of an error that vary with `*`: its key, and ids and measurements, but not error codes.
 * Characters that `--map-value` cannot take are replaced too.
 */
export function toErrorPattern(error: Json | undefined, key: Json | undefined): string {
  if (typeof error === 'number') return formatValue(error);
  const keyWords = key === undefined ? [] : formatValue(key).split(/\W+/);
  const varies = (word: string): boolean =>
    keyWords.includes(word) ||
    (word.length > maxCodeLength && /\d/.test(word)) ||
    parseWithUnit(word) !== undefined;
  const text = formatValue(error);
  const pattern = text.replaceAll(/\w+/g, (word) => (varies(word) ? '*' : word));
  return (/\w/.test(pattern) ? pattern : text).replaceAll(/[*=\p{Cc}]+/gu, '*');
}
