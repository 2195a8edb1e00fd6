// cspell:ignore SFATAL VFATAL
import type { Failures, ReplySummary, Substitution } from '../codec.ts';
import { advisoryLock } from '../sql/command.ts';
import { maxSqlBytes, parseSql } from '../sql/parse.ts';
import { type Query, type SqlSession, isCommit, mayWait, usesTables } from '../sql/session.ts';
import { formatText, formatValue, maxValueLength, maxValues } from '../text.ts';
import { BodyReader, encodeMessage, splitMessages } from './messages.ts';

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

const shutdown = 'terminating connection due to administrator command';
/** Each field begins with its type. */
const shutdownFields = ['SFATAL', 'VFATAL', 'C57P01', `M${shutdown}`];
export const failover = { lastReply: encodeMessage('E', `${shutdownFields.join('\0')}\0\0`) };

const accessesRows = /^(?:SELECT|TABLE|EXECUTE)/;
const raiseConflict =
  "DO $$BEGIN RAISE serialization_failure USING MESSAGE = 'could not serialize access due to concurrent update'; END$$";
const raiseDeadlock =
  "DO $$BEGIN RAISE deadlock_detected USING MESSAGE = 'deadlock detected'; END$$";

/** Follows https://www.postgresql.org/docs/current/mvcc-serialization-failure-handling.html. */
export function findConflict(session: SqlSession, isolation: string | null): Failures {
  const { commands } = session;
  const start = commands.findIndex(
    ({ shape }) => !/^(?:BEGIN|(?:START|SET) TRANSACTION)\b/.test(shape),
  );
  const command = commands[start];
  if (command === undefined) return {};
  const opening = commands.slice(0, start).map(({ shape }) => shape);
  const level = /.*ISOLATION LEVEL (\w+)/.exec(opening.join(' '))?.[1] ?? isolation?.toUpperCase();
  const failWith = (...last: string[]): Failures => ({
    conflict: substitute([...opening, ...last]),
  });
  if (level === 'SERIALIZABLE') {
    // A commit that fails also ends the transaction.
    if (isCommit(command) && session.hasUncommittedChanges())
      return failWith('ROLLBACK', raiseConflict);
    if (usesTables(command) && accessesRows.test(command.verb)) return failWith(raiseConflict);
  }
  if (!mayWait(command)) return {};
  const locksRows = command.verb !== 'LOCK' && !command.locks.includes(advisoryLock);
  // A deadlock is possible at every level, including an unknown one.
  return failWith(locksRows && level && !level.startsWith('READ') ? raiseConflict : raiseDeadlock);
}

/**
 * A simple query would get no reply if the server is skipping to the next Sync after an error. The
 * caller receives the error, ReadyForQuery, and the messages that may arrive at any time.
 */
function substitute(commands: readonly string[]): Substitution {
  const messages = commands.flatMap((command) => encodeCommand(command, ''));
  return {
    request: Buffer.concat([...messages, encodeMessage('S')]),
    rewrite: (reply) => keepMessages(reply, ['E', 'Z', 'A', 'S']),
  };
}

/**
 * Asks for the isolation level, which may come from the server, the database, the user or the session.
 * SHOW takes no snapshot, and with a name it leaves the caller's unnamed statement and portal intact.
 */
export function askIsolation(onAnswer: (level: string | null) => void): Substitution {
  const show = encodeCommand('SHOW transaction_isolation', 'dtest');
  const close = ['P', 'S'].map((kind) => encodeMessage('C', `${kind}dtest\0`));
  return {
    request: Buffer.concat([...show, ...close, encodeMessage('S')]),
    rewrite(reply) {
      const row = [...splitMessages(reply)].find(({ type }) => type === 'D');
      onAnswer(row?.body.toString('utf8', 6) ?? null);
      return keepMessages(reply, ['A', 'S']);
    },
  };
}

function encodeCommand(command: string, name: string): readonly Buffer[] {
  return [
    encodeMessage('P', `${name}\0${command}\0\0\0`),
    encodeMessage('B', `${name}\0${name}\0\0\0\0\0\0\0`),
    encodeMessage('E', `${name}\0\0\0\0\0`),
  ];
}

function keepMessages(reply: Buffer, types: readonly string[]): Buffer {
  const kept = [...splitMessages(reply)].filter(({ type }) => types.includes(type));
  return Buffer.concat(kept.map(({ type, body }) => encodeMessage(type, body)));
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
