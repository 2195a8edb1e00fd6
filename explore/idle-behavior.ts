import { setTimeout as sleep } from 'node:timers/promises';
import {
  type Statement,
  type StatementConnection,
  clientCaller,
  getCanonicalShape,
} from '../core/statement.ts';
import { type Position, Positions, mentionsId } from './positions.ts';
import type { CaseRun } from './run-case.ts';
import type { Testbed } from './testbed.ts';
import type { Site } from './trace.ts';

const shortListenMs = 200;
/** Many workers poll once per second. */
const longListenMs = 1100;

/** What the application does while no scenario runs, and what no fault is therefore to blame for. */
export class IdleBehavior {
  /** Of the statements that it sends. */
  readonly labels = new Set<string>();
  readonly #testbed: Testbed;
  /** The transactions that stay open, each with its role and the shape of its last statement. */
  #open: readonly { readonly role: string; readonly shape: string | undefined }[] | undefined;

  constructor(testbed: Testbed) {
    this.#testbed = testbed;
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
    const shapes = new Map(
      sites.map(({ statement }) => [statement.connection, getCanonicalShape(statement)]),
    );
    this.#open = testbed
      .listTransactions()
      .filter((each) => silent.has(each.id))
      .map((each) => ({ role: testbed.getRole(each.caller), shape: shapes.get(each.id) }));
  }

  listWarnings(): readonly string[] {
    return (this.#open ?? []).map(
      ({ role }) => `${role} keeps a transaction open even without faults`,
    );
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

/** Whether a node sent the statement on its own, as far as one run can tell. */
function mayBePoll({ statement: { caller, transaction, shape }, label }: Site): boolean {
  return (
    caller !== clientCaller && transaction === 'idle' && shape.includes(' ') && !mentionsId(label)
  );
}
