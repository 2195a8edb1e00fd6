/*
 * The advisory locks of PostgreSQL and the named locks of MySQL belong to a session, and outlive its
 * transactions. If a request returns its connection to the pool with such a lock, nothing releases it.
 *
 * An application may also hold one on purpose, for example to elect the worker that runs its timers.
 * A lock therefore counts as usual if the application keeps it from the first runs without faults, or
 * from the start of a process, and does not try to release it.
 */
import type { Statement, StatementConnection } from '../../core/system/statement.ts';
import type { Testbed } from './testbed.ts';

/** A lock that a connection holds while it has neither a statement nor a transaction. */
export interface IdleLock {
  readonly connection: StatementConnection;
  /** Such as `the advisory lock 7`. */
  readonly name: string;
}

interface LockCall {
  readonly statement: Statement;
  readonly isRelease: boolean;
  /** The arguments that name the lock, with the parameters in their places. */
  readonly key: string;
}

const postgresCall = /\bpg_(?:try_)?advisory_(un)?lock(?:_shared)?\s*\(([^)]*)/i;
const mysqlCall = /\b(?:(release)|get)_lock\s*\(\s*('[^']*'|[^,)]*)/i;

export function parseLockCall(statement: Statement): LockCall | undefined {
  const { protocol, text, parameters } = statement;
  if (protocol !== 'postgres' && protocol !== 'mysql') return undefined;
  const match = (protocol === 'mysql' ? mysqlCall : postgresCall).exec(text);
  if (match === null) return undefined;
  const [, release, given = ''] = match;
  const position = text.slice(0, match.index).split('?').length - 1;
  const key =
    given === '?'
      ? String(parameters[position])
      : given.replaceAll(/\$(\d+)/g, (_, number: string) => String(parameters[Number(number) - 1]));
  return { statement, isRelease: release !== undefined, key: key.replace(/^'(.*)'$/, '$1') };
}

export class SessionLocks {
  readonly #testbed: Testbed;
  /** By name, the role that keeps each usual lock. */
  readonly #usual = new Map<string, string>();
  #isLearning = true;

  constructor(testbed: Testbed) {
    this.#testbed = testbed;
  }

  /** Takes the locks that the idle application holds now for usual, and later ones only from new processes. */
  async finishLearning(statements: readonly Statement[]): Promise<void> {
    await this.listLeft(statements, true);
    this.#isLearning = false;
  }

  /** Lists the locks that a run with these statements has left, apart from the usual ones. */
  async listLeft(statements: readonly Statement[], hasNewProcess: boolean): Promise<IdleLock[]> {
    const calls = statements.flatMap((statement) => parseLockCall(statement) ?? []);
    const held = (await this.#listHeld(calls)).filter(({ name }) => !this.#usual.has(name));
    if (!this.#isLearning && !hasNewProcess) return held;
    const leaked = held.filter(({ connection }) => hasMissedRelease(connection, calls));
    for (const { name, connection } of held.filter((each) => !leaked.includes(each)))
      this.#usual.set(name, this.#testbed.getRole(connection.caller));
    return leaked;
  }

  listWarnings(): string[] {
    return [...this.#usual].map(([name, role]) => `${role} keeps ${name} even without faults`);
  }

  async #listHeld(calls: readonly LockCall[]): Promise<IdleLock[]> {
    const { roles, proxies, getRole } = this.#testbed;
    const keys = [...new Set(calls.map(({ key }) => key))];
    const held: IdleLock[] = [];
    for (const { name: role, database } of roles) {
      const locks = (await database?.client.listSessionLocks?.(keys)) ?? [];
      const idle = proxies.listIdleConnections().filter(({ callee }) => getRole(callee) === role);
      for (const { backendPid, name } of locks) {
        const connection = idle.find((each) => each.backendPid === backendPid);
        if (connection !== undefined) held.push({ connection, name });
      }
    }
    return held;
  }
}

/** Whether this connection took a lock that was then released only on other connections, where that has no effect. */
function hasMissedRelease({ id }: StatementConnection, calls: readonly LockCall[]): boolean {
  return calls.some(({ statement, isRelease, key }, at) => {
    if (isRelease || statement.connection !== id) return false;
    const releases = calls.slice(at).filter((each) => each.isRelease && each.key === key);
    return releases.length > 0 && releases.every((each) => each.statement.connection !== id);
  });
}
