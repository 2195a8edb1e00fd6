// Executes one race, again and again on new objects: in its serial orders, and with its requests at once.
import { type ApiAnswer, isAccepted } from '../../core/api/description.ts';
import type { Race, RaceSchedule } from '../../core/api/script.ts';
import type { Rng } from '../../core/math/rng.ts';
import type { HeldThread } from '../../core/simulation/programs.ts';
import type { StackFrame } from '../../core/simulation/stacks.ts';
import { isDeletion } from '../requests/requests.ts';
import type { RaceClient, Scope } from './client.ts';
import { isSameRequest, listNames } from './names.ts';
import {
  type Observation,
  type Order,
  type Outcome,
  SerialOrders,
  bothOrders,
  isOverloaded,
} from './outcomes.ts';

/** Where the first request of an execution was held. */
export interface Hold extends Pick<HeldThread, 'point'> {
  /** Empty unless it was asked for. */
  readonly stack: readonly StackFrame[];
  /** Whether the request was answered meanwhile, so that the thread was one in the background. */
  readonly wasAnswered: boolean;
}

export interface Attempt extends Observation {
  readonly scope: Scope;
  readonly schedule: RaceSchedule | undefined;
  readonly hold: Hold | undefined;
}

/** The serial orders do not give a model of the pair. The message is a clause. */
export class UnusableRace extends Error {}

/** A request that the node has served before gets no answer any more. */
export class SilentNode extends UnusableRace {}

/** A hold outlasts the other request by this much. A long one would meet the program's own timeouts. */
const spareHoldMs = 50;
/** More reads seldom show anything else, and each attempt pays for all of them. */
const maxReads = 10;

type Side = RaceSchedule['first'];

export class Contest {
  readonly orders: SerialOrders;
  readonly #client: RaceClient;
  readonly #race: Race;
  /** The latest execution of each order. */
  readonly #latest = new Map<Order, Attempt>();
  /** For A and B, what each has taken when it came first. */
  readonly #costs = [0, 1].map(() => ({ points: 0, durationMs: 0 }));

  constructor(client: RaceClient, race: Race) {
    this.orders = new SerialOrders(race, client.driver);
    this.#client = client;
    this.#race = race;
  }

  /** Executes both orders. Rejects with `UnusableRace`, as every method may, unless each request can succeed. */
  async prepare(): Promise<void> {
    await this.repeat(bothOrders);
    const canSucceed = (side: Side): boolean =>
      this.#latest.values().some(({ answers }) => isAccepted(answers[side]));
    if (!canSucceed(0) || !canSucceed(1))
      throw new UnusableRace('a request of the pair was refused');
  }

  /** Leaves out the reads that never find an object of the race. An object that both orders delete may survive a race. */
  async selectReads(): Promise<void> {
    const [a, b] = this.#race.pair;
    const hasDeletion = [a, b].some(({ operation }) => isDeletion({ name: operation }));
    if (hasDeletion) await this.repeat(a.operation === b.operation ? [''] : ['A', 'B']);
    const attempts = [...this.#latest.values()];
    const useful = this.orders
      .listReads()
      .filter((read) =>
        attempts.some(({ scope, reads }) =>
          listNames(read).length === 0 ? scope.isNamedIn(read) : isAccepted(reads.get(read.id)),
        ),
      );
    this.orders.keepReads((read) => useful.slice(0, maxReads).includes(read));
  }

  /** Lists holds that are evenly spread over the points of each request, and starts at the same time or shortly after. */
  listSchedules(
    rng: Rng,
    { holds, starts }: Readonly<Record<'holds' | 'starts', number>>,
  ): RaceSchedule[] {
    const [a, b] = this.#race.pair;
    const sides: readonly Side[] = isSameRequest(a, b) ? [0] : [0, 1];
    const held = sides.flatMap((first) => {
      const { points } = this.#getCost(first);
      const count = Math.min(points, holds);
      const shift = rng.float();
      return Array.from({ length: count }, (_, at) => ({
        first,
        holdAt: 1 + Math.floor(((at + shift) * points) / count),
      }));
    });
    const started = Array.from({ length: starts }, (_, at): RaceSchedule => {
      const first = at % 2 === 0 ? 0 : 1;
      return { first, delayMs: at % 4 < 2 ? 0 : rng.float() * this.#getCost(first).durationMs };
    });
    return [...held, ...started];
  }

  /** Executes serial orders. With a schedule's hold, they show what that delay does by itself. */
  async repeat(orders: readonly Order[], schedule?: RaceSchedule): Promise<void> {
    for (const order of orders) {
      const attempt = await this.executeSerially(order, schedule);
      this.orders.add(order, attempt);
      this.#latest.set(order, attempt);
    }
    if (!this.orders.isSteady()) throw new UnusableRace('its serial orders do not repeat');
  }

  /** Resolves as soon as it has read, which may be before the end of a hold. */
  async executeSerially(order: Order, schedule?: RaceSchedule): Promise<Attempt> {
    const scope = await this.#sendPrefix();
    const answers: (ApiAnswer | undefined)[] = [undefined, undefined];
    for (const [at, letter] of order.split('').entries()) {
      const side = letter === 'A' ? 0 : 1;
      const isHeld = schedule?.first === side && schedule.holdAt !== undefined;
      if (isHeld) answers[side] = await (await this.#begin(scope, schedule)).answer;
      else if (at === 0) answers[side] = await this.#measure(scope, side);
      else answers[side] = await scope.send(this.#race.pair[side]);
    }
    const isSilent = answers.some((each) => each?.status === 0);
    const attempt = { scope, schedule, hold: undefined, answers, reads: new Map() };
    const read = isSilent ? attempt : await this.readAgain(attempt);
    if (isSilent || isOverloaded(read)) throw new UnusableRace('a serial request was not served');
    return read;
  }

  async race(schedule: RaceSchedule, { readsStack = false } = {}): Promise<Attempt> {
    const { first } = schedule;
    const scope = await this.#sendPrefix();
    const { answer, held } = await this.#begin(scope, schedule);
    const stack = readsStack ? (held?.readStack() ?? []) : [];
    const { clock } = this.#client.run.test;
    const endNs = clock.nowNs() + 1e6 * this.#getHoldMs(first);
    const [{ ofFirst, wasAnswered }, ofSecond] = await Promise.all([
      answer.then((each) => ({ ofFirst: each, wasAnswered: clock.nowNs() < endNs })),
      this.#sendRacing(scope, first === 0 ? 1 : 0),
    ]);
    const answers = first === 0 ? [ofFirst, ofSecond] : [ofSecond, ofFirst];
    const hold = held && { point: held.point, stack, wasAnswered };
    const attempt = { scope, schedule, hold, answers, reads: new Map() };
    return answers.some((each) => each?.status === 0) ? attempt : this.readAgain(attempt);
  }

  /** Returns an execution with what its reads show now. */
  async readAgain(attempt: Attempt): Promise<Attempt> {
    const reads = new Map<number, ApiAnswer>();
    for (const read of this.orders.listReads()) {
      const answer = await attempt.scope.send(read, this.#client.racing[0]);
      if (answer !== undefined) reads.set(read.id, answer);
      if (answer?.status === 0) break;
    }
    return { ...attempt, reads };
  }

  /** Reads the latest serial executions again. What has changed with their age is noise from then on. */
  async readOrdersAgain(): Promise<void> {
    for (const [order, attempt] of this.#latest)
      this.orders.add(order, await this.readAgain(attempt));
  }

  /** Names the outcome of an attempt. If no order explains it, each is first executed at least twice, for its noise. */
  async classify(attempt: Attempt): Promise<Outcome | undefined> {
    const isSilent = [...attempt.answers, ...attempt.reads.values()].some(
      (each) => each?.status === 0,
    );
    const relevant = isSilent ? [] : this.orders.listRelevant(attempt);
    for (const count of [1, 2]) {
      await this.repeat(relevant.filter((order) => this.orders.count(order) < count));
      if (this.orders.classify(attempt) === undefined) return undefined;
    }
    return this.orders.classify(attempt);
  }

  getLatest(order: Order): Attempt | undefined {
    return this.#latest.get(order);
  }

  async #sendPrefix(): Promise<Scope> {
    if (this.#client.reader.isOver()) throw new UnusableRace('the run was stopped');
    const scope = this.#client.openScope();
    for (const step of this.#race.prefix) {
      const answer = await scope.send(step, this.#client.racing[0]);
      if (answer?.status === 0)
        throw new SilentNode(`${this.#client.node.id} no longer answers ${step.operation}`);
      if (!isAccepted(answer))
        throw new UnusableRace(`${step.operation} was refused before the race`);
    }
    return scope;
  }

  async #measure(scope: Scope, side: Side): Promise<ApiAnswer | undefined> {
    const { run, node } = this.#client;
    const startNs = run.test.clock.nowNs();
    using watch = run.cluster.programs?.watchPoints(node.id);
    const answer = await scope.send(this.#race.pair[side]);
    const durationMs = (run.test.clock.nowNs() - startNs) / 1e6;
    this.#costs[side] = { points: watch?.countPoints() ?? 0, durationMs };
    return answer;
  }

  /** Sends the first request of a schedule, and resolves when the other one is due. */
  async #begin(scope: Scope, { first, holdAt, delayMs = 0 }: RaceSchedule): Promise<Beginning> {
    const { run, node } = this.#client;
    const { programs } = run.cluster;
    if (holdAt === undefined || programs === undefined) {
      const answer = this.#sendRacing(scope, first);
      if (delayMs > 0) await run.test.clock.sleep(delayMs);
      return { answer, held: undefined };
    }
    const { promise, resolve } = Promise.withResolvers<HeldThread>();
    const durationMs = this.#getHoldMs(first);
    using _watch = programs.watchPoints(node.id, { atPoint: holdAt, durationMs, onHold: resolve });
    const answer = this.#sendRacing(scope, first);
    return { answer, held: await Promise.race([promise, answer.then(() => undefined)]) };
  }

  #sendRacing(scope: Scope, side: Side): Promise<ApiAnswer | undefined> {
    return scope.send(this.#race.pair[side], this.#client.racing[side]);
  }

  #getHoldMs(first: Side): number {
    return spareHoldMs + 2 * this.#getCost(first === 0 ? 1 : 0).durationMs;
  }

  #getCost(side: Side): Readonly<Record<'points' | 'durationMs', number>> {
    return this.#costs[side] ?? { points: 0, durationMs: 0 };
  }
}

interface Beginning {
  readonly answer: Promise<ApiAnswer | undefined>;
  /** Undefined if no thread has reached the point before the answer came. */
  readonly held: HeldThread | undefined;
}
