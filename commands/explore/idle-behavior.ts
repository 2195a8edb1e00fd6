import { setTimeout as sleep } from 'node:timers/promises';
import {
  type Statement,
  type StatementConnection,
  clientCaller,
  getCanonicalShape,
} from '../../core/system/statement.ts';
import { replaceGenerated } from '../../core/secrets/generated.ts';
import { type ClaimTest, type Position, Positions, mentionsId } from './positions.ts';
import type { CaseRun } from './run-case.ts';
import { SessionLocks } from './session-locks.ts';
import type { Testbed } from './testbed.ts';
import type { Site } from './trace.ts';

const shortListenMs = 200;
/** Many workers poll once per second. */
const longListenMs = 1100;

/** What the application does while no scenario runs, and what no fault is therefore to blame for. */
export class IdleBehavior {
  /** Of the statements that it sends. */
  readonly labels = new Set<string>();
  readonly locks: SessionLocks;
  /** Those labels with the values that it sends. */
  readonly #variants = new Set<string>();
  /** The labels that requests send too. */
  readonly #shared = new Set<string>();
  readonly #testbed: Testbed;
  /** The transactions that stay open, each with its role and the shape of its last statement. */
  #open: readonly { readonly role: string; readonly shape: string | undefined }[] | undefined;

  constructor(testbed: Testbed) {
    this.#testbed = testbed;
    this.locks = new SessionLocks(testbed);
  }

  /** Listens once, after a run without faults, and marks its background work. */
  async listen({ id, sites }: Pick<CaseRun, 'id' | 'sites'>): Promise<void> {
    if (this.#open !== undefined) return;
    const testbed = this.#testbed;
    const positions = new Positions(id, testbed.getRole);
    const silent = new Set(testbed.listTransactions().map((each) => each.id));
    const sent = new Set<Statement>();
    const learn = (statement: Statement, { label }: Position): undefined => {
      sent.add(statement);
      silent.delete(statement.connection);
      if (!mentionsId(label)) this.labels.add(label);
      this.#variants.add(getVariant({ statement, label }));
    };
    testbed.intercept({
      before: (statement) => learn(statement, positions.countBefore(statement)),
      after: (statement, reply) =>
        sent.has(statement) ? learn(statement, positions.countAfter(statement, reply)) : undefined,
    });
    await sleep(silent.size > 0 || sites.some(mayBePoll) ? longListenMs : shortListenMs);
    for (const site of sites) {
      site.isBackground = this.labels.has(site.label);
      site.step.isBackground = site.isBackground;
    }
    await this.locks.finishLearning([...sent]);
    const shapes = new Map(
      sites.map(({ statement }) => [statement.connection, getCanonicalShape(statement)]),
    );
    this.#open = testbed
      .listTransactions()
      .filter((each) => silent.has(each.id))
      .map((each) => ({ role: testbed.getRole(each.caller), shape: shapes.get(each.id) }));
  }

  /**
   * A timer may use the same queries as a request. A statement is the request's if all its runs sent
   * it with other values than the idle application, or if `isOwn` says so. Returns whether there is one.
   */
  claim(
    runs: readonly CaseRun[],
    isOwn: (site: Site, run: CaseRun) => boolean = () => false,
  ): boolean {
    const [first = [], ...others] = runs.map((run) =>
      run.sites
        .filter(({ moment, label }) => moment === 'before' && this.labels.has(label))
        .filter((site) => !this.#variants.has(getVariant(site)) || isOwn(site, run)),
    );
    const claimed = first.filter((site) =>
      others.every((sites) => sites.some((each) => getVariant(each) === getVariant(site))),
    );
    for (const site of claimed) {
      this.#shared.add(site.label);
      this.#variants.delete(getVariant(site));
    }
    return claimed.length > 0;
  }

  readonly isClaimed: ClaimTest = (statement, label) =>
    this.#shared.has(label) && !this.#variants.has(getVariant({ statement, label }));

  isBackground(statement: Statement, label: string): boolean {
    return this.labels.has(label) && !this.isClaimed(statement, label);
  }

  listWarnings(): readonly string[] {
    const transactions = (this.#open ?? []).map(
      ({ role }) => `${role} keeps a transaction open even without faults`,
    );
    return [...transactions, ...this.locks.listWarnings()];
  }

  /** A transaction is usual if it stays open at the usual statement, or its node has no more than usual. */
  isUsuallyOpen({ caller }: StatementConnection, last: Statement | undefined): boolean {
    if (this.#open === undefined) return caller !== clientCaller;
    const usual = this.#open.filter(({ role }) => role === this.#testbed.getRole(caller));
    const current = this.#testbed.listTransactions().filter((each) => each.caller === caller);
    const lastShape = last && getCanonicalShape(last);
    return current.length <= usual.length || usual.some(({ shape }) => shape === lastShape);
  }
}

/** Adds to a label the values that select its rows, except for times and generated ones. */
function getVariant({ statement, label }: Pick<Site, 'statement' | 'label'>): string {
  const { protocol, access, text, parameters } = statement;
  const values =
    protocol === 'redis' ? access.target : access.condition || [text, ...parameters].join();
  return `${label} ${replaceGenerated(values.replaceAll(/\d[\d:.T -]{7,}/g, ''), () => '')}`;
}

/** Whether a node sent the statement on its own, as far as one run can tell. */
function mayBePoll({ statement: { caller, transaction, shape }, label }: Site): boolean {
  return (
    caller !== clientCaller && transaction === 'idle' && shape.includes(' ') && !mentionsId(label)
  );
}
