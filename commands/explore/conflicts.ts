// Which statements of concurrent requests depend on their order.
import {
  type Statement,
  clientCaller,
  getCanonicalShape,
  isConflicting,
} from '../../core/system/statement.ts';
import { removeIdentifiers } from '../../worlds/statements/text.ts';
import { replaceGenerated } from '../../core/secrets/generated.ts';
import { formatPosition } from './positions.ts';
import type { CaseRun } from './run-case.ts';
import type { Alternative } from './interleaving.ts';
import { type Reply, isOwnRequest } from './scheduled-request.ts';
import type { Site } from './trace.ts';

/** Among more requests, those that differ only in values count as alike, or the pairs would be too many. */
const maxDistinctRequests = 3;

export type Answer = Site & { readonly mayTakeSnapshot: boolean };

/** What each request does in the serial orders. One that comes second often does less. */
export class Footprints {
  /** By request, and then by a name that is the same in every case. */
  readonly #statements = new Map<number, Map<string, Statement>>();
  readonly #reveal: (statement: Statement) => Statement;

  constructor(reveal = (statement: Statement): Statement => statement) {
    this.#reveal = reveal;
  }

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
        known.set(`${at} ${label} ${values}`, generalize(this.#reveal(statement)));
      }
    }
  }

  /** Whether the switch delays a statement that conflicts with the request that runs instead. */
  isConflict({ statement, request }: Pick<Alternative, 'statement' | 'request'>): boolean {
    if (statement === undefined) return false;
    const delayed = generalize(this.#reveal(statement));
    const others = [...(this.#statements.get(request)?.values() ?? [])];
    return others.some((other) => !isOwnRequest(other) && isConflicting(delayed, other));
  }

  /**
   * Finds the reply to hold in place of a statement on a shared connection. A reply on that connection
   * would block it too, so those that commute with the other request are skipped. Returns undefined if
   * all do, which makes the interruption equivalent to a serial order.
   */
  findReplyToHold({ statement, cause, request }: Alternative): Reply | undefined {
    for (let reply = cause; reply !== undefined; reply = reply.cause) {
      if (reply.statement.connection !== statement?.connection) return reply;
      if (this.isConflict({ statement: reply.statement, request })) return reply;
    }
    return undefined;
  }

  /**
   * Compares what a request sent from one statement on: `alone` before the other request, and
   * `resumed` after it. Returns the statements before which an interruption leaves the same data as
   * this one. A read that got the same reply both times commutes with the other request.
   */
  listEquivalent(
    alone: readonly Answer[],
    resumed: readonly Answer[],
    request: number,
  ): readonly Statement[] {
    const isRead = ({ statement: { access } }: Site): boolean =>
      access.writes.length + access.locks.length === 0;
    const statements = alone.map(({ statement }) => statement);
    // With old data or with new, it only builds its response.
    if ([...alone, ...resumed].every(isRead)) return statements;
    const end = alone.findIndex((site, at) => {
      const { statement, reply } = site;
      // At repeatable read, the first query of a transaction fixes what all later ones see.
      if (site.mayTakeSnapshot || resumed[at] === undefined) return true;
      if (getCanonicalShape(statement) !== getCanonicalShape(resumed[at].statement)) return true;
      return (
        this.isConflict({ statement, request }) &&
        !(isRead(site) && (reply?.checksum ?? NaN) === resumed[at].reply?.checksum)
      );
    });
    return end < 0 ? statements : statements.slice(0, end + 1);
  }

  /** Returns a key that a switch shares with its mirror images, in which requests that are alike swap places. */
  identify({ from, position, request }: Alternative): string {
    const describe = (number: number) => [...(this.#statements.get(number)?.keys() ?? [])].sort();
    return JSON.stringify([from.group, position, describe(from.number), describe(request)]);
  }
}

/** Whether a run that held a reply in place of a statement has let the other request overtake that statement. */
export function wasOvertaken(run: CaseRun, { from, position, request }: Alternative): boolean {
  const listSent = (number: number, sites = run.sites): readonly Site[] =>
    sites.filter((site) => site.request?.number === number && site.moment === 'before');
  const delayed = [...Map.groupBy(listSent(from.number), ({ label }) => label).values()]
    .flatMap((alike) =>
      alike.filter(({ label }, at) => formatPosition(`sends ${label}`, at + 1) === position),
    )
    .at(0);
  if (delayed === undefined) return !run.isBlocked;
  const earlier = run.sites.slice(0, run.sites.indexOf(delayed));
  const held = run.switches.at(-1)?.statement;
  // The other request ran as far as the application and its locks allow.
  if (!run.isBlocked) return earlier.some(({ statement, reply }) => statement === held && reply);
  return listSent(request, earlier).some(({ statement }) =>
    isConflicting(generalize(statement), generalize(delayed.statement)),
  );
}

/** Lists the answered statements of a request, from one of them on. */
export function listAnswers(
  { sites }: CaseRun,
  number: number,
  first?: Statement,
): readonly Answer[] {
  const withSnapshot = new Set<number>();
  const answers = sites
    .filter(
      (site) => site.request?.number === number && site.reply && !isOwnRequest(site.statement),
    )
    .map((site) => {
      const { connection, transaction, access } = site.statement;
      if (transaction === 'idle') withSnapshot.delete(connection);
      const mayTakeSnapshot = site.reply?.transaction !== 'idle' && !withSnapshot.has(connection);
      if (access.verb === 'SELECT' && access.reads.length > 0) withSnapshot.add(connection);
      return { ...site, mayTakeSnapshot };
    });
  const start = answers.findIndex(({ statement }) => statement === (first ?? statement));
  return start < 0 ? [] : answers.slice(start);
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
  const reads = access.reads.map(generalizeKey);
  const writes = access.writes.map(generalizeKey);
  return { ...statement, access: { ...access, reads, writes } };
}

/** Replaces the IDs in a key or a path with `?`, also those that happen to have no digit. */
export function generalizeKey(key: string): string {
  return removeIdentifiers(replaceGenerated(key, () => '0'));
}
