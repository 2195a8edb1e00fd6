import type { Statement } from '../../core/system/statement.ts';
import type { Reply, Request } from './scheduled-request.ts';

/** Infers which request has sent a statement, from its connection and from the requests that are not held. */
export class StatementOwners {
  readonly #requests: readonly Request[];
  readonly #ownersByConnection = new Map<number, Request | undefined>();
  /** By Redis connection, the request that got a reply in this turn of the event loop. */
  readonly #justAnswered = new Map<number, Request>();

  /** Takes the scheduler's list of requests, which grows during the case. */
  constructor(requests: readonly Request[]) {
    this.#requests = requests;
  }

  /** Returns the owner of a statement, who also owns the rest of its transaction. */
  assign(statement: Statement, current: Request | undefined): Request | undefined {
    const owner = this.#findOwner(statement, current);
    this.#ownersByConnection.set(statement.connection, owner);
    return owner;
  }

  /** Records that a request has received the reply to a statement. */
  noteReply(statement: Statement, owner: Request): void {
    if (statement.protocol !== 'redis') return;
    this.#justAnswered.set(statement.connection, owner);
    setImmediate(() => this.#justAnswered.delete(statement.connection));
  }

  /** Returns the reply behind which a Redis command was queued. */
  getReplyAhead({ connection }: Statement): Reply | undefined {
    return this.#justAnswered.get(connection)?.lastReply;
  }

  #findOwner(
    { transaction, connection }: Statement,
    current: Request | undefined,
  ): Request | undefined {
    if (transaction !== 'idle') return this.#ownersByConnection.get(connection);
    const isRunning = ({ isDone, gates, sent }: Request): boolean =>
      !isDone && gates.length === 0 && sent.size === 0;
    // Requests share a connection to Redis. A command that was queued behind a held one is why the other has stalled.
    const answered = this.#justAnswered.get(connection);
    const queued = this.#requests.find(
      (each) => each !== answered && each.hasStalled && isRunning(each),
    );
    if (answered !== undefined && queued !== undefined) {
      answered.hasStalled = true;
      return queued;
    }
    if (current !== undefined && isRunning(current)) return current;
    return this.#requests.find(isRunning) ?? current;
  }
}
