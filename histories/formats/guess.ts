import { type JsonObject, isObject } from '../../core/json.ts';
import { looksLikeTable } from './csv.ts';
import { parseFirstObject } from './forms.ts';
import { beginsWithTestRecord } from './test-record.ts';
import { parseJson } from '../json.ts';

/** A detected format, or the reason why detection failed. */
export type Guess =
  | { readonly kind: 'known'; readonly name: string }
  | { readonly kind: 'unknown'; readonly reason: string };

const known = (name: string): Guess => ({ kind: 'known', name });

/** Guesses a history's format from its file's name and the first few kilobytes of its text. */
export function guessFormat(fileName: string, beginning: string): Guess {
  const text = beginning.trimStart();
  if (text === '') return fileName.endsWith('.edn') ? known('jepsen-edn') : known('dtest-jsonl');
  if (/^<(?:!doctype )?html/i.test(text)) return { kind: 'unknown', reason: webPageReason };
  if (beginsWithTestRecord(text)) return known('dtest-jsonl');
  const found = signatures.find(([, pattern]) => pattern.test(text));
  if (found !== undefined) return known(found[0]);
  const firstLine = text.split('\n', 1)[0] ?? '';
  if (/^\u001e?(?:\{\s*["}]|\[\s*[[{\]])/.test(text))
    return known(guessJsonFormat(fileName, text, firstLine));
  // This comes late, because any history may contain a string that looks like a log line.
  if (/\bINFO\b.{0,500}\bjepsen\.[a-z]/.test(text)) return known('jepsen-log');
  if (/\.[ct]sv(?:\.gz)?$/i.test(fileName) || looksLikeTable(text)) return known('csv');
  return {
    kind: 'unknown',
    reason:
      `its beginning looks like none of the known formats: ` +
      `it is ${JSON.stringify(firstLine.slice(0, 60))}; use --write-mapping, or name a format with --format`,
  };
}

const webPageReason =
  "expected a history, got a web page; Porcupine's visualization has only descriptions of the operations, so save the operations themselves as JSON";

const signatures: readonly (readonly [string, RegExp])[] = [
  ['jepsen-text', /^:?[^\s:]+[\t ]+:(?:invoke|ok|fail|info)[\t ]/],
  ['jepsen-edn', /^(?:[[(]|;[^\n]*\n|\s)*(?:#[\w.]+\s*)?\{\s*:/],
  ['session-txt', /^[rw] \S+ \S+\s*(?:\n|$)/],
  ['plume-txt', /^[rw]\(\d+,/],
  // An array of arrays of transactions, alone or after the metadata of the history.
  [
    'dbcop-json',
    /^(?:\{\s*"(?:params|info)"[^[]*"data"\s*:\s*)?\[\s*(?:\[\s*\]\s*,\s*)*\[\s*\{\s*(?:"committed"[^"]*)?"events"\s*:/,
  ],
];

/** Distinguishes the JSON formats. The first line may be truncated. */
function guessJsonFormat(file: string, text: string, firstLine: string): string {
  const onLine = parseJson(firstLine, { file, line: 1 });
  const first = isObject(onLine) ? onLine : parseFirstObject(text);
  const isNative =
    first === null
      ? /"timeNs"\s*:/.test(firstLine) && /"phase"\s*:/.test(firstLine)
      : 'timeNs' in first && 'phase' in first;
  if (isNative) return 'dtest-jsonl';
  if (onLine === undefined && first !== null) return 'jepsen-json';
  if (!firstLine.startsWith('{')) return 'jepsen-json';
  return isUpper(first) ? 'upper-jsonl' : 'jsonl';
}

/**
 * Whether `type` and `f` are uppercase and the time is in Unix milliseconds, as in jepsen-in-java.
 */
function isUpper(event: JsonObject | null): boolean {
  const { type, f, time = Infinity } = event ?? {};
  const isUppercase = [type, f].every((word) => typeof word === 'string' && /^[A-Z]+$/.test(word));
  return isUppercase && typeof time === 'number' && time > 1e12;
}
