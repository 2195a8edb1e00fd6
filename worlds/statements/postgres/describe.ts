// Describes the requests and errors of PostgreSQL's protocol.
import type { ReplySummary } from '../codec.ts';
import { maxSqlBytes, parseSql } from '../sql/parse.ts';
import { type Query } from '../sql/session.ts';
import { formatText, formatValue, maxValueLength, maxValues } from '../text.ts';
import { BodyReader, splitMessages } from './messages.ts';

/** A connection's prepared statements by name, with the type OIDs of their parameters. */
export type PreparedStatements = Map<string, { readonly text: string; types: readonly number[] }>;

const maxPreparedStatements = 2000;

/** Records the body of a Parse message, and returns its text. */
export function recordParse(prepared: PreparedStatements, body: Buffer): string {
  const reader = new BodyReader(body);
  const name = reader.readString();
  const text = reader.readString(maxSqlBytes);
  prepared.delete(name);
  prepared.set(name, { text, types: reader.readIntegers(4) });
  const [oldest = ''] = prepared.keys();
  if (prepared.size > maxPreparedStatements) prepared.delete(oldest);
  return text;
}

/** Lists what the messages of a request execute. */
export function listQueries(request: Buffer, prepared: PreparedStatements): readonly Query[] {
  const queries: Query[] = [];
  for (const { type, body, isTruncated } of splitMessages(request)) {
    if (type === 'B') queries.push(parseBind(body, prepared));
    if (type === 'Q') {
      const sql = parseSql(new BodyReader(body).readString(maxSqlBytes), 'postgres');
      queries.push({ sql, parameters: [] });
    }
    if (type === 'P') {
      const text = recordParse(prepared, body);
      // The Bind that follows is beyond what the proxy holds.
      if (isTruncated) queries.push({ sql: parseSql(text, 'postgres'), parameters: [] });
    }
  }
  return queries;
}

function parseBind(body: Buffer, prepared: PreparedStatements): Query {
  const reader = new BodyReader(body);
  reader.readString();
  const name = reader.readString();
  const { text = `EXECUTE "${name}"`, types = [] } = prepared.get(name) ?? {};
  const formats = reader.readIntegers(2);
  const count = Math.min(reader.readInteger(2), maxValues);
  const parameters: (string | null)[] = [];
  for (let index = 0; index < count && !reader.isDone(); index++) {
    const size = reader.readInteger(4);
    const value = size < 0 ? null : reader.readBytes(size);
    const isBinary = (formats[index] ?? formats[0]) === 1;
    parameters.push(value && (isBinary ? formatBinary(value, types[index]) : formatValue(value)));
  }
  return { sql: parseSql(text, 'postgres'), parameters };
}

const oid = { bool: 16, int8: 20, int2: 21, int4: 23, float8: 701, uuid: 2950, jsonb: 3802 };

function formatBinary(value: Buffer, type = 0): string {
  const hex = value.toString('hex', 0, 16);
  if ([oid.bool, oid.int2, oid.int4, oid.int8].includes(type)) {
    return String(BigInt.asIntN(4 * hex.length, BigInt(`0x0${hex}`)));
  }
  if (type === oid.float8 && value.length === 8) return String(value.readDoubleBE());
  if (type === oid.uuid) return hex.replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  if (type === oid.jsonb) return formatValue(value.subarray(1));
  // A small value with a zero byte is no text.
  return value.length <= 8 && value.includes(0) ? `\\x${hex}` : formatValue(value);
}

/** Describes the body of an ErrorResponse message. */
export function describeError(body: Buffer): ReplySummary {
  const fields = new Map(
    body
      .toString()
      .split('\0')
      .map((field) => [field.slice(0, 1), field.slice(1)]),
  );
  const error = fields.get('C') ?? '';
  const summary = `${fields.get('V') ?? 'ERROR'} ${error}: ${fields.get('M') ?? ''}`;
  return { summary: formatText(summary, maxValueLength), error };
}
