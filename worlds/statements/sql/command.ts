/*
 * Finds the tables of an SQL command by following its clauses. It skips expressions, which is where
 * dialects differ most and where the parsers that know both reject what ORMs send. The test compares
 * it with PostgreSQL's own parser.
 */
// cspell:ignore hashtext hashtextextended currval lastval nextval ifnull
import { everything } from '../../../core/system/statement.ts';
import { type Names, declaresAlias } from './aliases.ts';
import { type Dialect, type Token, unquote } from './tokens.ts';

export interface Command {
  /** In upper case. */
  readonly shape: string;
  verb: string;
  /** The first WHERE clause of the outermost query that has one. */
  condition: readonly Token[];
  readonly reads: string[];
  readonly writes: string[];
  readonly locks: string[];
  readonly names: Names;
  /** Whether it may have an effect although its reply counts no rows. */
  hasUncountedEffect: boolean;
}

export const advisoryLock = '(advisory lock)';

const toSet = (words: string): ReadonlySet<string> => new Set(words.split(' '));

const insertVerbs = toSet('INSERT REPLACE MERGE');
const changeVerbs = insertVerbs.union(toSet('UPDATE DELETE'));
const queryVerbs = changeVerbs.union(toSet('SELECT VALUES TABLE'));
const knownVerbs = queryVerbs
  .union(toSet('BEGIN START COMMIT END ROLLBACK ABORT SAVEPOINT RELEASE LOCK UNLOCK'))
  .union(toSet('SET RESET SHOW USE DISCARD DEALLOCATE LISTEN UNLISTEN NOTIFY FETCH MOVE CLOSE'));
/** The first words of all commands of PostgreSQL, MySQL and MariaDB. */
const allVerbs = knownVerbs
  .union(
    toSet('ALTER ANALYZE BACKUP BINLOG CACHE CALL CASE CHANGE CHECK CHECKPOINT CHECKSUM CLONE'),
  )
  .union(
    toSet('CLUSTER COMMENT COPY CREATE DECLARE DESC DESCRIBE DO DROP EXECUTE EXPLAIN FLUSH FOR'),
  )
  .union(toSet('GET GRANT HANDLER HELP IF IMPORT INSTALL KILL LOAD LOOP OPTIMIZE PREPARE PURGE'))
  .union(toSet('REASSIGN REFRESH REINDEX RENAME REPAIR REPEAT RESTART REVOKE SECURITY SHUTDOWN'))
  .union(toSet('SIGNAL STOP TRUNCATE UNINSTALL VACUUM WHILE WITH XA'));
const modifiers: Readonly<Record<Dialect, ReadonlySet<string>>> = {
  postgres: toSet('INTO ONLY LATERAL TABLE'),
  mysql: toSet('INTO LATERAL TABLE IGNORE LOW_PRIORITY HIGH_PRIORITY DELAYED'),
};
const clauses = toSet('SELECT SET VALUES WHERE GROUP HAVING WINDOW ORDER LIMIT OFFSET FETCH').union(
  toSet('RETURNING UNION INTERSECT EXCEPT'),
);
const lockingClause = /^(?:FOR (?:UPDATE|NO|SHARE|KEY)|LOCK IN)$/;

/** The syntax and the functions without effects that drivers and ORMs use outside of tables. */
const builtIn = toSet('SELECT FROM AS AND OR NOT IN ANY EXISTS CAST COALESCE COUNT ARRAY VALUES')
  .union(toSet('NOW VERSION DATABASE CURRENT_DATABASE CURRENT_SCHEMA CURRENT_SETTING SET_CONFIG'))
  .union(toSet('LAST_INSERT_ID ROW_COUNT FOUND_ROWS NEXTVAL CURRVAL LASTVAL CONVERT_TZ SLEEP'))
  .union(
    toSet('UNNEST GENERATE_SERIES HASHTEXT HASHTEXTEXTENDED CONCAT CONCAT_WS REPLACE IF IFNULL'),
  );

/** Reads nested tokens. A command that is not understood writes everything. */
export function readCommand(tokens: readonly Token[], shape: string, dialect: Dialect): Command {
  const verb = findVerb(tokens)?.keyword ?? '';
  const command: Command = {
    shape,
    verb,
    condition: [],
    reads: [],
    writes: [],
    locks: [],
    names: { tables: [], aliases: [] },
    hasUncountedEffect: verb === 'NOTIFY',
  };
  const calls: string[] = [];
  const { reads, writes } = command;
  if (knownVerbs.has(verb) && !/^(?:\w+ PREPARED|SET STATEMENT)\b/.test(shape))
    readGroup({ command, dialect, tokens, calls }, tokens, []);
  else writes.push(everything);
  const isOnlyCalls =
    ['SELECT', 'VALUES', 'SET'].includes(verb) && reads.length + writes.length === 0;
  for (const name of calls) readCall(name, isOnlyCalls, command);
  if (writes.includes(everything)) command.hasUncountedEffect = true;
  return command;
}

/** Whether it begins as a command of SQL does, even one whose tables are unknown. */
export function isRecognized({ shape }: Command): boolean {
  return allVerbs.has(/\w+/.exec(shape)?.[0] ?? '');
}

interface Scope {
  readonly command: Command;
  readonly dialect: Dialect;
  readonly tokens: readonly Token[];
  /** The functions that its expressions call. */
  readonly calls: string[];
}

/** `outer` receives the tables of a join in parentheses. `inherited` has the names of WITH queries. */
function readGroup(
  scope: Scope,
  group: readonly Token[],
  inherited: readonly string[],
  outer?: string[],
): void {
  const { command, dialect, calls, tokens } = scope;
  const { verb, reads, writes, locks, names } = command;
  const head = findVerb(group);
  const isQuery = queryVerbs.has(head?.keyword ?? '');
  const firstRead = reads.length;
  const aliases = [...inherited];
  let list = isQuery && group[0]?.text !== '(' ? undefined : outer;
  let expectsTable = list !== undefined;
  let tableEnd = -1;
  for (const [at, token] of group.entries()) {
    const { keyword } = token;
    const previous = group[at - 1]?.keyword;
    const next = group[at + 1]?.keyword ?? '';
    const isFolded = dialect === 'postgres' && !token.text.startsWith('"');
    const name = isFolded ? token.text.toLowerCase() : unquote(token);
    if (keyword === '(' || keyword === '[') {
      // A WITH query may read the table whose name it takes.
      const isDefinition = previous === 'AS' || previous === 'MATERIALIZED';
      const visible = isDefinition ? aliases.slice(0, -1) : aliases;
      readGroup(scope, token.children, visible, expectsTable ? list : undefined);
      if (expectsTable || at === tableEnd) tableEnd = at + 1;
      expectsTable = false;
    } else if (group[0]?.keyword === 'WITH' && at < group.indexOf(head ?? token)) {
      if (keyword === 'RECURSIVE' || !['WITH', 'RECURSIVE', ','].includes(previous ?? '')) continue;
      aliases.push(name);
      names.aliases.push(token);
    } else if (expectsTable) {
      if (keyword === 'TABLES' && verb === 'LOCK') continue;
      if (modifiers[dialect].has(keyword) || keyword === '.' || next === '.') continue;
      expectsTable = false;
      tableEnd = at + 1;
      if (!names.aliases.some(({ text }) => text === token.text)) names.tables.push(token);
      if (token.kind !== 'name') writes.push(everything);
      else if (list !== reads) list?.push(name);
      else if (next === '(') readCall(name, true, command);
      else if (keyword !== 'DUAL' && (previous === '.' || !aliases.includes(name)))
        reads.push(name);
      if (list === writes && insertVerbs.has(head?.keyword ?? '')) list = undefined;
    } else if (token === head && changeVerbs.has(keyword)) {
      list = keyword === 'DELETE' ? undefined : writes;
      expectsTable = list !== undefined;
      if (group !== tokens) command.hasUncountedEffect = true;
    } else if (token === tokens[0] && keyword === 'LOCK') {
      list = locks;
      expectsTable = true;
    } else if (isQuery && beginsTables(keyword, previous, next)) {
      list = head?.keyword === 'DELETE' ? writes : reads;
      expectsTable = true;
    } else if (keyword === ',' || keyword === 'JOIN' || keyword === 'STRAIGHT_JOIN') {
      expectsTable = list !== undefined && previous !== 'FOR';
    } else if (keyword === 'INTO' && next !== '@') {
      writes.push(everything);
    } else if (beginsClause(group, at)) {
      list = undefined;
      if (keyword === 'WHERE' && isQuery && (group === tokens || command.condition.length === 0)) {
        const end = group.findIndex((_, index) => index > at && beginsClause(group, index));
        command.condition = group.slice(at + 1, end < 0 ? undefined : end);
      }
      if (lockingClause.test(`${keyword} ${next}`)) {
        const mode = next === 'UPDATE' || next === 'NO' ? 'UPDATE' : 'SHARE';
        if (verb === 'SELECT') command.verb = `SELECT FOR ${mode}`;
        locks.push(...reads.slice(firstRead));
      }
    } else if (
      (isQuery || outer) &&
      declaresAlias(group, at, at === tableEnd && list !== undefined)
    ) {
      names.aliases.push(token);
    } else if (token.kind === 'name' && next === '(') {
      calls.push(name);
    }
  }
}

function findVerb(group: readonly Token[]): Token | undefined {
  const [first, second] = group;
  if (first?.text === '(') return findVerb(first.children);
  if (first?.keyword === 'WITH' || first?.keyword === 'DECLARE') {
    const last = findVerb(group.at(-1)?.children ?? []);
    return group.find(({ keyword }) => queryVerbs.has(keyword)) ?? last;
  }
  // INSERT and REPLACE are also functions.
  return second?.text === '(' && insertVerbs.has(first?.keyword ?? '') ? undefined : first;
}

function beginsClause(group: readonly Token[], at: number): boolean {
  const [first = '', second] = group.slice(at, at + 2).map(({ keyword }) => keyword);
  // `USE INDEX FOR ORDER BY` belongs to a table, as `FOR SYSTEM_TIME` does.
  if (second === 'BY' && group[at - 1]?.keyword === 'FOR') return false;
  const words = `${first} ${second}`;
  return clauses.has(first) || lockingClause.test(words) || words === 'DUPLICATE KEY';
}

/** `IS DISTINCT FROM` and `JOIN … USING (…)` do not. */
function beginsTables(keyword: string, previous: string | undefined, next: string): boolean {
  if (keyword === 'FROM') return previous !== 'DISTINCT';
  return keyword === 'TABLE' || (keyword === 'USING' && next !== '(');
}

/** A function that takes the place of tables may be the application's own, and do anything. */
function readCall(name: string, replacesTables: boolean, command: Command): void {
  if (/^(?:pg_(?:try_)?advisory_\w+|(?:get|release)_lock)$/i.test(name)) {
    command.locks.push(advisoryLock);
  } else if (name === 'pg_notify') {
    command.hasUncountedEffect = true;
  } else if (replacesTables && !builtIn.has(name.toUpperCase()) && !/^(?:pg|jsonb?)_/i.test(name)) {
    command.writes.push(everything);
  }
}
