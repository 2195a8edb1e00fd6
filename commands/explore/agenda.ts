/*
 * The cases of a scenario that remain to be tried.
 *
 * The essential ones come first: the serial orders in which each concurrent request goes first, one
 * preemption before each statement that conflicts with another request, and one fault of each group
 * at each commit point. The others are kept, because SQL text hides triggers and cascades, and
 * because a fault at a read may still crash a process or leak a connection.
 */
import type { Statement } from '../../core/system/statement.ts';
import type { Coverage } from '../../core/run/exploration.ts';
import type { Case } from './cases.ts';
import { type Answer, Footprints, listAnswers, wasOvertaken } from './conflicts.ts';
import { type FaultKind, getFaultGroup } from './faults.ts';
import { type Interleaving, Interleavings, listFaultCases } from './queues.ts';
import type { CaseRun } from './run-case.ts';
import type { Alternative } from './interleaving.ts';
import { isOwnRequest } from './scheduled-request.ts';
import type { Site } from './trace.ts';

export interface AgendaOptions {
  readonly faults: readonly FaultKind[];
  readonly pairs: boolean;
  readonly preemptions: number;
  /** Set if two requests race, and only the data that they leave matters. Fewer cases then cover their conflicts. */
  readonly pair?: 'same' | 'different' | undefined;
  /** Adds the tables that a statement uses without naming them. */
  readonly reveal?: (statement: Statement) => Statement;
  /** Whether nothing that is compared depends on a statement. Default: false. */
  readonly isIgnored?: (statement: Statement) => boolean;
}

/** What one or several essential cases cover. */
interface Point {
  readonly kind: keyof Coverage | 'order';
  /** Whether its cases must reach it. That holds for a commit if every run without faults passed it. */
  readonly isRequired?: boolean;
}

interface Essential {
  readonly plan: Case;
  readonly point: Point;
  /** The interruption at a conflict, as its serial order has it. */
  readonly last?: Alternative | undefined;
  /** Whether the plan holds an earlier reply, because `last` has blocked a shared connection. */
  readonly holdsReply?: boolean;
  attemptsLeft: number;
  isReached: boolean;
}

/** What a case sends may depend on timing, such as which of two requests wins. */
const maxAttempts = { required: 5, other: 2 };

export class Agenda {
  /** Those that are not essential. */
  readonly interleavings: Interleavings;
  /** Whether a request has ever sent a statement while another was interrupted. */
  hasOverlap = false;
  readonly #options: AgendaOptions;
  readonly #essentials = new Map<Case, Essential>();
  readonly #footprints: Footprints;
  /** The continuations of the serial orders, until all of those have shown what the requests do. */
  readonly #undecided: Interleaving[] = [];
  /** The runs in which request 1, 2 and so on went first. */
  readonly #orders: CaseRun[] = [];
  #faultCases: Case[] = [];
  #hasPreempted = false;

  constructor(options: AgendaOptions) {
    this.#options = options;
    this.#footprints = new Footprints(options.reveal);
    this.interleavings = new Interleavings(options.preemptions, (each) =>
      this.#footprints.isConflict(each),
    );
  }

  /** Derives the first cases from the two runs without faults. */
  plan(sites: readonly Site[], warmUp: readonly Site[], concurrency: number): void {
    const { faults } = this.#options;
    if (concurrency > 1) this.#add({ faults: [], switches: [] }, { kind: 'order' });
    const points = new Map<Site['step'], Point>();
    for (const { step, statement, name, moment, occurrence } of sites) {
      if (step.isCommitPoint !== true || moment !== 'after') continue;
      const isRegular = occurrence === 1 && warmUp.some((each) => each.name === name);
      const kind = statement.protocol === 'http' ? 'request' : 'commit';
      points.set(step, { kind, isRequired: isRegular && step.isBackground !== true });
    }
    const all = listFaultCases(sites, faults);
    // Before a poll is sent, nothing tells whether it will be the one that finds work.
    const certain = all.filter(({ site }) => !site.isBackground || site.step.isBackground);
    const byStep = Map.groupBy(certain, ({ site }) => site.step);
    for (const group of new Set(faults.map(getFaultGroup))) {
      for (const [step, point] of points) {
        const plan = byStep.get(step)?.find(({ kind }) => getFaultGroup(kind) === group);
        // To the application, a request that is late or never arrives is no fault.
        const isVoid = group !== 'lost reply' && group !== 'duplicate';
        if (plan && !(isVoid && isOwnRequest(plan.site.statement))) this.#add(plan, point);
      }
    }
    this.#faultCases = all.filter((plan) => !this.#essentials.has(plan));
  }

  /** Lists the essential cases that have yet to run. */
  listEssential(): readonly Case[] {
    return this.#listPending().map(({ plan }) => plan);
  }

  listAll(): readonly Case[] {
    const interleavings = [...this.#undecided, ...this.interleavings.list()];
    return [...this.listEssential(), ...this.#faultCases, ...interleavings];
  }

  /** Removes the next case that is not essential, if it has this many faults. */
  takeFaults(count: number): Case | undefined {
    return this.#faultCases[0]?.faults.length === count ? this.#faultCases.shift() : undefined;
  }

  /** Notes what a case has covered, and adds the cases that it has revealed. */
  record(plan: Case, run: CaseRun): void {
    const { faults, pairs } = this.#options;
    const essential = this.#essentials.get(plan);
    this.hasOverlap ||= run.hasOverlap;
    this.#hasPreempted ||= run.switches.some(({ isPreemption }) => isPreemption);
    if (essential !== undefined) this.#noteAttempt(essential, run);
    const alternatives = run.problem === undefined ? run.alternatives : [];
    if (essential?.point.kind === 'order') this.#continueOrder(run, alternatives);
    else for (const each of alternatives) this.interleavings.add([...run.switches, each]);
    const isAsPlanned = run.isReached && !run.isBlocked && essential?.holdsReply !== true;
    if (essential?.last?.isCommit === false && isAsPlanned && run.problem === undefined) {
      const { from, statement } = essential.last;
      this.#coverEquivalent(
        from.number,
        listAnswers(run, from.number, run.switches.at(-1)?.statement),
        statement,
      );
    }
    if (pairs && plan.faults.length === 1 && run.problem === undefined) {
      this.#faultCases = this.#faultCases.concat(listFaultCases(run.sites, faults, plan.faults));
    }
  }

  /** Whether requests were interrupted at their conflicts, but no other ever ran meanwhile. */
  get isSerialized(): boolean {
    return this.#hasPreempted && !this.hasOverlap && this.measureCoverage().conflict.covered > 0;
  }

  /** Lists the essential cases whose statement was not sent in any attempt. */
  listUnreached(): readonly Essential[] {
    return [...this.#essentials.values()].filter(
      (each) => each.attemptsLeft === 0 && !each.isReached,
    );
  }

  measureCoverage(): Coverage {
    const points = [...Map.groupBy(this.#essentials.values(), ({ point }) => point)];
    const count = (wanted: Point['kind']) => {
      const all = points.filter(([{ kind }]) => kind === wanted);
      const covered = all.filter(([, cases]) => cases.every(({ isReached }) => isReached));
      return { covered: covered.length, total: all.length };
    };
    return { commit: count('commit'), request: count('request'), conflict: count('conflict') };
  }

  #noteAttempt(essential: Essential, run: CaseRun): void {
    const { last, holdsReply = false } = essential;
    essential.isReached = run.isReached;
    essential.attemptsLeft = run.isReached || run.problem ? 0 : essential.attemptsLeft - 1;
    if (run.problem !== undefined) return;
    if (last !== undefined && run.isReached) {
      if (holdsReply) essential.isReached = wasOvertaken(run, last);
      else if (run.isBlocked) this.#holdReplyInstead(essential, last);
    }
    if (!essential.isReached) this.#noteMiss(essential);
  }

  #holdReplyInstead(blocked: Essential, last: Alternative): void {
    const reply = this.#footprints.findReplyToHold(last);
    if (reply === undefined) return;
    const { switches = [] } = blocked.plan;
    const before = `${last.from.number} ${reply.position}`;
    const plan = { faults: [], switches: switches.with(-1, { request: last.request, before }) };
    this.#essentials.delete(blocked.plan);
    this.#essentials.set(plan, {
      ...blocked,
      plan,
      holdsReply: true,
      attemptsLeft: maxAttempts.required,
      isReached: false,
    });
  }

  /** A statement on which nothing compared depends need not be reached. */
  #noteMiss({ plan, last, attemptsLeft }: Essential): void {
    if (attemptsLeft > 0 || last?.statement === undefined) return;
    if (this.#options.isIgnored?.(last.statement) === true) this.#essentials.delete(plan);
  }

  #continueOrder(run: CaseRun, alternatives: readonly Alternative[]): void {
    const { pair } = this.#options;
    this.#orders.push(run);
    this.#footprints.learn(run, pair === 'same');
    for (const each of alternatives) {
      const plan = { faults: [], switches: [...run.switches, each] };
      const goesFirst = !each.isPreemption && each.from.number === each.from.group;
      if (goesFirst && run.switches.length === 0 && pair === 'same') continue;
      if (goesFirst && run.switches.length === 0) this.#add(plan, { kind: 'order' });
      else if (!each.isPreemption || this.#options.preemptions > 0) this.#undecided.push(plan);
    }
    if (this.#listPending().some(({ point }) => point.kind === 'order')) return;
    // Most races are a write that relies on an outdated read. In a pair, a case may cover later ones.
    const rank = ({ switches }: Interleaving): number =>
      pair === undefined && switches.at(-1)?.statement?.access.writes.length === 0 ? 1 : 0;
    const keys = new Set<string>();
    for (const plan of this.#undecided.splice(0).sort((one, other) => rank(one) - rank(other))) {
      const last = plan.switches.at(-1);
      const key =
        last && this.#footprints.isConflict(last) ? this.#footprints.identify(last) : null;
      if (key === null || keys.has(key)) {
        this.interleavings.add(plan.switches);
      } else {
        keys.add(key);
        this.#add(plan, { kind: 'conflict', isRequired: true }, last);
      }
    }
    // To go second is to be interrupted before the first statement.
    this.#coverEquivalent(1, listAnswers(run, pair === 'same' ? 2 : 1));
    this.#coverEquivalent(2, listAnswers(this.#orders[0] ?? run, 2));
  }

  /** The covered cases are kept, as cases that are not essential. */
  #coverEquivalent(number: number, resumed: readonly Answer[], first?: Statement): void {
    const order = this.#orders[number - 1];
    if (this.#options.pair === undefined || order === undefined) return;
    const alone = listAnswers(order, number, first);
    const equivalent = this.#footprints.listEquivalent(alone, resumed, number === 1 ? 2 : 1);
    for (const each of this.#listPending()) {
      if (each.last?.statement === undefined || !equivalent.includes(each.last.statement)) continue;
      if (each.last.isCommit) continue;
      each.isReached = true;
      each.attemptsLeft = 0;
      this.interleavings.add([...order.switches, each.last]);
    }
  }

  #listPending(): readonly Essential[] {
    return [...this.#essentials.values()].filter(({ attemptsLeft }) => attemptsLeft > 0);
  }

  #add(plan: Case, point: Point, last?: Alternative): void {
    const attemptsLeft = point.isRequired === true ? maxAttempts.required : maxAttempts.other;
    this.#essentials.set(plan, {
      plan,
      point,
      last,
      attemptsLeft,
      isReached: false,
    });
  }
}
