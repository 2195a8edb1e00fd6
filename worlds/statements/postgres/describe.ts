import { mask } from '../../../core/secrets/mask.ts';
import type { Failures, ReplyDescription, RequestDescription, Substitution } from '../codec.ts';
import { formatText, formatValue, maxDecodedBytes, maxValueLength, maxValues } from '../text.ts';
import { BodyReader, encodeMessage, splitMessages } from './messages.ts';
import { type Sql, parseSql } from './sql.ts';

/** The texts of a connection's prepared statements, by name. */
export type PreparedStatements = Map<string, string>;

const maxPreparedStatements = 2000;

/** Records the body of a Parse message, and returns its text. */
export function recordParse(prepared: PreparedStatements, body: Buffer): string {
  const reader = new BodyReader(body);
  const name = reader.readString();
  const text = reader.readString(maxDecodedBytes);
  prepared.delete(name);
  prepared.set(name, text);
  const [oldest = ''] = prepared.keys();
  if (prepared.size > maxPreparedStatements) prepared.delete(oldest);
  return text;
}

interface Query {
  readonly sql: Sql;
  readonly parameters: readonly (string | null)[];
}

/** Describes the messages of a request. Returns null if they execute nothing. */
export function describeQueries(
  request: Buffer,
  prepared: PreparedStatements,
  isComplete: boolean,
): RequestDescription | null {
  const queries: Query[] = [];
  for (const { type, body, isTruncated } of splitMessages(request)) {
    if (queries.length >= maxValues) break;
    if (type === 'B') queries.push(parseBind(body, prepared));
    if (type === 'Q') {
      const sql = parseSql(new BodyReader(body).readString(maxDecodedBytes));
      queries.push({ sql, parameters: [] });
    }
    if (type === 'P') {
      const text = recordParse(prepared, body);
      // The Bind that follows is beyond what the proxy holds.
      if (isTruncated) queries.push({ sql: parseSql(text), parameters: [] });
    }
  }
  const commands = queries.flatMap(({ sql }) => sql.commands);
  if (commands.length === 0) return null;
  return {
    text: formatText(queries.map(({ sql }) => sql.text).join('; ')),
    shape: formatText(queries.map(({ sql }) => sql.shape).join('; ')),
    parameters: queries.flatMap(({ parameters }) => parameters).slice(0, maxValues),
    failures: {
      before: { failover, ...(isComplete ? findConflict(commands) : {}) },
      after: { failover },
    },
    canDuplicate: false,
  };
}

function parseBind(body: Buffer, prepared: PreparedStatements): Query {
  const reader = new BodyReader(body);
  reader.readString();
  const name = reader.readString();
  const sql = parseSql(prepared.get(name) ?? `EXECUTE "${name}"`);
  const formats = Array.from({ length: reader.readInteger(2) }, () => reader.readInteger(2));
  const count = Math.min(reader.readInteger(2), maxValues);
  const parameters: (string | null)[] = [];
  for (let index = 0; index < count && !reader.isDone(); index++) {
    const size = reader.readInteger(4);
    const value = size < 0 ? null : reader.readBytes(size);
    const isBinary = (formats[index] ?? formats[0]) === 1;
    if (value === null) parameters.push(null);
    else if (sql.secretParameters.includes(index + 1)) parameters.push(mask);
    else parameters.push(isBinary ? formatBinary(value) : formatValue(value));
  }
  return { sql, parameters };
}

/** The proxy does not know the types of parameters. A small value with a zero byte is no text. */
function formatBinary(value: Buffer): string {
  return value.length <= 8 && value.includes(0)
    ? `\\x${value.toString('hex')}`
    : formatValue(value);
}

const failover = {
  lastReply: encodeMessage(
    'E',
    Object.entries({
      S: 'FATAL',
      V: 'FATAL',
      C: '57P01',
      M: 'terminating connection due to administrator command',
    })
      .map(([field, value]) => `${field}${value}\0`)
      .join('') + '\0',
  ),
};

const raiseConflict =
  "DO $$BEGIN RAISE serialization_failure USING MESSAGE = 'could not serialize access due to concurrent update'; END$$";

/** Only the commands that read or change rows, and the commit, can fail to serialize. */
function findConflict(commands: readonly string[]): Failures {
  const [first = '', second = ''] = commands;
  if (/^(?:COMMIT|END)\b(?! PREPARED)/.test(first)) {
    // A commit that fails also ends the transaction.
    return { conflict: substitute(['ROLLBACK', raiseConflict]) };
  }
  const begins = /^(?:BEGIN|START TRANSACTION)\b/.test(first);
  const accessesRows = /^[( ]*(?:SELECT|INSERT|UPDATE|DELETE|MERGE|WITH|EXECUTE|CALL)\b/;
  if (!accessesRows.test(begins ? second : first)) return {};
  return { conflict: substitute(begins ? ['BEGIN', raiseConflict] : [raiseConflict]) };
}

/**
 * A simple query would get no reply if the server is skipping to the next Sync after an error. The
 * caller receives the error, ReadyForQuery, and the messages that may arrive at any time.
 */
function substitute(commands: readonly string[]): Substitution {
  const messages = commands.flatMap((command) => [
    encodeMessage('P', `\0${command}\0\0\0`),
    encodeMessage('B', Buffer.alloc(8)),
    encodeMessage('E', Buffer.alloc(5)),
  ]);
  return {
    request: Buffer.concat([...messages, encodeMessage('S')]),
    rewrite: (reply) =>
      Buffer.concat(
        [...splitMessages(reply)]
          .filter(({ type }) => ['E', 'Z', 'A', 'S'].includes(type))
          .map(({ type, body }) => encodeMessage(type, body)),
      ),
  };
}

/** Describes the body of a CommandComplete message. */
export function describeCompletion(body: Buffer): ReplyDescription {
  const summary = new BodyReader(body).readString();
  const [rows] = /\d+$/.exec(summary) ?? [];
  return { summary, ...(rows === undefined ? {} : { rows: Number(rows) }) };
}

/** Describes the body of an ErrorResponse message. */
export function describeError(body: Buffer): ReplyDescription {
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
