import { type JsonObject, isObject } from '../../core/json.ts';
import { BadInput } from '../bad-input.ts';
import { parseJson } from '../json.ts';
import { findEndOfFlatMap } from './edn/flat-map.ts';
import { maxLineLength, createLineTooLongError } from './lines.ts';

/** The text of one form (a map, usually) and the line it starts in. */
export interface Form {
  readonly text: string;
  readonly line: number;
}

export interface FormOptions {
  readonly file: string;
  /** Unlike JSON, EDN has comments, tags and character literals such as \(. */
  readonly language: 'edn' | 'json';
  /** Called if the file has several lists, or is truncated. Its complete forms are still used. */
  readonly onNote?: ((note: string) => void) | undefined;
}

/**
 * Splits EDN or JSON into the maps of a history: the elements of the outer vectors, lists or arrays,
 * or else the top-level forms. It scans only brackets, strings and comments. Memory is bounded by
 * the longest form, which has the same limit as a line.
 */
export function* splitForms(chunks: Iterable<string>, options: FormOptions): Generator<Form> {
  const scan = createScan(options);
  let count = 0;
  for (const chunk of chunks) {
    let from = 0;
    for (let at = 0; at < chunk.length; at++) {
      const step = scanCharacter(scan, chunk.charCodeAt(at));
      if (step === 'begins') {
        from = at;
        // The scanner has nothing to find before the closing brace.
        if (scan.language === 'edn') at = Math.max(at, findEndOfFlatMap(chunk, at) - 2);
      } else if (step === 'ends') {
        const text = scan.before + chunk.slice(from, at + 1);
        scan.before = '';
        scan.isOpen = false;
        if (isDiscarded(scan, text)) continue;
        count++;
        yield { text, line: scan.startLine };
      }
    }
    if (!scan.isOpen) continue;
    scan.before += chunk.slice(from);
    if (scan.before.length > maxLineLength)
      throw createLineTooLongError(scan.file, scan.startLine, scan.before);
  }
  if (scan.lists > 1)
    options.onNote?.(`the file has ${scan.lists} lists, which were read as one history`);
  const missing = scan.closers.pop();
  if (missing !== undefined && count > 0 && options.onNote !== undefined) {
    const left = scan.isOpen ? `; the last one, from line ${scan.startLine} on, is skipped` : '';
    options.onNote(`${scan.file}:${scan.line}: the file is truncated after ${count} maps${left}`);
    return;
  }
  if (missing !== undefined) {
    throw new BadInput(scan, String.fromCharCode(missing), 'the end of the file');
  }
  if (scan.isOpen) throw new BadInput({ ...scan, line: scan.startLine }, 'a map', scan.before);
}

/** Parses the first object of a JSON text. Returns null if the text has no complete object. */
export function parseFirstObject(text: string): JsonObject | null {
  try {
    for (const form of splitForms([text], { file: '', language: 'json' })) {
      const value = parseJson(form.text);
      return isObject(value) ? value : null;
    }
  } catch {
    // The format's reader reports the syntax error.
  }
  return null;
}

interface Scan extends FormOptions {
  /** The expected closing brackets, innermost last. */
  readonly closers: number[];
  /** The class of each character outside strings. */
  readonly meanings: Uint8Array;
  /** The number of brackets around the forms; null until the first bracket. */
  outermost: 0 | 1 | null;
  /** The number of these outer lists. Concatenated files have several. */
  lists: number;
  inside: 'code' | 'string' | 'escape' | 'character' | 'comment';
  line: number;
  /** Whether a form is open, its first line, and its text from earlier chunks. */
  isOpen: boolean;
  startLine: number;
  before: string;
}

const [ordinary, opener, closer, quoting, escaping, commenting, tagging, blank] = [
  0, 1, 2, 3, 4, 5, 6, 7,
];
const code = (character: string): number => character.charCodeAt(0);
const [newline, quote, backslash] = [code('\n'), code('"'), code('\\')];

const closerOf: readonly number[] = (() => {
  const closers: number[] = [];
  for (const [open = '', close = ''] of ['[]', '()', '{}']) closers[code(open)] = code(close);
  return closers;
})();

function createScan(options: FormOptions): Scan {
  const meanings = new Uint8Array(128);
  const classify = (characters: string, meaning: number): void => {
    for (const character of characters) meanings[code(character)] = meaning;
  };
  classify('[({', opener);
  classify('])}', closer);
  classify('"', quoting);
  // The record separator precedes each element of a JSON sequence (RFC 7464).
  classify(' \t\n\r\f\v,\u001e', blank);
  if (options.language === 'edn') {
    classify('\\', escaping);
    classify(';', commenting);
    classify('#', tagging);
  }
  return {
    file: options.file,
    language: options.language,
    closers: [],
    meanings,
    outermost: null,
    lists: 0,
    inside: 'code',
    line: 1,
    isOpen: false,
    startLine: 1,
    before: '',
  };
}

/** Consumes one character, and returns whether it begins or ends a form. */
function scanCharacter(scan: Scan, character: number): 'begins' | 'ends' | null {
  if (character === newline) scan.line++;
  switch (scan.inside) {
    case 'code':
      return scanCode(scan, character);
    case 'string':
      if (character === quote) scan.inside = 'code';
      else if (character === backslash) scan.inside = 'escape';
      return null;
    case 'escape':
      scan.inside = 'string';
      return null;
    case 'character':
      scan.inside = 'code';
      return null;
    case 'comment':
      if (character === newline) scan.inside = 'code';
      return null;
  }
}

function scanCode(scan: Scan, character: number): 'begins' | 'ends' | null {
  const meaning = character < 128 ? scan.meanings[character] : isWideBlank(character) ? blank : 0;
  switch (meaning) {
    case opener:
      scan.closers.push(closerOf[character] ?? 0);
      scan.outermost ??= character === code('{') ? 0 : 1;
      if (scan.outermost === 1 && scan.closers.length === 1 && character !== code('{')) {
        scan.lists++;
        return null;
      }
      return begin(scan);
    case closer: {
      const wanted = scan.closers.pop();
      if (wanted !== character) throw createBracketError(scan, wanted, character);
      return scan.isOpen && scan.closers.length === scan.outermost ? 'ends' : null;
    }
    case blank:
      return null;
    case commenting:
      scan.inside = 'comment';
      return null;
    case tagging:
      return begin(scan);
    case quoting:
      scan.inside = 'string';
      break;
    case escaping:
      scan.inside = 'character';
      break;
    case ordinary:
    default:
  }
  if (!scan.isOpen) throw new BadInput(scan, 'a map', String.fromCharCode(character));
  return null;
}

function begin(scan: Scan): 'begins' | null {
  if (scan.isOpen) return null;
  scan.isOpen = true;
  scan.startLine = scan.line;
  return 'begins';
}

function createBracketError(scan: Scan, wanted: number | undefined, got: number): BadInput {
  const expected = wanted === undefined ? 'the end of the file' : String.fromCharCode(wanted);
  return new BadInput(scan, expected, String.fromCharCode(got));
}

function isWideBlank(character: number): boolean {
  return character === 0xa0 || character === 0x2028 || character === 0x2029;
}

/**
 * `#_` discards the next form. Only bracketed forms are supported, because the scanner ends a form
 * at a bracket.
 */
function isDiscarded(scan: Scan, text: string): boolean {
  if (!text.startsWith('#_')) return false;
  if (/^#_\s*[[({]/.test(text)) return true;
  throw new BadInput({ ...scan, line: scan.startLine }, 'a map after #_', text);
}
