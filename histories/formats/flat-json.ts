// A fast path for JSON lines. Most lines of a history have the same few fields in the same order, and
// small values. A function that is compiled for these fields takes a third of the time of `JSON.parse`.
import type { JsonObject } from '../../core/json.ts';
import { compileFunction, isPlainName } from '../compile-function.ts';
import { FlatValueReader, maxDigits, packWord, wordBytes } from './flat-values.ts';

/** Reads an object up to its closing brace. Returns undefined if it has other fields or is not flat. */
type Template = (reader: FlatValueReader) => JsonObject | undefined;

/** Only one in this many unmatched lines is compiled, so small files and rare fields cost nothing. */
const linesPerTemplate = 1_000;
/** A line that matches no template is compared with all of them. */
const maxTemplates = 8;
/** `JSON.parse` is faster on long strings and arrays. */
const maxLineLength = 300;
const closeBrace = 0x7d;

/** Parses flat objects whose fields it has seen before. Any result equals that of `JSON.parse`. */
export class FlatJsonParser {
  private readonly templates: Template[] = [];
  private readonly sources = new Set<string>();
  private readonly reader = new FlatValueReader();
  private misses = 0;

  /** Parses the line from `start` to `end` of a chunk. Returns undefined if it matches no template. */
  parse(chunk: string, start: number, end: number): JsonObject | undefined {
    if (end - start > maxLineLength || chunk.charCodeAt(end - 1) !== closeBrace) return undefined;
    for (const template of this.templates) {
      if (!this.reader.seek(chunk, start)) return undefined;
      const object = template(this.reader);
      if (object !== undefined && this.reader.position === end - 1) return object;
    }
    return undefined;
  }

  /** Takes a line that `parse` did not match, with its object. Some of these lines become templates. */
  learn(line: string, object: JsonObject): void {
    if (++this.misses % linesPerTemplate !== 0) return;
    if (this.templates.length === maxTemplates || line.length > maxLineLength) return;
    const names = Object.keys(object);
    if (!names.every(isPlainName)) return;
    // Python and others put a space after each comma and colon.
    const source = writeTemplate(names, /^\{"[^"]*": /.test(line) ? ' ' : '');
    if (this.sources.has(source)) return;
    const template = compileFunction('reader', source) as Template | undefined;
    if (template === undefined || !this.reader.seek(line, 0)) return;
    if (template(this.reader) === undefined || this.reader.position !== line.length - 1) return;
    this.sources.add(source);
    this.templates.push(template);
  }
}

/** Writes the body of a `Template`. For each field, it compares the text before the value and reads the value. */
function writeTemplate(names: readonly string[], gap: string): string {
  const statements = names.map((name, index) => {
    const prefix = `${index === 0 ? '{' : `,${gap}`}"${name}":${gap}`;
    return `if (!(${writeComparison(prefix)})) return;
      at += ${prefix.length};
      ${writeValueReader(`value${index}`)}`;
  });
  const properties = names.map((name, index) => `"${name}": value${index}`);
  return `const { bytes, words } = reader;
    let at = reader.position;
    ${statements.join('\n')}
    reader.position = at;
    return { ${properties.join(', ')} };`;
}

/**
 * Each field has its own code for natural numbers and null, so that V8 specializes it: in shared code, one
 * large time would make every number a double. A digit after a leading zero fails the next comparison.
 * `byte ^ 0x30` is the value of an ASCII digit, and above 9 for any other byte.
 */
function writeValueReader(variable: string): string {
  return `let ${variable} = bytes[at] ^ 0x30;
    if (${variable} <= 9) {
      const start = at++;
      let number = ${variable};
      for (let digit; (digit = bytes[at] ^ 0x30) <= 9 && number > 0; at++) number = number * 10 + digit;
      if (at - start > ${maxDigits}) return;
      ${variable} = number;
    } else if (${writeComparison('null')}) {
      ${variable} = null;
      at += 4;
    } else {
      if ((${variable} = reader.readAt(at)) === undefined) return;
      at = reader.position;
    }`;
}

/** The last word may overlap the one before it. A prefix is never shorter than a word. */
function writeComparison(prefix: string): string {
  const comparisons = Array.from({ length: Math.ceil(prefix.length / wordBytes) }, (_, index) => {
    const offset = Math.min(index * wordBytes, prefix.length - wordBytes);
    return `words.getInt32(at + ${offset}, true) === ${packWord(prefix, offset)}`;
  });
  return comparisons.join(' && ');
}
