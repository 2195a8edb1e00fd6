import { mask } from '../../../core/secrets/mask.ts';
import { isSecretName } from '../../../core/secrets/positions.ts';
import { everything } from '../../../core/system/statement.ts';
import { numberAliases } from './aliases.ts';
import { type Command, readCommand } from './command.ts';
import { type Dialect, type Token, nest, splitAt, tokenize, unquote } from './tokens.ts';

export interface Sql {
  /** The text, with each parameter as a separate piece, and with the secret literals masked. */
  readonly pieces: readonly string[];
  /** The text without comments, literals and parameters. */
  readonly shape: string;
  /** The shape with a number in place of each alias. */
  readonly canonicalShape: string;
  readonly commands: readonly Readonly<Command>[];
  /** The literals and parameters that belong to a name such as `password`. */
  readonly secrets: ReadonlySet<Token>;
}

/** A text of this size may have been truncated. ORMs send queries of more than 32 kB. */
export const maxSqlBytes = 128 * 1024;

const maxCachedLength = 4_000_000;
const cache = new Map<string, Sql>();
let cachedLength = 0;

export function parseSql(source: string, dialect: Dialect): Sql {
  const cached = cache.get(dialect + source);
  if (cached !== undefined) return cached;
  // A short text needs more memory for its objects than for its characters.
  cachedLength += Math.max(source.length, 2000);
  if (cachedLength > maxCachedLength) {
    cache.clear();
    cachedLength = 0;
  }
  const sql = readSql(source, dialect);
  cache.set(dialect + source, sql);
  return sql;
}

function readSql(source: string, dialect: Dialect): Sql {
  const tokens = tokenize(source, dialect);
  const significant = tokens.filter(({ kind }) => kind !== 'space');
  const parts = splitAt(';', significant).filter((part) => part.length > 0);
  const trees = parts.map(nest);
  const shapes = parts.map((part) => toShape(part));
  const commands = shapes.map((each, at) =>
    readCommand(trees[at] ?? [], each.toUpperCase(), dialect),
  );
  if (Buffer.byteLength(source) >= maxSqlBytes) commands.at(-1)?.writes.push(everything);
  const secrets = new Set(trees.flatMap(findSecrets));
  const pieces = [''];
  for (const token of tokens) {
    if (token.kind === 'parameter') pieces.push(token.text, '');
    else pieces.push(`${pieces.pop()}${secrets.has(token) ? `'${mask}'` : token.text}`);
  }
  const canonical = commands.map(({ names }, at) => {
    const part = parts[at] ?? [];
    return toShape(part, numberAliases(part, names));
  });
  return {
    pieces,
    shape: shapes.join('; '),
    canonicalShape: canonical.join('; '),
    commands,
    secrets,
  };
}

/** Libraries generate the names of savepoints, cursors and prepared statements. */
const generatedName =
  /^(DECLARE) \S+|^((?:SAVEPOINT|RELEASE|ROLLBACK (?:\w+ )?TO|FETCH|MOVE|CLOSE|DEALLOCATE)\b.*) \S+$/i;

function toShape(tokens: readonly Token[], replacements?: ReadonlyMap<Token, string>): string {
  const words = tokens.map(
    (each) =>
      (each.isSpaced ? ' ' : '') + (isValue(each) ? '?' : (replacements?.get(each) ?? each.text)),
  );
  return words.join('').trim().replace(generatedName, '$1$2 ?');
}

function isValue({ kind }: Token): boolean {
  return kind === 'literal' || kind === 'parameter';
}

function listValues(tokens: readonly Token[]): readonly Token[] {
  return tokens.flatMap((token) => (isValue(token) ? [token] : listValues(token.children)));
}

/** Finds the values that follow a secret name, or that an INSERT gives to a column with such a name. */
function findSecrets(group: readonly Token[]): readonly Token[] {
  const isSecret = (token: Token): boolean => token.kind === 'name' && isSecretName(unquote(token));
  return group.flatMap((token, at) => {
    if (isSecret(token) || token.keyword === 'IDENTIFIED') {
      const start = at + (['=', 'IN', 'BY'].includes(group[at + 1]?.keyword ?? '') ? 2 : 1);
      const isCall = start > at + 1 && group[start + 1]?.text === '(';
      return listValues(group.slice(start, start + (isCall ? 2 : 1)));
    }
    const columns = group[at - 1]?.children ?? [];
    if (!/^(?:VALUES?|SELECT)$/.test(token.keyword) || !columns.some(isSecret)) {
      return findSecrets(token.children);
    }
    // Any value of a query may reach the column.
    if (token.keyword === 'SELECT') return listValues(group.slice(at));
    const names = splitAt(',', columns);
    return group.slice(at).flatMap(({ children }) => {
      const fields = splitAt(',', children).filter((_, index) => names[index]?.some(isSecret));
      return listValues(fields.flat());
    });
  });
}
