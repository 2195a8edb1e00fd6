// The failures that the proxy injects, and the statements that it sends in place of the caller's.
// cspell:ignore SFATAL VFATAL
import type { Failures, Substitution } from '../codec.ts';
import { advisoryLock } from '../sql/command.ts';
import { type SqlSession, isCommit, mayWait, usesTables } from '../sql/session.ts';
import { encodeMessage, splitMessages } from './messages.ts';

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
