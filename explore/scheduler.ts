/*
 * Runs the concurrent requests of a scenario one statement at a time.
 *
 * The application is not instrumented, so a statement does not say which request sent it. But while
 * all other requests are held, only one can have. A step therefore releases one request, and ends
 * when that sends its next statement, finishes, waits for a lock, or stays silent.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { type Statement, clientCaller } from '../core/statement.ts';
import type { Switch } from './cases.ts';
import { formatPosition } from './positions.ts';

/** A point at which another request could have run. */
export interface Alternative extends Switch {
  /** Whether it interrupts a request that could continue. */
  readonly isPreemption: boolean;
}

export interface SchedulerOptions {
  /** Undefined lets the requests run freely. */
  readonly switches: readonly Switch[] | undefined;
  /** After this long without a statement, a request is assumed to wait for another. */
  readonly stallMs: number;
  /** Queries whether a statement waits for a lock, and records it in the trace. */
  readonly checkLockWait: (statement: Statement) => Promise<boolean>;
  readonly onStall: () => void;
}

interface Request {
  readonly number: number;
  readonly gates: Gate[];
  /** Its statements that a database is executing. */
  readonly sent: Set<Statement>;
  readonly counts: Map<string, number>;
  waitsForLock: boolean;
  isDone: boolean;
}

/** Something that a request will do when it is next released. */
interface Gate {
  readonly label: string;
  readonly step: string;
  readonly open: () => void;
}

const lockPollMs = 5;
/** A request that repeats a statement this often may be polling for what another one holds. */
const maxRepeatsPerTurn = 4;

const enclosingRequest = new AsyncLocalStorage<Request>();

export class Scheduler {
  /** The alternatives after the last switch, in order. */
  readonly alternatives: Alternative[] = [];
  /** The most requests that were in progress at the same time. */
  concurrency = 0;
  readonly #options: SchedulerOptions;
  readonly #switches: Switch[];
  readonly #requests: Request[] = [];
  readonly #ownersByConnection = new Map<number, Request | undefined>();
  #current: Request | undefined;
  #labelsInTurn: string[] = [];
  #change = Promise.withResolvers<true>();
  #isControlling: boolean;

  constructor(options: SchedulerOptions) {
    this.#options = options;
    this.#switches = [...(options.switches ?? [])];
    this.#isControlling = options.switches !== undefined;
  }

  get hasMadeAllSwitches(): boolean {
    return this.#switches.length === 0;
  }

  /** Runs work as one request, unless it is already part of one. */
  async runRequest<Result>(work: () => Result | Promise<Result>): Promise<Result> {
    if (enclosingRequest.getStore()?.isDone === false) return work();
    const request: Request = {
      number: this.#requests.length + 1,
      gates: [],
      sent: new Set(),
      counts: new Map(),
      waitsForLock: false,
      isDone: false,
    };
    this.#requests.push(request);
    const running = this.#requests.filter(({ isDone }) => !isDone);
    this.concurrency = Math.max(this.concurrency, running.length);
    await this.#hold(request, 'starts');
    try {
      return await enclosingRequest.run(request, work);
    } finally {
      request.isDone = true;
      for (const { open } of request.gates.splice(0)) open();
      this.#notify();
    }
  }

  /** Resolves when the statement may be sent, with the number of its request if it has one. */
  async admit(
    statement: Statement,
    label: string,
    isBackground: boolean,
  ): Promise<number | undefined> {
    if (!this.#isControlling) return undefined;
    const owner = this.#findOwner(statement);
    this.#ownersByConnection.set(statement.connection, owner);
    if (owner === undefined || owner.isDone || isBackground) return undefined;
    const isHttp = statement.protocol === 'http';
    // Holding a request's start has the same effect.
    if (!isHttp || statement.caller !== clientCaller) await this.#hold(owner, `sends ${label}`);
    if (!isHttp) owner.sent.add(statement);
    return owner.number;
  }

  /** Resolves when the reply may be delivered. A request that got its lock waits for its turn. */
  async complete(statement: Statement): Promise<void> {
    const owner = this.#requests.find(({ sent }) => sent.delete(statement));
    if (owner?.waitsForLock !== true) return;
    owner.waitsForLock = false;
    if (!owner.isDone) await this.#hold(owner, 'resumes');
  }

  /** Takes steps until `release` is called. */
  async drive(): Promise<void> {
    while (this.#isControlling) {
      // Requests that start together must all be known before one is chosen.
      await nextTurn();
      // The last step may have released a lock.
      for (const request of this.#requests)
        if (request.waitsForLock) await this.#awaitStep(request);
      const next = this.#choose();
      if (next === undefined) {
        await Promise.race([this.#change.promise, sleep(10 * lockPollMs)]);
        continue;
      }
      if (next !== this.#current) this.#labelsInTurn = [];
      this.#current = next;
      const gate = next.gates.shift();
      this.#labelsInTurn.push(gate?.label ?? '');
      gate?.open();
      await this.#awaitStep(next);
    }
  }

  /** Lets everything run freely from now on. */
  release(): void {
    this.#isControlling = false;
    for (const { gates } of this.#requests) for (const { open } of gates.splice(0)) open();
    this.#notify();
  }

  #findOwner({ transaction, connection }: Statement): Request | undefined {
    if (transaction !== 'idle') return this.#ownersByConnection.get(connection);
    const isRunning = ({ isDone, gates, sent }: Request): boolean =>
      !isDone && gates.length === 0 && sent.size === 0;
    const current = this.#current;
    if (current !== undefined && isRunning(current)) return current;
    return this.#requests.find(isRunning) ?? current;
  }

  #hold(request: Request, label: string): Promise<void> {
    if (!this.#isControlling) return Promise.resolve();
    const occurrence = (request.counts.get(label) ?? 0) + 1;
    request.counts.set(label, occurrence);
    const step = `${request.number} ${formatPosition(label, occurrence)}`;
    return new Promise((open) => {
      request.gates.push({ label, step, open });
      this.#notify();
    });
  }

  /** By default the current request continues, and otherwise the next one that can. */
  #choose(): Request | undefined {
    const current = this.#current;
    const repeats = this.#labelsInTurn.filter((label) => label === current?.gates[0]?.label);
    const first = (current?.number ?? 1) - (repeats.length < maxRepeatsPerTurn ? 1 : 0);
    const rotated = [...this.#requests.slice(first), ...this.#requests.slice(0, first)];
    const [usual, ...others] = rotated.filter(({ gates }) => gates.length > 0);
    const before = usual?.gates[0]?.step;
    if (before === undefined) return undefined;
    const [due] = this.#switches;
    if (due === undefined) {
      const isPreemption = usual === current;
      for (const { number } of others)
        this.alternatives.push({ request: number, before, isPreemption });
      return usual;
    }
    const wanted = others.find(({ number }) => due.before === before && due.request === number);
    if (wanted !== undefined) this.#switches.shift();
    return wanted ?? usual;
  }

  async #awaitStep(request: Request): Promise<void> {
    const { stallMs, checkLockWait, onStall } = this.#options;
    const endMs = performance.now() + stallMs;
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
      if (this.#requests.some(({ gates }) => gates.length > 0)) {
        onStall();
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
