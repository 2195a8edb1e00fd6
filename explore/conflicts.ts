// Which statements of concurrent requests depend on their order.
import { type Statement, clientCaller, isConflicting } from '../core/statement.ts';
import { removeIdentifiers } from '../worlds/statements/text.ts';
import type { CaseRun } from './run-case.ts';
import { type Alternative, isOwnRequest } from './scheduler.ts';

/** Among more requests, those that differ only in values count as alike, or the pairs would be too many. */
const maxDistinctRequests = 3;

/** What each request does in the serial orders. One that comes second often does less. */
export class Footprints {
  /** By request, and then by a name that is the same in every case. */
  readonly #statements = new Map<number, Map<string, Statement>>();

  learn(
    { sites, id, concurrency }: Pick<CaseRun, 'sites' | 'id' | 'concurrency'>,
    isSymmetric = false,
  ): void {
    const sent = sites.filter((site) => site.request?.isConcurrent && site.moment === 'before');
    for (const [number = 0, own] of Map.groupBy(sent, ({ request }) => request?.number)) {
      const known = this.#statements.get(isSymmetric ? 1 : number) ?? new Map<string, Statement>();
      this.#statements.set(number, known);
      for (const [at, { statement, label }] of own.entries()) {
        const { caller, text, parameters } = statement;
        const hasValues = caller === clientCaller && concurrency <= maxDistinctRequests;
        const values = hasValues ? [text, ...parameters].join().replaceAll(String(id), '') : '';
        known.set(`${at} ${label} ${values}`, generalize(statement));
      }
    }
  }

  /** Whether the switch delays a statement that conflicts with the request that runs instead. */
  isConflict({ statement, request }: Alternative): boolean {
    if (statement === undefined) return false;
    const delayed = generalize(statement);
    const others = [...(this.#statements.get(request)?.values() ?? [])];
    return others.some((other) => !isOwnRequest(other) && isConflicting(delayed, other));
  }

  /** Returns a key that a switch shares with its mirror images, in which requests that are alike swap places. */
  identify({ from, position, request }: Alternative): string {
    const describe = (number: number) => [...(this.#statements.get(number)?.keys() ?? [])].sort();
    return JSON.stringify([from.group, position, describe(from.number), describe(request)]);
  }
}

/** Lists the labels of the statements of a run that conflict with another, in the order in which they were sent. */
export function listObservedOrder({ sites }: CaseRun): readonly string[] {
  const sent = sites.filter((site) => site.moment === 'before' && !isOwnRequest(site.statement));
  return sent
    .filter((one) => sent.some((other) => isConflicting(one.statement, other.statement)))
    .map(({ label }) => label);
}

/** Removes what differs between cases: the IDs in keys, and which node of a role is called. */
export function generalize(statement: Statement): Statement {
  const { access, protocol } = statement;
  if (protocol === 'http') return { ...statement, callee: protocol };
  if (protocol !== 'redis') return statement;
  const reads = access.reads.map(removeIdentifiers);
  const writes = access.writes.map(removeIdentifiers);
  return { ...statement, access: { ...access, reads, writes } };
}
