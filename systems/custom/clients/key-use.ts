import type { OpName } from '../../../core/history/event.ts';
import { toOperationNames } from './client-call.ts';
import type { ParsedRequest } from './http-requests.ts';
import { type UserFunction, readsField } from './rehearsal.ts';

/** These operations name their keys in their values. */
const compound: readonly OpName[] = ['txn', 'open-accounts', 'transfer', 'read-accounts'];

/** Which operations of a client use the key that they are given. */
export class KeyUse {
  readonly #usesKey = new Map<OpName, boolean>(compound.map((op) => [op, true]));
  readonly #rehearsed = new Set<OpName>();

  /** Request templates show whether they have a key. A number cannot carry the prefix that keys have in an existing cluster. */
  static ofRequests(requests: Readonly<Record<string, ParsedRequest>>, hasPrefix = false): KeyUse {
    const use = new KeyUse();
    for (const [name, { path, body, answers, pattern }] of Object.entries(requests)) {
      const template = JSON.stringify([path, body, answers, pattern?.source]);
      const usesKey =
        template.includes('{key}') || (!hasPrefix && template.includes('{numericKey}'));
      for (const op of toOperationNames([name])) use.#record(op, usesKey);
    }
    return use;
  }

  /** Notes which of a client's functions ignore their key, without sending anything. */
  rehearse(client: object): void {
    for (const [name, work] of Object.entries(client)) {
      const [op] = toOperationNames([name]);
      if (op === undefined || op === 'read' || this.#usesKey.has(op) || this.#rehearsed.has(op))
        continue;
      this.#rehearsed.add(op);
      if (typeof work === 'function' && !readsField(work as UserFunction, client, 'key'))
        this.#record(op, false);
    }
  }

  /** Calls a user's function, and notes whether it reads `key` from its arguments before it returns. */
  async observe<Result>(
    op: OpName,
    call: (onKeyRead?: () => void) => Promise<Result>,
  ): Promise<Result> {
    if (this.#usesKey.get(op) === true) return call();
    const result = await call(() => this.#record(op, true));
    this.#record(op, false);
    return result;
  }

  /** Returns undefined if nothing is known about any of these operations. */
  ignoresKeys(operations: readonly OpName[]): boolean | undefined {
    const known = operations.flatMap((op) => this.#usesKey.get(op) ?? []);
    return known.length === 0 ? undefined : !known.includes(true);
  }

  #record(op: OpName, usesKey: boolean): void {
    if (this.#usesKey.get(op) !== true) this.#usesKey.set(op, usesKey);
  }
}
