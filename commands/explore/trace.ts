import { setTimeout as sleep } from 'node:timers/promises';
import { isPausable } from '../../core/cluster/cluster.ts';
import {
  type Statement,
  type StatementDecision,
  type StatementInterceptor,
  type StatementMoment,
  type StatementReply,
} from '../../core/system/statement.ts';
import { findStatementAction } from '../../nemesis/statement-actions.ts';
import type { Step } from '../../core/run/exploration.ts';
import type { PlacedFault } from './cases.ts';
import { type FaultKind, faultKinds } from './faults.ts';
import type { Position, Positions } from './positions.ts';
import { type RequestIdentity, isOwnRequest } from './scheduled-request.ts';
import type { Scheduler } from './scheduler.ts';
import type { Testbed } from './testbed.ts';

/** A position that a run has passed, and the faults that are possible there. */
export interface Site extends Position {
  readonly statement: Statement;
  readonly moment: StatementMoment;
  readonly step: Draft;
  readonly request: RequestIdentity | undefined;
  readonly kinds: readonly FaultKind[];
  readonly reply?: StatementReply | undefined;
  isBackground: boolean;
}

export interface TraceOptions {
  readonly testbed: Testbed;
  readonly positions: Positions;
  readonly scheduler: Scheduler;
  readonly faults: readonly PlacedFault[];
  /** The labels of the statements that have been seen while no scenario ran. */
  readonly background: ReadonlySet<string>;
  readonly delayMs: number;
  /** Receives the part of a fault that takes time. The case lasts until it has ended. */
  readonly onFaultWork: (work: Promise<unknown>) => void;
  /** Called at each statement that is not background work. In a phase, it has no position. */
  readonly onStatement: (position?: Position) => void;
}

type Draft = { -readonly [Field in keyof Step]: Step[Field] };

/** A scenario that loops would otherwise fill the memory. */
export const maxSteps = 10_000;
/** A large fixture must leave room for the statements that are explored. */
const maxPhaseSteps = 1000;

/** Records the statements of one case, and injects its faults. */
export class Trace implements StatementInterceptor {
  /** The sites after the last fault of the case, in order. */
  readonly sites: Site[] = [];
  /** When the last statement or reply passed that is not background work. */
  lastActivityMs = performance.now();
  longestSilenceMs = 0;
  isTruncated = false;
  /** Whether the application has ended the connection of a request without a response. */
  hasDroppedRequest = false;
  /** The connections whose open transaction has changed data. */
  readonly uncommitted = new Set<number>();
  readonly #options: TraceOptions;
  readonly #faults: PlacedFault[];
  readonly #steps = new Map<Statement, Draft>();
  readonly #requests = new Map<Statement, RequestIdentity | undefined>();
  /** By connection, when it last left a transaction or had none. */
  readonly #idleAtMs = new Map<number, number>();
  #isArmed = true;

  constructor(options: TraceOptions) {
    this.#options = options;
    this.#faults = [...options.faults];
  }

  get hasInjectedAll(): boolean {
    return this.#faults.length === 0;
  }

  /** Returns the statements in the order in which they were sent. */
  listSteps(): readonly Step[] {
    return [...this.#steps].map(([statement, step]) => {
      const request = this.#requests.get(statement);
      return { ...step, ...(request?.isConcurrent === true && { request: request.number }) };
    });
  }

  annotate(statement: Statement, note: string): void {
    const step = this.#steps.get(statement);
    if (step !== undefined) step.note = note;
  }

  /** Returns the last statement of a connection. */
  findLast(connection: number): Statement | undefined {
    return [...this.#steps.keys()].findLast((statement) => statement.connection === connection);
  }

  /** Whether a connection has been outside a transaction since then. */
  wasIdleSince(connection: number, sinceMs: number): boolean {
    return (this.#idleAtMs.get(connection) ?? -Infinity) >= sinceMs;
  }

  /** Injects no more faults. */
  disarm(): void {
    this.#isArmed = false;
  }

  async before(statement: Statement): Promise<StatementDecision> {
    const { positions, scheduler, background, onStatement } = this.#options;
    if (!this.#isArmed) return undefined;
    const { phase } = scheduler;
    if (phase !== undefined) {
      if (background.has(positions.getLabel(statement))) return undefined;
      onStatement();
      this.lastActivityMs = performance.now();
      if (this.#steps.size < maxPhaseSteps) this.#record(statement, { phase });
      return undefined;
    }
    this.isTruncated ||= this.#steps.size >= maxSteps;
    if (this.isTruncated) return undefined;
    const position = positions.countBefore(statement);
    const isBackground = background.has(position.label);
    if (!isBackground) onStatement(position);
    this.#requests.set(statement, await scheduler.admit(statement, position.label, isBackground));
    this.#record(statement, isBackground ? { isBackground } : {});
    return this.#pass(statement, 'before', position);
  }

  async after(statement: Statement, reply: StatementReply): Promise<StatementDecision> {
    if (reply.hasChanged) this.uncommitted.add(statement.connection);
    if (reply.transaction === 'idle') {
      this.#idleAtMs.set(statement.connection, performance.now());
      this.uncommitted.delete(statement.connection);
    }
    // A blocking pop takes the job of this case, even if it was sent before.
    const isExplored = this.#isArmed && !this.isTruncated && !this.#options.scheduler.phase;
    const isEarlier = !this.#requests.has(statement) && statement.protocol === 'redis';
    if (isExplored && isEarlier && reply.isCommitPoint) this.#record(statement, {});
    const step = this.#steps.get(statement);
    if (step === undefined) return undefined;
    step.reply = reply.summary;
    if (reply.hasChanged) step.hasChanged = true;
    if (reply.isCommitPoint) step.isCommitPoint = true;
    if (step.phase !== undefined) return undefined;
    const position = this.#options.positions.countAfter(statement, reply);
    // A poll that found something is part of the scenario.
    if (!this.#options.background.has(position.label)) delete step.isBackground;
    await this.#options.scheduler.complete(statement);
    return this.#pass(statement, 'after', position, reply);
  }

  onLost(statement: Statement): void {
    this.hasDroppedRequest ||= isOwnRequest(statement) && !this.#steps.get(statement)?.fault;
    void this.#options.scheduler.complete(statement);
  }

  #record(statement: Statement, marks: Partial<Step>): void {
    const { text, parameters, access } = statement;
    const caller = this.#options.testbed.getName(statement.caller);
    const callee = this.#options.testbed.getName(statement.callee);
    this.#steps.set(statement, { caller, callee, text, parameters, access, ...marks });
  }

  #pass(statement: Statement, moment: StatementMoment, position: Position, reply?: StatementReply) {
    const step = this.#steps.get(statement);
    if (!this.#isArmed || step === undefined) return undefined;
    const isBackground = this.#options.background.has(position.label);
    if (!isBackground) {
      const nowMs = performance.now();
      this.longestSilenceMs = Math.max(this.longestSilenceMs, nowMs - this.lastActivityMs);
      this.lastActivityMs = nowMs;
    }
    const kinds = faultKinds.filter(
      (kind) => kind.moment === moment && this.#isPossible(kind, statement),
    );
    const request = this.#requests.get(statement);
    const site = { ...position, statement, moment, step, request, kinds, reply, isBackground };
    if (this.hasInjectedAll) this.sites.push(site);
    const due = this.#faults.find(
      (fault) => fault.position === position.name && kinds.includes(fault.kind),
    );
    if (due === undefined) return undefined;
    this.#faults.splice(this.#faults.indexOf(due), 1);
    step.fault = step.fault === undefined ? due.kind.effect : `${step.fault}; ${due.kind.effect}`;
    return this.#inject(due.kind, statement);
  }

  #isPossible({ name, moment }: FaultKind, statement: Statement): boolean {
    if (name === 'idle-close') return statement.protocol !== 'http';
    if (name === 'delay') return true;
    if (name !== 'kill' && name !== 'pause')
      return findStatementAction(name, statement, moment) !== undefined;
    const node = this.#options.testbed.findFaultableNode(statement.caller);
    return node !== undefined && (name === 'kill' || isPausable(node));
  }

  async #inject({ name, moment }: FaultKind, statement: Statement): Promise<StatementDecision> {
    const action = findStatementAction(name, statement, moment);
    if (action !== undefined) return action;
    const { testbed, delayMs, onFaultWork } = this.#options;
    const node = testbed.findFaultableNode(statement.caller);
    const perform = async (work: Promise<unknown>): Promise<void> => {
      onFaultWork(work);
      await Promise.allSettled([work]);
    };
    if (name === 'idle-close') {
      // By then the reply has been written, and no further statement has been read.
      setImmediate(() => testbed.proxies.closeConnection(statement.connection));
    } else if (name === 'delay') {
      await perform(sleep(delayMs));
    } else if (name === 'kill' && node !== undefined) {
      const killed = node.kill();
      onFaultWork(testbed.restart(node, killed));
      await perform(killed);
      return { kind: 'reset' };
    } else if (node !== undefined && isPausable(node)) {
      const paused = node.pause();
      onFaultWork(paused.then(() => sleep(delayMs)).then(() => node.resume()));
      await perform(paused);
    }
    return undefined;
  }
}
