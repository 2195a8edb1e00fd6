import { mask, maskSecrets } from '../../../core/secrets/mask.ts';
import { type TransactionState, everything } from '../../../core/system/statement.ts';
import type { ReplyDescription, ReplySummary, RequestDescription } from '../codec.ts';
import { formatText, maxLabelLength, maxValues, toLine } from '../text.ts';
import { type Command, isRecognized } from './command.ts';
import type { Sql } from './parse.ts';
import { type Token, unquote } from './tokens.ts';

export interface Query {
  readonly sql: Sql;
  readonly parameters: readonly (string | null)[];
}

export function isCommit({ shape }: Command): boolean {
  return /^(?:COMMIT|END)\b(?! PREPARED)/.test(shape);
}

export function usesTables({ reads, writes }: Command): boolean {
  return reads.length + writes.length > 0;
}

/** Whether the command may wait for a lock, and lose its transaction in a deadlock. */
export function mayWait({ verb, shape, writes, locks }: Command): boolean {
  if (writes.includes(everything)) return /^(?:INSERT|UPDATE|DELETE|CALL)/.test(verb);
  const isExempt = /\b(?:NOWAIT|SKIP LOCKED|PG_TRY_|PG_ADVISORY_UNLOCK|(?:GET|RELEASE)_LOCK)/.test(
    shape,
  );
  return writes.length > 0 || (locks.length > 0 && !isExempt);
}

const notUnderstood =
  'the server accepts statements that dtest does not understand as SQL; try another driver or version, and report this one';

/** Describes the statements of one SQL connection, and follows what its transaction has changed. */
export class SqlSession {
  /** The commands of the current statement. */
  commands: readonly Command[] = [];
  /** Set if the server has executed what is not SQL to dtest, before anything that is. */
  opaqueReason: string | null = null;
  #hasRecognized = false;
  readonly #uncommitted = new Set<Command>();
  #wasFailed = false;
  #hasSecrets = false;

  hasUncommittedChanges(): boolean {
    return this.#uncommitted.size > 0;
  }

  /** Returns null if the queries execute nothing. */
  describeRequest(
    given: readonly Query[],
    transaction: TransactionState,
  ): Omit<RequestDescription, 'failures'> | null {
    const commands = given.flatMap(({ sql }) => sql.commands);
    const main =
      commands.find(({ writes }) => writes.length > 0) ??
      commands.find(({ reads, locks }) => reads.length + locks.length > 0) ??
      commands[0];
    this.commands = commands;
    if (main === undefined) return null;
    if (transaction === 'idle') this.#uncommitted.clear();
    this.#wasFailed = transaction === 'failed';
    this.#hasSecrets = given.some(({ sql }) => sql.secrets.size > 0);
    const queries = given.slice(0, maxValues).map(maskParameters);
    const query = queries.find(({ sql }) => sql.commands.includes(main));
    const committed = commands.some(isCommit) ? this.#uncommitted : [];
    // Masking the whole text would take the placeholder in `token = $1` for a secret.
    const texts = queries.map(({ sql }) => sql.pieces.map(maskSecrets).join(''));
    return {
      text: toLine(texts.join('; ')),
      shape: formatText(queries.map(({ sql }) => sql.shape).join('; ')),
      canonicalShape: formatText(queries.map(({ sql }) => sql.canonicalShape).join('; ')),
      parameters: queries.flatMap(({ parameters }) => parameters).slice(0, maxValues),
      canDuplicate: false,
      access: {
        verb: formatText(main.verb, maxLabelLength),
        target:
          [...main.writes, ...main.reads, ...main.locks].find((each) => each !== everything) ?? '',
        condition: query ? formatText(formatCondition(main.condition, query), maxLabelLength) : '',
        reads: [...new Set(commands.flatMap(({ reads }) => reads))],
        writes: [...new Set([...committed, ...commands].flatMap(({ writes }) => writes))],
        locks: [...new Set(commands.flatMap(({ locks }) => locks))],
      },
    };
  }

  /** `reply.rows` is the sum for all commands, so each of them may have changed those rows. */
  describeReply(reply: ReplySummary, transaction: TransactionState): ReplyDescription {
    const hasRun = reply.error === undefined || (this.commands.length > 1 && Boolean(reply.rows));
    this.#hasRecognized ||= this.commands.some(isRecognized);
    if (hasRun && !this.#hasRecognized) this.opaqueReason = notUnderstood;
    let hasChanged = false;
    let isCommitPoint = false;
    for (const command of hasRun ? this.commands : []) {
      if (command.hasUncountedEffect || (command.writes.length > 0 && reply.rows !== 0)) {
        hasChanged = true;
        this.#uncommitted.add(command);
      } else if (isCommit(command) || /^(?:ROLLBACK|ABORT)\b(?!.* TO )/.test(command.shape)) {
        isCommitPoint ||= isCommit(command) && !this.#wasFailed && this.hasUncommittedChanges();
        this.#uncommitted.clear();
      }
    }
    isCommitPoint ||= hasRun && transaction === 'idle' && this.hasUncommittedChanges();
    // MySQL quotes the offending value in its errors.
    const summary = this.#hasSecrets ? reply.summary.replace(/'.*/, `'${mask}'`) : reply.summary;
    return { ...reply, summary, hasChanged, isCommitPoint };
  }
}

function maskParameters({ sql, parameters }: Query): Query {
  const masked = [...parameters];
  for (const { kind, index } of sql.secrets) {
    if (kind === 'parameter' && typeof masked[index] === 'string') masked[index] = mask;
  }
  return { sql, parameters: masked };
}

/** Fills in the parameters, and leaves out qualifiers, quotes and outer parentheses. */
function formatCondition(tokens: readonly Token[], query: Query): string {
  const format = (token: Token, at: number): string => {
    if (token.text === '.' || tokens[at + 1]?.text === '.') return '';
    if (query.sql.secrets.has(token)) return mask;
    const { [token.index]: value = token.text } = query.parameters;
    if (token.kind === 'parameter') return value ?? 'NULL';
    if (token.text === '[') return `[${formatCondition(token.children, query)}]`;
    if (token.text !== '(') return unquote(token);
    const inner = formatCondition(token.children, query).trim();
    return tokens.length === 1 ? inner : `(${inner})`;
  };
  return tokens.map((token, at) => (token.isSpaced ? ' ' : '') + format(token, at)).join('');
}
