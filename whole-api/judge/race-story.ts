// The words of a confirmed race.
import { type ApiAnswer, isAccepted } from '../../core/api/description.ts';
import type { RaceRequest } from '../../core/api/script.ts';
import type { StackFrame } from '../../core/simulation/stacks.ts';
import type { Reproduction } from '../../core/verdict/evidence.ts';
import { count } from '../../reports/format.ts';
import { Narrator } from './finding.ts';
import { formatEntry } from '../races/accept.ts';
import type { Hold } from '../races/contest.ts';
import {
  type Damage,
  type HarmfulOutcome,
  type Order,
  bothOrders,
  nameOutcome,
} from '../races/outcomes.ts';
import type { Suspicion, Witness } from '../races/record.ts';

const maxFrames = { line: 4, report: 40 };
const maxBlockedGroups = 2;

const orderNames: Readonly<Record<Order, string>> = {
  AB: 'after A and then B',
  BA: 'after B and then A',
  A: 'after A alone',
  B: 'after B alone',
  '': 'without either',
};

/** Returns the line of `api` that accepts an outcome. If several pairs have done the same damage, it accepts all. */
export function declareAccepted({ race, outcome, hasOtherPairs }: Suspicion): string {
  const isShared = hasOtherPairs && outcome.kind === 'damaged';
  const operations = race.pair.map(({ operation }) => (isShared ? '*' : operation));
  const entry = formatEntry(operations, nameOutcome(outcome));
  return `accept: ['${entry.replaceAll(/['\\]/g, '\\$&')}']`;
}

/** Says what a run has seen, before anything has confirmed it. */
export function describeSuspicion({ race: { pair }, outcome }: Suspicion): string {
  const what = nameOutcome(outcome) || 'no answer';
  return `a race of ${pair[0].operation} and ${pair[1].operation} had an outcome that no serial order has (${what})`;
}

export class RaceStory {
  readonly #witness: Witness;
  readonly #narrator: Narrator;

  constructor(witness: Witness) {
    const { race, exchanges } = witness;
    this.#witness = witness;
    this.#narrator = new Narrator({ steps: race.prefix, exchanges, faults: new Map() }, [
      ...race.pair,
      ...this.#listDamages().map(({ read }) => read),
    ]);
  }

  /** Returns one sentence without a full stop. */
  summarize(): string {
    const { race, outcome } = this.#witness;
    const [a, b] = race.pair.map((each) => this.#narrator.formatRequest(each));
    const subject = a === b ? `a race of ${a} with itself` : `a race of ${a} and ${b}`;
    return `${subject} ${this.#describeOutcome(outcome)}`;
  }

  reproduce(declaration: string): Reproduction {
    return { requests: this.#listRequests(), commands: this.#listCommands(), declaration };
  }

  #describeOutcome(outcome: HarmfulOutcome): string {
    switch (outcome.kind) {
      case 'silent':
        return 'left a request without an answer, although both orders answer';
      case 'bothSucceeded':
        return 'let both succeed, although each order refuses one';
      case 'overruled':
        return 'let both succeed, but left the state of an order that refuses one';
      case 'failed':
        return `let one fail with status ${outcome.status}, which no order explains`;
      case 'damaged': {
        const [first] = outcome.damages;
        return `left a state that no order gives: in ${this.#describeDamage(first)}`;
      }
    }
  }

  #describeDamage(damage: Damage): string {
    const { read, field, before, after } = damage;
    const orders = this.#listDamages()
      .filter((each) => isSameDamage(each, damage))
      .map(({ order }) => order);
    const when = bothOrders.every((each) => orders.includes(each))
      ? 'in both orders'
      : orderNames[damage.order];
    const values = { field, before: after, after: before };
    const change = this.#narrator.formatDifference(values, `is %, but % ${when}`);
    return `${this.#narrator.formatRequest(read)}, ${change}`;
  }

  #listRequests(): string[] {
    const { race, outcome, hold, blocked, hits, attempts } = this.#witness;
    const [first, second] = this.#listSides();
    const format = (side: number): string => {
      const request = race.pair[side] as RaceRequest;
      return `${'AB'[side]}: ${this.#narrator.formatRequest(request)} → ${this.#formatStatus(request)}`;
    };
    const damages = this.#listDamages().filter(
      (damage, at, all) => all.findIndex((each) => isSameDamage(each, damage)) === at,
    );
    const isReadSilent = outcome.kind === 'silent' && !race.pair.includes(outcome.request);
    return [
      ...this.#narrator.listSteps(),
      format(first),
      hold === undefined
        ? `(at the same time; ${count(hits)} of ${count(attempts)} attempts ended like this)`
        : `(meanwhile, with ${'AB'[first]} held ${describeHold(hold)})`,
      format(second),
      ...(isReadSilent ? [`${this.#narrator.formatRequest(outcome.request)} → no answer`] : []),
      ...blocked.slice(0, maxBlockedGroups).map(({ description }) => `(${description})`),
      ...(damages.length > 0
        ? damages.map((each) => this.#describeDamage(each))
        : [this.#describeOrders()]),
    ];
  }

  #describeOrders(): string {
    const [ofAB, ofBA] = bothOrders.map((order) => {
      const statuses = this.#witness.race.pair.map(
        ({ id }) => this.#witness.serial.get(order)?.get(id)?.answers[0]?.status,
      );
      return (order === 'AB' ? statuses : statuses.toReversed()).join(' and ');
    });
    return `(A and then B get ${ofAB}; B and then A get ${ofBA})`;
  }

  #listCommands(): string[] {
    const { race, exchanges, serial, hold } = this.#witness;
    const narrator = this.#narrator;
    const formatAnswers = ({ id }: RaceRequest): string[] =>
      [
        ['in the race', exchanges] as const,
        ...serial.entries().map(([order, each]) => [orderNames[order], each] as const),
      ].flatMap(
        ([when, all]) =>
          all.get(id)?.answers.map((answer) => narrator.formatAnswer(when, answer)) ?? [],
      );
    const reads = new Set(this.#listDamages().map(({ read }) => read));
    return [
      '# A race may take many attempts, each with new names.',
      ...narrator.listCommands(),
      ...this.#listSides().flatMap((side) => {
        const request = race.pair[side];
        return [`${narrator.formatCommand(request)} & # ${'AB'[side]}`, ...formatAnswers(request)];
      }),
      'wait',
      ...[...reads].flatMap((read) => [narrator.formatCommand(read), ...formatAnswers(read)]),
      ...(hold === undefined ? [] : listStack(hold)),
    ];
  }

  #formatStatus({ id }: RaceRequest): string {
    const answer: ApiAnswer | undefined = this.#witness.exchanges.get(id)?.answers[0];
    if (answer === undefined || answer.status === 0) return 'no answer';
    const names = isAccepted(answer) ? this.#narrator.listCreated(id) : '';
    return `${answer.status} ${names}`.trim();
  }

  #listSides(): readonly [0 | 1, 0 | 1] {
    return this.#witness.race.schedule?.first === 1 ? [1, 0] : [0, 1];
  }

  #listDamages(): readonly Damage[] {
    const { outcome } = this.#witness;
    return outcome.kind === 'damaged' ? outcome.damages : [];
  }
}

function isSameDamage(one: Damage, other: Damage): boolean {
  const identify = ({ read, field, before }: Damage): string =>
    JSON.stringify([read.id, field, before]);
  return identify(one) === identify(other);
}

/** Returns a phrase such as `before a lock in main.sell (shop/main.go:42) ← main.handle (shop/main.go:17)`. */
function describeHold({ point, stack }: Hold): string {
  const best = Math.min(...stack.map(rankFrame));
  const places = stack
    .filter((frame) => rankFrame(frame) === best)
    .slice(0, maxFrames.line)
    .map(formatFrame);
  const what = point === 'lock' ? 'a lock' : `its call of ${point}`;
  return places.length === 0 ? `before ${what}` : `before ${what} in ${places.join(' ← ')}`;
}

/** Returns the stack as comments of a shell. */
function listStack({ stack }: Hold): string[] {
  const lines = stack.slice(0, maxFrames.report).map((frame) => `#   ${formatFrame(frame)}`);
  return lines.length === 0 ? [] : ['# The first request was held here:', ...lines];
}

function formatFrame({ name, location }: StackFrame): string {
  return `${name.replace(/^[^([<]*\//, '')} (${location.split('/').slice(-2).join('/')})`;
}

/** The program's own code comes first. In a prebuilt Go program, only their paths tell it from modules and from Go's own code. */
function rankFrame({ origin, location }: StackFrame): number {
  if (origin !== 'library') return origin === 'own' ? 0 : 3;
  return /@v\d|\/go\/src\/[^./]+\/|<autogenerated>/.test(location) ? 2 : 1;
}
