import type { Json, JsonObject } from '../../core/json.ts';
import { BadInput, type SourceLocation } from '../bad-input.ts';
import { Batches, batchSize } from '../batches.ts';
import { type EdnParser, createEdnParser, findEndOfFirstForm } from './edn/parse.ts';
import type { HistoryFormat } from './format.ts';
import type { ReadOptions } from '../events/read-options.ts';
import { convertRecords } from '../events/history-events.ts';
import { LineSplitter } from './lines.ts';
import type { HistoryRecord } from '../record.ts';

/**
 * Jepsen's `history.txt` (`prn-op` of jepsen.print): tab-separated process, type, f, value and an
 * optional error. All are EDN except the error, which is printed verbatim and may span several
 * lines.
 */
export const jepsenText: HistoryFormat = {
  name: 'jepsen-text',
  hasRecords: true,
  summary: "Jepsen's history.txt: tab-separated process, :type, :f, value and optional error",
  details: ['It does not mark final reads, so prefer `history.edn` if you have it.'],
  read: (chunks, options) => {
    let mayContinue = false;
    const readColumns: ColumnReader = (line, where, complete) => {
      const columns = splitColumns(line);
      if (columns !== null) {
        if (!complete) options.onNote?.(`${formatLocation(where)}: ${withoutBreak}`);
        mayContinue = columns.error !== '';
        return columns;
      }
      if (mayContinue || line.trim() === '') return null;
      if (complete) {
        throw new BadInput(where, 'tab-separated process, :type, :f and value', line);
      }
      options.onNote?.(`${formatLocation(where)}: the last line is truncated and was skipped`);
      return null;
    };
    return convertRecords(readRecords(chunks, options, readColumns), options);
  },
};

const withoutBreak = 'the last line has no line break; it is used as is, but may be truncated';

/** Jepsen's log: the same columns after a timestamp and the logger name. */
export const jepsenLog: HistoryFormat = {
  name: 'jepsen-log',
  hasRecords: true,
  summary: 'log lines such as "INFO jepsen.util - 3 :ok :read 4"; other lines are skipped',
  read: (chunks, options) => {
    const readColumns: ColumnReader = (line) => {
      const plain = line.includes('\u001b') ? line.replaceAll(color, '') : line;
      const level = plain.search(/\bINFO\b/);
      const logged = level < 0 ? null : logLinePattern.exec(plain.slice(level));
      return logged === null ? null : splitColumns(logged[1] ?? '');
    };
    return convertRecords(readRecords(chunks, options, readColumns), options);
  },
};

/**
 * Depending on the log configuration, the logger name follows a dash, or precedes a dash or a
 * colon.
 */
const logLinePattern = /\bjepsen\.(?:util|print|core)(?:\s*[-:])?\s+(\S.*)$/s;

/** ANSI color codes. */
const color = /\u001b\[[\d;]*m/g;

const operationPattern =
  /^\s*(:?[^\s:]+)[\t ]+:(invoke|ok|fail|info)[\t ]+(:?[^\s:]\S*)(?:[\t ]+(\S.*))?[\t ]*$/s;

/** The unparsed columns of a line. */
interface WrittenOperation {
  readonly process: string;
  readonly type: string;
  readonly f: string;
  readonly value: string;
  readonly error: string;
}

/** Returns null for a line to skip. */
type ColumnReader = (
  line: string,
  where: SourceLocation,
  complete: boolean,
) => WrittenOperation | null;

/**
 * Returns null if the line is not an operation. Accepts spaces, because copying from a terminal or
 * a web page replaces tabs.
 */
function splitColumns(line: string): WrittenOperation | null {
  const columns = operationPattern.exec(line);
  if (columns === null) return null;
  const { 1: process = '', 2: type = '', 3: f = '', 4: rest = 'nil' } = columns;
  const tab = rest.indexOf('\t');
  const end =
    tab >= 0 ? tab : rest.startsWith(':timed-out') ? rest.length : findEndOfFirstForm(rest);
  return { process, type, f, value: rest.slice(0, end), error: rest.slice(end).trim() };
}

function readRecords(
  chunks: Iterable<string>,
  { file }: ReadOptions,
  readColumns: ColumnReader,
): Batches<HistoryRecord> {
  return new Batches(readBatches(chunks, file, readColumns));
}

function* readBatches(
  chunks: Iterable<string>,
  file: string,
  readColumns: ColumnReader,
): Generator<readonly HistoryRecord[]> {
  const parse = createEdnParser();
  const lines = new LineSplitter(file);
  const toRecord = (text: string, complete: boolean): HistoryRecord | null => {
    const where = { file, line: lines.number };
    const columns = readColumns(text, where, complete);
    return columns && { fields: parseOperation(columns, parse, where), where, text };
  };
  const readBatch = (): readonly HistoryRecord[] => {
    const records: HistoryRecord[] = [];
    for (let text = lines.next(); text !== null; text = lines.next()) {
      const record = toRecord(text, true);
      if (record !== null && records.push(record) === batchSize) break;
    }
    return records;
  };
  for (const chunk of chunks) {
    lines.push(chunk);
    for (let batch = readBatch(); batch.length > 0; batch = readBatch()) yield batch;
  }
  const text = lines.end();
  const last = text === '' ? null : toRecord(text, false);
  if (last !== null) yield [last];
}

function parseOperation(
  written: WrittenOperation,
  parse: EdnParser,
  where: SourceLocation,
): JsonObject {
  const { process, type, f, value, error } = written;
  // Around 2015, Jepsen wrote the error in the value column.
  const isError = value.startsWith(':timed-out');
  const fields: Record<string, Json> = {
    process: parse(process, where),
    type,
    f: parse(f, where),
    value: isError ? null : parse(value, where),
  };
  if (isError || error !== '') fields.error = error === '' ? 'timed-out' : error;
  return fields;
}

function formatLocation({ file, line }: SourceLocation): string {
  return `${file}:${line}`;
}
