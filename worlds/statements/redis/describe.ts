import { mask } from '../../../core/secrets/mask.ts';
import { isSecretName } from '../../../core/secrets/positions.ts';
import type { StatementAccess } from '../../../core/system/statement.ts';
import type { Failures, ReplySummary, RequestDescription, Substitution } from '../codec.ts';
import { formatText, formatValue, maxValueLength, maxValues, removeIdentifiers } from '../text.ts';
import { findAccess, isFlagged } from './access.ts';
import { RespScanner } from './resp-scanner.ts';

/** What the description of a command depends on. */
export interface CommandContext {
  readonly isComplete: boolean;
  readonly isInTransaction: boolean;
  readonly isWatching: boolean;
  readonly isResp3: boolean;
  /** The commands since MULTI. */
  readonly queued: readonly StatementAccess[];
}

/** These set up or end a connection. */
const handshake = new Set(['AUTH', 'HELLO', 'CLIENT', 'SELECT', 'QUIT', 'RESET']);

/** In these, a word such as `requirepass` or `AUTH` introduces credentials. */
const configuration = new Set(['CONFIG', 'MIGRATE', 'SENTINEL', 'ACL']);

/** Describes a command. Returns null for the handshake. */
export function describeCommand(
  request: Buffer,
  context: CommandContext,
): RequestDescription | null {
  const [first = '', ...given] = splitCommand(request).map((word) => formatValue(word));
  const name = first.toUpperCase();
  if (name === '' || handshake.has(name)) return null;
  const words = maskCredentials(name, given);
  const access = findAccess(name, words);
  const executed = name === 'EXEC' ? context.queued : [access];
  return {
    text: formatText([name, ...words.map(quote)].join(' ')),
    shape: formatText(toShape(name, words)),
    parameters: [],
    access: {
      ...access,
      reads: [...new Set(executed.flatMap(({ reads }) => reads))],
      writes: [...new Set(executed.flatMap(({ writes }) => writes))],
    },
    failures: { before: context.isComplete ? listFailures(name, context) : {}, after: {} },
    canDuplicate: false,
  };
}

function splitCommand(request: Buffer): readonly Buffer[] {
  if (request.toString('latin1', 0, 1) !== '*') {
    const words = request.toString('latin1').match(/\S+/g) ?? [];
    return words.slice(0, maxValues).map((word) => Buffer.from(word, 'latin1'));
  }
  const scanner = new RespScanner();
  const words: Buffer[] = [];
  for (let at = 0; at < request.length && words.length < maxValues;) {
    const end = scanner.scan(request, at);
    if (scanner.wasInBlob) words.push(request.subarray(at, Math.max(at, end - 2)));
    at = end;
  }
  return words;
}

function maskCredentials(name: string, words: readonly string[]): readonly string[] {
  if (!configuration.has(name)) return words;
  // The rules of a user, which follow its name, contain its passwords. MIGRATE has AUTH and AUTH2.
  const last = name === 'ACL' ? 1 : words.findIndex((word) => isSecretName(word.replace(/2$/, '')));
  return words.map((word, index) => (last >= 0 && index > last ? mask : word));
}

function quote(word: string): string {
  return /^[^\s"]+$/.test(word) ? word : JSON.stringify(word);
}

/** The command and its first key. Drivers alternate between EVAL and EVALSHA for the same script. */
function toShape(name: string, words: readonly string[]): string {
  const [first = '', keyCount = '0', key = ''] = words;
  if (!/^(?:EVAL|FCALL)/.test(name)) return `${name} ${removeIdentifiers(first)}`;
  const call = name.startsWith('EVAL') ? name.replace('SHA', '') : `${name} ${first}`;
  return `${call} ${keyCount === '0' ? '' : removeIdentifiers(key)}`;
}

const loading = 'LOADING Redis is loading the dataset in memory';
const readOnly = "READONLY You can't write against a read only replica.";

function listFailures(name: string, context: CommandContext): Failures {
  if (name === 'CONFIG' || (name !== 'EXEC' && isFlagged(name, 'loading'))) return {};
  if (name.startsWith('EVALSHA') && !context.isInTransaction) {
    return { failover: substitute('GET', '-NOSCRIPT No matching script. Please use EVAL.') };
  }
  if (name !== 'EXEC') {
    // The server rejects GET without a key, which also marks an open transaction as failed.
    return {
      failover: substitute('GET', `-${loading}`),
      ...(isFlagged(name, 'write') && { 'read-only': substitute('GET', `-${readOnly}`) }),
    };
  }
  if (!context.isInTransaction) return {};
  return {
    failover: substitute('DISCARD', `-EXECABORT Transaction discarded because of: ${loading}`),
    ...(context.isWatching && { conflict: substitute('DISCARD', context.isResp3 ? '_' : '*-1') }),
  };
}

function substitute(command: string, line: string): Substitution {
  const reply = Buffer.from(`${line}\r\n`);
  return {
    request: Buffer.from(`*1\r\n$${command.length}\r\n${command}\r\n`),
    rewrite: () => reply,
    description: describeValue(reply),
  };
}

/** Describes a reply, given its beginning. */
export function describeValue(reply: Buffer): ReplySummary {
  const lineEnd = reply.includes('\r\n') ? reply.indexOf('\r\n') : reply.length;
  const type = reply.toString('latin1', 0, 1);
  const line = reply.toString('utf8', 1, lineEnd);
  const count = Number(line);
  if (type === '_' || ('$*'.includes(type) && count < 0)) return { summary: '(nil)', rows: 0 };
  if ('*~%'.includes(type)) {
    return { summary: count === 1 ? '1 element' : `${count} elements`, rows: count };
  }
  const content = '$=!'.includes(type) ? reply.subarray(lineEnd + 2, lineEnd + 2 + count) : null;
  const summary = formatText(content === null ? line : formatValue(content), maxValueLength);
  return '-!'.includes(type)
    ? { summary, error: summary.replace(/ .*/, '') }
    : { summary, rows: 1 };
}
