// Compares what a race has done with what its serial orders do, and names the outcome.
//
// Few services are linearizable in every detail, and most deviations are harmless. So only a few outcomes are
// violations, and a partial state that passes is a note.
import {
  type ApiAnswer,
  type ApiDriver,
  isAccepted,
  isUnavailable,
} from '../../core/api/description.ts';
import type { Race, RaceRequest } from '../../core/api/script.ts';
import { type Masks, learnNoise, listDifferences } from '../observations/answers.ts';
import { type Difference, statusField } from '../observations/transcript.ts';
import { isDeletion } from '../requests/requests.ts';
import { isDeclared } from './accept.ts';

/** The requests of a pair that an execution sends, one after the other. */
export type Order = 'AB' | 'BA' | 'A' | 'B' | '';

export const bothOrders = ['AB', 'BA'] as const;

/** What one execution of a race has seen. */
export interface Observation {
  /** The answers to A and B. One that was not sent has none. */
  readonly answers: readonly (ApiAnswer | undefined)[];
  /** By the ID of a read. One is missing if it names an object that was never created. */
  readonly reads: ReadonlyMap<number, ApiAnswer>;
}

/** `before` is the value of the serial order, and `after` that of the race. */
export interface Damage extends Difference {
  readonly read: RaceRequest;
  readonly order: Order;
}

export type HarmfulOutcome =
  | { readonly kind: 'silent'; readonly request: RaceRequest }
  | { readonly kind: 'bothSucceeded' }
  /** The first difference names it. Any other is that of an order which the first does not rule out. */
  | { readonly kind: 'damaged'; readonly damages: readonly [Damage, ...Damage[]] }
  /** A request has failed in a way that no order has, or has had an effect although it failed. */
  | { readonly kind: 'failed'; readonly request: RaceRequest; readonly status: number }
  /** Both have succeeded, and the reads are those of an order that refuses one. */
  | { readonly kind: 'overruled' };

export type Note = 'refused' | 'partial' | 'converged' | 'deletedTwice' | 'accepted';

export type Outcome = HarmfulOutcome | { readonly kind: 'note'; readonly note: Note };

export function isViolation({ kind }: Outcome): boolean {
  return kind === 'silent' || kind === 'bothSucceeded' || kind === 'damaged';
}

/** Says what has happened, in the words of an entry of `api.accept`. Committed entries depend on them. */
export function nameOutcome(outcome: HarmfulOutcome): string {
  switch (outcome.kind) {
    case 'silent':
      return '';
    case 'bothSucceeded':
    case 'overruled':
      return 'both succeeded';
    case 'damaged':
      return nameDamage(outcome.damages[0]);
    case 'failed':
      return `status ${outcome.status}`;
  }
}

function nameDamage({ field, read }: Damage): string {
  return `changed ${field === '' || field === statusField ? read.operation : field.split('.').at(-1)}`;
}

/** A read that keeps showing further noise is left out. Its fields may be named after generated identifiers. */
const maxSurprises = 4;

/** Any refusal of a read only says that its object does not exist. */
const absent: ApiAnswer = { status: 404, body: null };

function getRead({ reads }: Observation, { id }: RaceRequest): ApiAnswer {
  const answer = reads.get(id) ?? absent;
  return answer.status >= 400 && answer.status < 500 ? absent : answer;
}

/** Whether the service has declined to say what its state is. */
export function isOverloaded({ reads }: Observation): boolean {
  return reads.values().some((each) => each.status === 429 || isUnavailable(each));
}

/** The executions of a pair in which no request has overlapped another. */
export class SerialOrders {
  readonly #pair: Race['pair'];
  readonly #declared: Pick<ApiDriver, 'ignored' | 'accepted'>;
  /** The first execution of each order, and those that have shown further noise. */
  readonly #observations = new Map<Order, Observation[]>();
  readonly #counts = new Map<Order, number>();
  /** How often each read has shown further noise. */
  readonly #surprises = new Map<RaceRequest, number>();
  #isSteady = true;
  #reads: readonly RaceRequest[];
  #masks: Masks | undefined;

  constructor({ pair, reads }: Race, declared: Pick<ApiDriver, 'ignored' | 'accepted'>) {
    this.#pair = pair;
    this.#reads = reads;
    this.#declared = declared;
  }

  add(order: Order, observation: Observation): void {
    this.#counts.set(order, this.count(order) + 1);
    const same = this.#observations.getOrInsert(order, []);
    const [first] = same;
    if (first !== undefined) {
      this.#isSteady &&= hasSameStatuses(first, observation);
      const changed = new Set(this.compareReads(first, observation, order).map(({ read }) => read));
      if (changed.size === 0 && this.#hasSameAnswers(first, observation)) return;
      for (const read of changed) this.#surprises.set(read, (this.#surprises.get(read) ?? 0) + 1);
      // A status that varies would hide all reads of its operation.
      this.keepReads(
        (read) =>
          getRead(first, read).status === getRead(observation, read).status &&
          (this.#surprises.get(read) ?? 0) <= maxSurprises,
      );
    }
    same.push(observation);
  }

  /** How often an order was executed. */
  count(order: Order): number {
    return this.#counts.get(order) ?? 0;
  }

  listReads(): readonly RaceRequest[] {
    return this.#reads;
  }

  keepReads(isUseful: (read: RaceRequest) => boolean): void {
    this.#reads = this.#reads.filter(isUseful);
    this.#masks = undefined;
  }

  /** Whether each order has always given the same statuses. */
  isSteady(): boolean {
    return this.#isSteady;
  }

  /** Lists the orders with which an execution is compared. One without the failed requests is among them. */
  listRelevant({ answers: [a, b] }: Observation): Order[] {
    const accepted = `${isAccepted(a) ? 'A' : ''}${isAccepted(b) ? 'B' : ''}` as Order;
    return [...new Set([...bothOrders, accepted])];
  }

  /** Lists the differences between the reads of two executions, apart from what varies within an order. */
  compareReads(one: Observation, other: Observation, order: Order): Damage[] {
    return this.#reads.flatMap((read) =>
      listDifferences(
        read.operation,
        [getRead(one, read), getRead(other, read)],
        this.#getMasks(),
      ).map((each) => ({ ...each, read, order })),
    );
  }

  /** Returns undefined if a serial order explains the execution. Each relevant order must have been executed. */
  classify(seen: Observation): Outcome | undefined {
    const outcome = this.#findOutcome(seen);
    if (outcome === undefined || outcome.kind === 'note') return outcome;
    return this.#isDeclared(nameOutcome(outcome)) ? { kind: 'note', note: 'accepted' } : outcome;
  }

  #findOutcome(seen: Observation): Outcome | undefined {
    const silent =
      this.#pair.find((_, side) => seen.answers[side]?.status === 0) ??
      this.#reads.find(({ id }) => seen.reads.get(id)?.status === 0);
    if (silent !== undefined) return { kind: 'silent', request: silent };
    if (isOverloaded(seen)) return undefined;

    const hasRead = this.#pair[1].kind === 'lookup';
    const haveBothSucceeded = seen.answers.every(isAccepted);
    const isAllowed = bothOrders.some((order) => this.#getFirst(order).answers.every(isAccepted));
    const areDeletions = this.#pair.every(({ operation }) => isDeletion({ name: operation }));
    if (haveBothSucceeded && !isAllowed && !areDeletions) return { kind: 'bothSucceeded' };

    const relevant = this.listRelevant(seen);
    const differences = relevant.map((order) =>
      this.compareReads(this.#getFirst(order), seen, order),
    );
    const matching = relevant.filter((_, at) => differences[at]?.length === 0);
    if (matching.length === 0) return this.#describeDamage(differences);

    const alike = bothOrders.filter(
      (order) => matching.includes(order) && hasSameStatuses(this.#getFirst(order), seen),
    );
    if (alike.some((order) => this.#hasSameAnswers(this.#getFirst(order), seen))) return undefined;
    if (alike.length > 0 || (hasRead && isAccepted(seen.answers[0])))
      return { kind: 'note', note: 'partial' };
    if (!haveBothSucceeded) return this.#describeFailure(seen, matching);
    if (areDeletions) return { kind: 'note', note: 'deletedTwice' };
    // Two creations may both say 201, where the second says 200.
    const isPossible = matching.some((order) => this.#getFirst(order).answers.every(isAccepted));
    return isPossible ? { kind: 'note', note: 'partial' } : { kind: 'overruled' };
  }

  /** Takes the differences from each relevant order. */
  #describeDamage(differences: readonly (readonly Damage[])[]): Outcome {
    const open = differences
      .map((all) => all.filter((each) => !this.#isDeclared(nameDamage(each))))
      .sort((one, other) => measureDistance(one) - measureDistance(other));
    if (open[0]?.length === 0) return { kind: 'note', note: 'accepted' };
    const isCommon = (one: Damage): boolean =>
      open.every((all) => all.some(({ read, field }) => read === one.read && field === one.field));
    // A single value says more than a list. The read of one object has shorter fields than a list of them.
    const rank = (each: Damage): number =>
      (isCommon(each) ? 0 : 1000) +
      ([each.before, each.after].some((value) => typeof value === 'object') ? 100 : 0) +
      (each.field === statusField ? 0 : each.field.split('.').length);
    const [first, ...others] = open.map(
      (all) => all.toSorted((one, other) => rank(one) - rank(other))[0] as Damage,
    ) as [Damage, ...Damage[]];
    return { kind: 'damaged', damages: [first, ...others] };
  }

  /** `matching` has the orders whose reads are those of the execution. */
  #describeFailure(seen: Observation, matching: readonly Order[]): Outcome {
    const failures = this.#pair.flatMap((request, side) => {
      const { status = 0 } = seen.answers[side] ?? {};
      const isUsual = bothOrders.some(
        (order) => this.#getFirst(order).answers[side]?.status === status,
      );
      return isAccepted(seen.answers[side])
        ? []
        : { kind: 'failed' as const, request, status, isUsual };
    });
    const hadNoEffect = matching.includes(this.listRelevant(seen).at(-1) ?? '');
    const worst = failures.find(
      ({ status, isUsual }) =>
        !hadNoEffect || (!isUsual && (status === 404 || (status >= 500 && status !== 503))),
    );
    if (worst === undefined) return { kind: 'note', note: 'refused' };
    return { kind: 'failed', request: worst.request, status: worst.status };
  }

  #hasSameAnswers(one: Observation, other: Observation): boolean {
    return this.#pair.every(({ operation }, side) => {
      const answers = [one.answers[side] ?? absent, other.answers[side] ?? absent] as const;
      return listDifferences(operation, answers, this.#getMasks()).length === 0;
    });
  }

  #isDeclared(outcome: string): boolean {
    const [a, b] = this.#pair;
    return isDeclared(this.#declared.accepted, [a.operation, b.operation], outcome);
  }

  #getFirst(order: Order): Observation {
    const [first] = this.#observations.get(order) ?? [];
    if (first === undefined) throw new Error(`expected an execution of the order "${order}"`);
    return first;
  }

  #getMasks(): Masks {
    if (this.#masks !== undefined) return this.#masks;
    const repetitions = [...this.#observations.values()].flatMap((same) => [
      ...this.#pair.map(({ operation }, side) => ({
        operation,
        answers: same.flatMap(({ answers }) => answers[side] ?? []),
      })),
      ...this.#reads.map((read) => ({
        operation: read.operation,
        answers: same.map((each) => getRead(each, read)),
      })),
    ]);
    this.#masks = { noises: [learnNoise(repetitions)], ignored: this.#declared.ignored };
    return this.#masks;
  }
}

/** An object that exists in only one of two states differs in all of its fields. */
function measureDistance(damages: readonly Damage[]): number {
  return damages.reduce((sum, { field }) => sum + (field === statusField ? 100 : 1), 0);
}

function hasSameStatuses(one: Observation, other: Observation): boolean {
  return [0, 1].every((side) => one.answers[side]?.status === other.answers[side]?.status);
}

/**
 * Names the bug that an outcome shows. One lost update shows in many pairs, so damage is named without its pair.
 * Any other outcome has only the pair to tell it from another bug, even at one path. Bug files have these names.
 */
export function nameRule({ pair }: Pick<Race, 'pair'>, outcome: HarmfulOutcome): string {
  if (outcome.kind === 'damaged') return `a race ${nameOutcome(outcome)}`;
  const [one, other] = pair.map(({ operation }) => operation).sort();
  const partner = one === other ? 'with itself' : `and ${other}`;
  return `${nameOutcome(outcome) || 'no answer'} in a race of ${one} ${partner}`;
}
