// cspell:ignore HSETNX MSETNX SREM ZREM LREM HDEL GETSET
import { exists, getKeyIndexes, hasFlag } from '@ioredis/commands';
import { type StatementAccess, everything } from '../../../core/system/statement.ts';
import type { ReplySummary } from '../codec.ts';
import { maxValues } from '../text.ts';

const runsScript = /^(?:EVAL|EVALSHA|FCALL)$/;

/** `write`: a replica refuses the command. `loading`: a server that loads its data executes it. */
export function isFlagged(verb: string, flag: 'write' | 'loading'): boolean {
  return exists(verb.toLowerCase()) && hasFlag(verb.toLowerCase(), flag);
}

/** A channel counts as a key, and a script as a write of the keys that it declares. */
export function findAccess(verb: string, words: readonly string[]): StatementAccess {
  const name = verb.toLowerCase();
  const none = { verb, target: '', condition: '', reads: [], writes: [], locks: [] };
  if (!exists(name)) return { ...none, target: words[0] ?? '', writes: [everything] };
  const publishes = verb.endsWith('PUBLISH');
  // The library allocates as many indexes as a command claims to have keys.
  const bounded = words.map((word) => (Number(word) > maxValues ? maxValues : word));
  const keys = (publishes ? [0] : getKeyIndexes(name, bounded)).flatMap((at) => words[at] ?? []);
  const names = keys.length === 0 || words.length >= maxValues - 1 ? [everything] : keys;
  const target = keys[0] ?? '';
  if (hasFlag(name, 'write') || runsScript.test(verb) || publishes)
    return { ...none, target, writes: names };
  return { ...none, target, reads: hasFlag(name, 'readonly') ? names : keys };
}

/** Whether the reply to a command that writes proves that it changed nothing. */
export function provesNoChange(verb: string, text: string, reply: ReplySummary): boolean {
  // Redis does not roll back a script that fails. With these errors, it has not started.
  if (runsScript.test(verb)) return reply.error === 'NOSCRIPT' || reply.error === 'LOADING';
  if (reply.error !== undefined) return true;
  const returnsOldValue = verb === 'GETSET' || (verb === 'SET' && / GET\b/i.test(text));
  if (returnsOldValue) return false;
  const countsChanges = /^(?:[HM]?SETNX|H?DEL|UNLINK|SADD|[SZL]REM\w*|P?EXPIRE)$/.test(verb);
  return reply.rows === 0 || (countsChanges && reply.summary === '0');
}
