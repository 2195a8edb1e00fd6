import { type Json, type JsonObject, isObject } from '../../core/json.ts';
import type { SourceLocation } from '../bad-input.ts';
import type { HistoryFormat } from './format.ts';
import type { ReadOptions } from '../events/read-options.ts';
import { convertRecords } from '../events/history-events.ts';
import { parseJson } from '../json.ts';
import { splitLines } from './lines.ts';
import type { HistoryRecord } from '../record.ts';

/** Any text with one record per line. Most such files need a mapping function. */
export const textLines: HistoryFormat = {
  name: 'lines',
  summary: 'any text with one record per line, split into name=value fields and other words',
  details: [
    'It is meant for a mapping function, which gets `client=3 put(a, 5)` as `{"client": 3, "words": ["put", "a", 5]}`.',
  ],
  hasRecords: true,
  read: (chunks, options) => convertRecords(readLines(chunks, options), options),
};

function* readLines(chunks: Iterable<string>, { file }: ReadOptions): Generator<HistoryRecord> {
  let titles: readonly string[] = [];
  let hasRecord = false;
  for (const { text, number } of splitLines(chunks, file)) {
    const where = { file, line: number };
    if (/^\s*(?:# |\/\/ )/.test(text)) {
      if (!hasRecord)
        titles = text
          .trim()
          .split(/[\s,]+/)
          .slice(1);
    } else if (text.trim() !== '') {
      const fields = parseLine(text, where);
      if (!hasRecord && !areTitlesOf(titles, fields)) titles = [];
      hasRecord = true;
      yield {
        fields: areTitlesOf(titles, fields) ? addTitles(titles, fields) : fields,
        where,
        text,
      };
    }
  }
}

const minTitles = 4;

/** The comment above the first record may be a header, with a name for each word. */
function areTitlesOf(titles: readonly string[], { words, ...named }: JsonObject): boolean {
  return (
    titles.length >= minTitles &&
    Array.isArray(words) &&
    words.length === new Set(titles).size &&
    Object.keys(named).length === 0 &&
    titles.every((title) => /^[A-Za-z_]\w*$/.test(title))
  );
}

/** A mapping function can still read `words`. */
function addTitles(titles: readonly string[], { words }: JsonObject): JsonObject {
  const fields = Object.fromEntries(titles.map((title, at) => [title, (words as Json[])[at]]));
  return Object.defineProperty(fields, 'words', { value: words, enumerable: false });
}

const quoted = String.raw`"(?:\\.|[^"\\])*"`;
const dateAndTime = String.raw`\d{4}[-/]\d\d[-/]\d\d \d\d:\d\d:[\d.]+(?:[:,]\d{3}(?![^\s\]]))?`;
const bare = String.raw`(?<!\S)==(?!\S)|[^\s,;|(){}[\]=][^\s,;|(){}[\]]*`;
const value = `(${quoted}|${dateAndTime}|${bare})`;
const token = new RegExp(
  String.raw`([A-Za-z_][\w.-]*)=(?: +(?=\d)| {2,}(?![ ]|[^\s=]+=))?${value}?|${value}`,
  'g',
);

/** One or two of these are more likely a label or a key, such as `user:1`. */
const colonPair = /(?<![^\s,;|({[])([A-Za-z_]\w*): ?(?!(?<= )\w+:\D)(?=[^\s/])/g;
const minColonPairs = 3;
/** In `c1: put value: 5`, the first name is the sender of the message. */
const numberedLabel = /^\w+\d: [A-Za-z]/;

/** A line may be a JSON array, or end with a JSON object after a logger's prefix. */
function parseLine(text: string, where: SourceLocation): JsonObject {
  const array = text.startsWith('[') ? parseJson(text.replace(/,\s*$/, ''), where) : undefined;
  if (Array.isArray(array)) return { words: array as Json };
  if (/\S\t.*\t/.test(text) && !/=|\w\(/.test(text))
    return { words: text.split('\t').map(parseCell) };
  const brace = text.indexOf('{"');
  const object = brace < 0 ? undefined : parseJson(text.slice(brace), where);
  const fields = new Map(isObject(object) ? Object.entries(object) : []);
  const words: Json[] = [];
  const rest = isObject(object) ? text.slice(0, brace) : text;
  const hasColons = !rest.includes('"') && (rest.match(colonPair)?.length ?? 0) >= minColonPairs;
  const start = rest.search(colonPair);
  const toPair = (pair: string, name: string, at: number): string =>
    at === start && numberedLabel.test(rest.slice(at)) ? pair : `${name}=`;
  const pairs = hasColons ? rest.replaceAll(colonPair, toPair) : rest;
  for (const [, name, assigned = '', word = assigned] of pairs.matchAll(token)) {
    if (name === undefined || name === 'words' || fields.has(name)) words.push(parseWord(word));
    else fields.set(name, parseWord(word));
  }
  if (words.length > 0 && !fields.has('words')) fields.set('words', words);
  return Object.fromEntries(fields);
}

function parseCell(cell: string): Json {
  const text = cell.trim();
  return (/^[[{]/.test(text) ? parseJson(text) : undefined) ?? parseWord(text);
}

/** Only a number's own spelling is converted, so that different words stay different. */
function parseWord(word: string): Json {
  if (word === 'null') return null;
  if (word.startsWith('"') || word === 'true' || word === 'false') return parseJson(word) ?? word;
  const number = Number(word);
  return String(number) === word && Math.abs(number) <= Number.MAX_SAFE_INTEGER ? number : word;
}
