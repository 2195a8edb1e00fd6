// Query builders generate aliases, from a counter or at random, so a shape numbers them instead.
// cspell:ignore tablesample
import { type Token, unquote } from './tokens.ts';

/** The tokens of a command that name a table, and those that declare an alias. */
export interface Names {
  readonly tables: Token[];
  readonly aliases: Token[];
}

/** Returns the text that replaces each declaration and each use of an alias. */
export function numberAliases(tokens: readonly Token[], names: Names): ReadonlyMap<Token, string> {
  const aliases = new Set(names.aliases.map(unquote)).difference(
    new Set(names.tables.map(unquote)),
  );
  const numbers = new Map([...aliases].map((name, at) => [name, `_${at + 1}`]));
  const replacements = new Map<Token, string>();
  for (const [at, token] of tokens.entries()) {
    const number = token.kind === 'name' ? numbers.get(unquote(token)) : undefined;
    // As in `count(*) AS count`.
    const isCall = tokens[at + 1]?.text === '(' && !names.aliases.includes(token);
    if (number !== undefined && !isCall) replacements.set(token, number);
  }
  return replacements;
}

/** What can follow a table in place of its alias, apart from another clause. */
const tableSuffixes = new Set([
  ...'AS ON USING JOIN STRAIGHT_JOIN INNER LEFT RIGHT FULL CROSS NATURAL'.split(' '),
  ...'FOR WITH USE FORCE IGNORE PARTITION TABLESAMPLE'.split(' '),
]);

const valueSuffixes = new Set(['END', 'ASC', 'DESC']);

/** Whether a token at the top level of a query declares an alias. It must not begin a clause. */
export function declaresAlias(group: readonly Token[], at: number, followsTable: boolean): boolean {
  const token = group[at];
  const previous = group[at - 1]?.keyword;
  if (token?.kind !== 'name') return false;
  if (followsTable) return !tableSuffixes.has(token.keyword);
  // `users.id AS id` generates no name.
  if (previous === 'AS') return unquote(group[at - 2] ?? token) !== unquote(token);
  // Without AS, the alias of a column is only certain after a call or a qualified name.
  const isLast = [',', 'FROM'].includes(group[at + 1]?.keyword ?? '');
  return isLast && (previous === '' || previous === '(') && !valueSuffixes.has(token.keyword);
}
