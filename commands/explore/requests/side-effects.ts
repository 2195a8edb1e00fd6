// What requests change outside of SQL: the keys of Redis, and other roles through their calls.
import type { Statement, StatementReply } from '../../../core/system/statement.ts';
import { generalizeKey } from '../conflicts.ts';
import type { IdleBehavior } from '../idle-behavior.ts';
import { Positions } from '../positions.ts';
import { isOwnRequest } from '../scheduled-request.ts';
import type { RowChange } from '../snapshot/sql.ts';
import type { Testbed } from '../testbed.ts';
import type { Change } from './effects.ts';
import { TrailingWork } from './trailing-work.ts';

/** A key that expires within this time may or may not outlast a case. */
const shortLifeMs = 60_000;

/** Follows the statements of all cases. Keys and calls have names such as `cache:cart:?` and `mail:POST /send`. */
export class SideEffects {
  /** The keys that may be absent at any time: those that are loaded after a miss, or expire soon. */
  readonly caches = new Set<string>();
  /** The last statement of this case that has changed something that is compared. */
  lastWrite: { readonly statement: Statement; readonly atMs: number } | undefined;
  readonly trailingWork: TrailingWork;
  readonly #getRole: Testbed['getRole'];
  readonly #idle: IdleBehavior;
  readonly #ignored: readonly string[];
  /** Calls that have only one effect share an entry. */
  readonly #calls = new Map<string, Change>();
  /** The keys that were missed in this case, and whether another store has been read since. */
  readonly #misses = new Map<string, boolean>();

  constructor({ getRole }: Testbed, idle: IdleBehavior, ignored: readonly string[]) {
    this.trailingWork = new TrailingWork((statement) => this.#getLabel(statement), idle.labels);
    this.#getRole = getRole;
    this.#idle = idle;
    this.#ignored = ignored;
  }

  beginCase(): void {
    this.lastWrite = undefined;
    this.#calls.clear();
    this.#misses.clear();
    this.trailingWork.beginCase();
  }

  /** Whether a statement uses only what is ignored, or belongs to a job that changes nothing else. */
  isIgnored(statement: Statement): boolean {
    const { reads, writes } = statement.access;
    if (this.isCompared(statement)) return false;
    if (this.trailingWork.isExclusive(statement)) return true;
    return reads.length + writes.length > 0 && reads.every((name) => this.#isIgnored(name));
  }

  record(statement: Statement, reply: StatementReply): void {
    const { protocol, access } = statement;
    if (isOwnRequest(statement)) return;
    this.trailingWork.record(statement);
    if (reply.hasChanged && this.isCompared(statement) && !this.#isBackground(statement)) {
      this.lastWrite = { statement, atMs: performance.now() };
      this.trailingWork.noteEffect();
    }
    if (protocol === 'redis') {
      const isMiss = reply.rows === 0 || access.verb === 'EXISTS' || access.verb.endsWith('MGET');
      for (const key of isMiss ? access.reads : [])
        if (!this.#misses.has(key)) this.#misses.set(key, false);
      for (const key of access.verb.includes('SET') ? access.writes : []) {
        if (this.#misses.get(key) === true) this.caches.add(this.#getName(statement, key));
        this.#misses.delete(key);
      }
    } else {
      if (access.reads.length > 0)
        for (const key of this.#misses.keys()) this.#misses.set(key, true);
      if (protocol === 'http' && reply.hasChanged) this.#recordCall(statement);
    }
  }

  /** Lists the calls of this case together with these changed keys, unless they are ignored. */
  list(keys: readonly RowChange[]): readonly Change[] {
    const changes = keys.map((change): Change => {
      const { table, before, after } = change;
      const name = `${table.name.split(':')[0]}:${generalizeKey((after ?? before)?.key ?? '')}`;
      if (Date.parse(after?.expires ?? '') < Date.now() + shortLifeMs) this.caches.add(name);
      return { ...change, table: { ...table, name }, kind: 'key' };
    });
    return [...changes, ...this.#calls.values()].filter(
      ({ table }) => !this.#isIgnored(table.name),
    );
  }

  /** Whether a statement writes a table or a key, or makes a call, that is not ignored. */
  isCompared(statement: Statement): boolean {
    return this.#listWritten(statement).some((name) => !this.#isIgnored(name));
  }

  #listWritten(statement: Statement): readonly string[] {
    const { protocol, access } = statement;
    if (protocol === 'http') return [this.#getCallName(statement)];
    return access.writes.map((name) =>
      protocol === 'redis' ? this.#getName(statement, name) : name,
    );
  }

  /** An entry also covers the names that continue it after a colon. */
  #isIgnored(name: string): boolean {
    return this.#ignored.some((entry) => `${name}:`.startsWith(`${entry}:`));
  }

  #isBackground(statement: Statement): boolean {
    return this.#idle.isBackground(statement, this.#getLabel(statement));
  }

  #getLabel(statement: Statement): string {
    return new Positions(NaN, this.#getRole).getLabel(statement);
  }

  #recordCall(statement: Statement): void {
    const { id, text, parameters, access, idempotencyKey } = statement;
    if (this.#isBackground(statement)) return;
    const name = this.#getCallName(statement);
    const after = { path: text.slice(access.verb.length + 1), body: parameters[0] ?? null };
    // RFC 9110, §9.2.2.
    const isIdempotent = access.verb === 'PUT' || access.verb === 'DELETE';
    const key = `${name} ${after.path} ${idempotencyKey ?? (isIdempotent ? after.body : id)}`;
    const table = {
      name,
      path: name,
      columns: Object.keys(after),
      primaryKey: [],
      foreignKeys: [],
    };
    if (!this.#calls.has(key)) this.#calls.set(key, { table, after, kind: 'call' });
  }

  #getCallName({ callee, access }: Statement): string {
    return `${this.#getRole(callee)}:${access.verb} ${generalizeKey(access.target)}`;
  }

  #getName({ callee }: Statement, key: string): string {
    return `${this.#getRole(callee)}:${generalizeKey(key)}`;
  }
}

/**
 * Returns how two runs have changed a key of a cache, reduced to what both have loaded, or undefined
 * if one of them lacks the key.
 */
export function selectLoaded(
  entry: Change,
  runs: readonly (readonly Change[])[],
): readonly Change[] | undefined {
  const identify = ({ table, before, after }: Change) => `${table.name} ${(after ?? before)?.key}`;
  const unchanged = { ...entry, after: entry.before };
  const changes = runs.map(
    (all) => all.find((each) => identify(each) === identify(entry)) ?? unchanged,
  );
  if (changes.some(({ after }) => after === undefined)) return undefined;
  const hashes = changes.map(({ after }) =>
    after?.type === 'hash' ? (JSON.parse(after.value ?? '') as object) : undefined,
  );
  const shared = Object.keys(hashes[0] ?? {}).filter((field) =>
    hashes.every((hash) => hash && field in hash),
  );
  return changes.map(({ after, ...change }, at) => {
    const value = hashes[at] ? JSON.stringify(hashes[at], shared) : (after?.value ?? null);
    return { ...change, after: { key: after?.key ?? null, value } };
  });
}
