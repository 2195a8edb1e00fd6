/*
 * Runs the concurrent requests of a scenario one statement at a time.
 *
 * The application is not instrumented, so a statement does not say which request sent it. But while
 * all other requests are held, only one can have. A step therefore releases one request, and ends
 * when that sends its next statement, finishes, waits for a lock, or stays silent.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { UsageError } from '../../core/failure.ts';
import type { Statement } from '../../core/system/statement.ts';
import type { Phase } from '../../core/run/exploration.ts';
import { isConditionalAutocommit } from './commit-gate.ts';
import { Interleaving, type InterleavingOptions } from './interleaving.ts';
import { type Position, formatPosition } from './positions.ts';
import {
  type Gate,
  type Reply,
  type Request,
  type RequestIdentity,
  createRequest,
  isOwnRequest,
} from './scheduled-request.ts';
import { StatementOwners } from './statement-owners.ts';

export interface SchedulerOptions extends InterleavingOptions {
  /** After this long without a statement, a request is assumed to wait for another. */
  readonly stallMs: number;
  /** Replaces `stallMs` the first time, so that a request that is merely slow is not overtaken. */
  readonly firstStallMs: number;
  /** Queries whether a statement waits for a lock, and records it in the trace. */
  readonly checkLockWait: (statement: Statement, note?: string) => Promise<boolean>;
  /** Keeps a statement from committing until disposal. Absent if that is impossible. */
  readonly closeCommitGate?: (statement: Statement) => Promise<AsyncDisposable>;
  /** Called with the time that the case must not be blamed for. */
  readonly onStall: (lostMs: number) => void;
}

/** The work that a request causes after its response. */
export interface Jobs {
  /** How long it may take. */
  readonly lagMs: number;
  /** The statement with which it usually ends. */
  readonly last?: Position | undefined;
}

const lockPollMs = 5;
/** Requests that a client starts together reach the proxy within this time. */
const arrivalMs = 20;

const enclosingRequest = new AsyncLocalStorage<Request>();

export class Scheduler {
  readonly interleaving: Interleaving;
  /** Whether a request has sent a statement while one of another request was held. */
  hasOverlap = false;
  /** Whether a switch has held up both requests, because they share a connection to Redis. */
  isBlocked = false;
  /** The most requests that were in progress at the same time. */
  concurrency = 0;
  readonly #options: SchedulerOptions;
  readonly #phases: Phase[] = [];
  /** The requests of the scenario's own client, which are known only from the proxy. */
  readonly #adopted = new Map<Statement, Request>();
  readonly #requests: Request[] = [];
  readonly #owners = new StatementOwners(this.#requests);
  /** The statements whose commit is held back. */
  readonly #heldCommits = new Map<Statement, Promise<void>>();
  readonly #dueReplies = new Map<Statement, Reply & { readonly owner: Request }>();
  #change = Promise.withResolvers<true>();
  #isControlling: boolean;
  #arrivals: Promise<void> | undefined;

  constructor(options: SchedulerOptions) {
    this.#options = options;
    this.interleaving = new Interleaving(options);
    this.#isControlling = options.switches !== undefined;
  }

  /** Undefined in the part of the scenario that is explored. */
  get phase(): Phase | undefined {
    return this.#phases[0];
  }

  /** Runs work whose requests are neither numbered nor held. */
  async runPhase<Result>(phase: Phase, work: () => Promise<Result>): Promise<Result> {
    if (enclosingRequest.getStore()?.isDone === false) {
      throw new UsageError(`expected \`${phase}\` before or after \`concurrently\`, got it inside`);
    }
    this.#phases.push(phase);
    return await work().finally(() => this.#phases.pop());
  }

  /** Runs work as one request, unless it is already part of one. */
  async runRequest<Result>(work: () => Result | Promise<Result>): Promise<Result> {
    if (this.phase !== undefined || enclosingRequest.getStore()?.isDone === false) return work();
    const request = this.#begin();
    await this.#hold(request, 'starts');
    try {
      return await enclosingRequest.run(request, work);
    } finally {
      this.#end(request);
    }
  }

  /** Keeps the calling request in progress, so that the statements of its jobs count as its own. */
  async awaitJobs({ lagMs, last }: Jobs): Promise<void> {
    const request = enclosingRequest.getStore();
    if (request === undefined) return;
    request.awaitsJobs = true;
    for (let leftMs = lagMs; leftMs > 0;) {
      const startMs = performance.now();
      await sleep(lockPollMs);
      if (this.#isControlling && request.gates.length + request.sent.size > 0) continue;
      leftMs -= performance.now() - startMs;
      if (last && (request.counts.get(last.label) ?? 0) >= last.occurrence)
        leftMs = Math.min(leftMs, arrivalMs);
    }
  }

  /** The calling request keeps its turn until it ends, but no more statements count as its own. */
  detachStatements(): void {
    const request = enclosingRequest.getStore();
    if (request === undefined) return;
    request.awaitsJobs = true;
    request.isDetached = true;
  }

  /** Resolves when the statement may be sent, with its request if that is known. */
  async admit(
    statement: Statement,
    label: string,
    isBackground: boolean,
  ): Promise<RequestIdentity | undefined> {
    if (isOwnRequest(statement) && this.#listUnfinished().length === this.#adopted.size) {
      return this.#adopt(statement);
    }
    if (!this.#isControlling) return undefined;
    const ahead = this.#owners.getReplyAhead(statement);
    const overtaker = ahead && this.interleaving.getOvertaker(ahead.statement);
    if (overtaker !== undefined) this.isBlocked ||= overtaker.hasStalled || overtaker.awaitsJobs;
    const owner = this.#owners.assign(statement, this.interleaving.current);
    if (owner === undefined || owner.isDone || owner.isDetached || isBackground) return undefined;
    if (statement.protocol === 'http') owner.handlers.add(statement.callee);
    // Holding a request's start has the same effect.
    if (isOwnRequest(statement)) return owner;
    this.hasOverlap ||= this.#requests.some((each) => each !== owner && each.gates[0]?.statement);
    // The commands of a pipeline are sent together.
    const cause = ahead === owner.lastReply ? ahead?.cause : owner.lastReply;
    const held = this.#hold(owner, label, statement, cause);
    const position = formatPosition(`receives ${label}`, owner.counts.get(label) ?? 1);
    this.#dueReplies.set(statement, { owner, statement, position, cause });
    await held;
    owner.hasBegunJob ||= owner.awaitsJobs || !owner.handlers.has(statement.caller);
    if (isConditionalAutocommit(statement)) await this.#scheduleCommit(owner, label, statement);
    if (statement.protocol !== 'http' && !this.#heldCommits.has(statement))
      owner.sent.add(statement);
    return owner;
  }

  /** Resolves when the reply may be delivered. A request that got its lock waits for its turn. */
  async complete(statement: Statement): Promise<void> {
    const heldCommit = this.#heldCommits.get(statement);
    if (this.#heldCommits.delete(statement)) await heldCommit;
    const adopted = this.#adopted.get(statement);
    if (adopted !== undefined) {
      this.#adopted.delete(statement);
      this.#end(adopted);
      // Pins count such a request only if it overlaps with another.
      if (!adopted.isConcurrent) this.#requests.pop();
    }
    const owner = this.#requests.find(({ sent }) => sent.delete(statement));
    if (owner?.waitsForLock === true) {
      owner.waitsForLock = false;
      if (!owner.isDone) await this.#hold(owner, 'resumes');
    }
    await this.#scheduleReply(statement);
    if (owner !== undefined) this.#owners.noteReply(statement, owner);
  }

  /** Takes steps until `release` is called. */
  async drive(): Promise<void> {
    while (this.#isControlling) {
      // Requests that start together must all be known before one is chosen.
      await nextTurn();
      await this.#arrivals;
      // The first statement of a job may arrive just before the response.
      if (this.#options.defersJobs === true) await sleep(arrivalMs);
      // The last step may have released a lock.
      for (const request of this.#requests)
        if (request.waitsForLock) await this.#awaitStep(request);
      const next = this.interleaving.takeStep(this.#requests);
      if (next === undefined) {
        await Promise.race([this.#change.promise, sleep(10 * lockPollMs)]);
        continue;
      }
      await this.#awaitStep(next);
    }
  }

  /** Lets everything run freely from now on. */
  release(): void {
    this.#isControlling = false;
    for (const { gates } of this.#requests) for (const { open } of gates.splice(0)) open();
    this.#notify();
  }

  #listUnfinished(): readonly Request[] {
    return this.#requests.filter(({ isDone }) => !isDone);
  }

  #begin(): Request {
    const others = this.#listUnfinished();
    const request = createRequest(this.#requests.length + 1, others);
    for (const other of others) other.isConcurrent = true;
    this.#requests.push(request);
    this.concurrency = Math.max(this.concurrency, others.length + 1);
    return request;
  }

  #end(request: Request): void {
    request.isDone = true;
    for (const { open } of request.gates.splice(0)) open();
    this.#notify();
  }

  async #adopt(statement: Statement): Promise<Request | undefined> {
    const request = this.#begin();
    this.#adopted.set(statement, request);
    if (!this.#isControlling) return undefined;
    this.#arrivals = sleep(arrivalMs);
    await this.#hold(request, 'starts');
    return request;
  }

  /** Makes the commit a step of its own. Unless a switch is due there, it is taken before the statement is sent. */
  async #scheduleCommit(request: Request, label: string, statement: Statement): Promise<void> {
    const { closeCommitGate, checkLockWait } = this.#options;
    if (closeCommitGate === undefined || !this.#isControlling || request.isDone) return;
    const position = formatPosition(`commits ${label}`, request.counts.get(label) ?? 1);
    const step = { label: position, position, statement, isCommit: true };
    if (!this.interleaving.isSwitchDue(request, position)) return this.#enqueue(request, step);
    const closed = await closeCommitGate(statement);
    const holdCommit = async (): Promise<void> => {
      // A statement that writes no row never comes to the gate.
      do await sleep(lockPollMs);
      while (
        this.#heldCommits.has(statement) &&
        !(await checkLockWait(statement, 'commit held back'))
      );
      await this.#enqueue(request, step);
      // If its connection has failed, the gate is open already.
      await Promise.allSettled([closed[Symbol.asyncDispose]()]);
      if (this.#heldCommits.delete(statement)) request.sent.add(statement);
    };
    this.#heldCommits.set(statement, holdCommit());
  }

  async #scheduleReply(statement: Statement): Promise<void> {
    const reply = this.#dueReplies.get(statement);
    if (reply === undefined) return;
    this.#dueReplies.delete(statement);
    const { owner, position } = reply;
    if (!owner.isDone && this.interleaving.isSwitchDue(owner, position))
      await this.#enqueue(owner, { label: position, position, statement, isCommit: false });
    owner.lastReply = reply;
  }

  #hold(request: Request, label: string, statement?: Statement, cause?: Reply): Promise<void> {
    const occurrence = (request.counts.get(label) ?? 0) + 1;
    request.counts.set(label, occurrence);
    const position = formatPosition(statement ? `sends ${label}` : label, occurrence);
    return this.#enqueue(request, { label, position, statement, cause, isCommit: false });
  }

  #enqueue(request: Request, step: Omit<Gate, 'open'>): Promise<void> {
    if (!this.#isControlling) return Promise.resolve();
    return new Promise((open) => {
      request.gates.push({ ...step, open });
      this.#notify();
    });
  }

  async #awaitStep(request: Request): Promise<void> {
    const { stallMs, firstStallMs, checkLockWait, onStall } = this.#options;
    const endMs = performance.now() + (request.hasStalled ? stallMs : firstStallMs);
    const isOver = (): boolean =>
      request.isDone || request.gates.length > 0 || !this.#isControlling;
    while (!isOver()) {
      if (await Promise.race([this.#change.promise, sleep(lockPollMs, false)])) continue;
      for (const statement of request.sent) {
        if (!(await checkLockWait(statement)) || !request.sent.has(statement)) continue;
        request.waitsForLock = true;
        return;
      }
      if (performance.now() < endMs || isOver()) continue;
      if (request.awaitsJobs && request.sent.size === 0) continue;
      if (this.#requests.some(({ gates }) => gates.length > 0)) {
        // Requests that stall again and again must still reach the deadline.
        onStall(request.hasStalled ? stallMs / 2 : firstStallMs);
        request.hasStalled = true;
        return;
      }
      if (request.waitsForLock) return;
    }
  }

  #notify(): void {
    this.#change.resolve(true);
    this.#change = Promise.withResolvers();
  }
}
