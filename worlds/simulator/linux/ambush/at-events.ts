// An ambush on a simulated program is a short chain of moves, which it repeats. Each move waits for an
// event (triggers.ts), and then injects a fault (actions.ts), which arms the next move. Nothing here
// needs a `leader` report, or depends on the program's language. A move that waits for a storage
// call is the only one of its ambush, and at-calls.ts makes it.
import {
  type Ambush,
  type AmbushMove,
  type AmbushStep,
  type EventAmbush,
  type NodeActivity,
  type SlowPart,
  slowParts,
} from '../../../../core/faults/ambush.ts';
import type { NodeId } from '../../../../core/cluster/node-id.ts';
import { type NodeEvent, describeEvent } from '../node-event.ts';
import { AmbushActions, type AmbushOptions, type Target } from './actions.ts';
import { CallAmbushes } from './at-calls.ts';
import { EventTriggers } from './triggers.ts';

const outcomes = {
  kill: 'killed',
  power: 'lost power',
  pause: 'paused',
  isolate: 'cut off',
  stall: 'stalled in part',
} as const;

export class EventAmbushes {
  /** The faults of the latest ambush. */
  steps: AmbushStep[] = [];
  readonly calls: CallAmbushes;
  readonly #options: AmbushOptions;
  readonly #triggers: EventTriggers;
  readonly #actions: AmbushActions;
  /** The machines that the latest ambush may hit. */
  #machines: readonly Target[] = [];
  #moves: readonly AmbushMove[] = [];
  #nextMove = 0;
  #beginNs = 0;
  /** The node of the last move, while its chain lasts. */
  #victim: NodeId | undefined;
  #healedNs = 0;
  /** When the chain begins again, whether or not all of its moves were triggered. */
  #repeatNs = 0;
  /** The threads that these machines had held before the latest ambush. */
  #earlierHeldThreads = 0;
  /** Whether the ambushes that have ended did nothing that a program can notice. Undefined before the first. */
  #wereIdle: boolean | undefined;

  constructor(options: AmbushOptions) {
    this.#options = options;
    this.#triggers = new EventTriggers(options.rng);
    this.#actions = new AmbushActions(options);
    this.calls = new CallAmbushes({
      ...options,
      actions: this.#actions,
      countReceived: (node) => this.#triggers.countReceived(node),
      onStep: (step) => this.#addStep(step),
    });
  }

  begin(ambush: Ambush | EventAmbush, machines: readonly Target[]): void {
    if (!('moves' in ambush))
      throw new Error(`expected a simulated protocol for ambush:${ambush.shape}, got a program`);
    this.#moves = ambush.moves;
    this.#machines = machines.filter(({ id }) => ambush.nodes?.includes(id) ?? true);
    this.#beginNs = this.#options.time.nowNs();
    this.#earlierHeldThreads = sumHeldThreads(this.#machines);
    this.steps = [];
    if (ambush.moves[0]?.event === 'call') this.calls.begin(ambush.moves[0], this.#machines);
  }

  /** Heals its faults, and returns their number. */
  end(): number {
    this.calls.end();
    this.#actions.healAll();
    this.#moves = [];
    this.#healedNs = 0;
    this.#repeatNs = 0;
    this.#wereIdle = this.#wereIdle !== false && this.#isIdle();
    return this.steps.length;
  }

  /** Counts the threads that the latest ambush has held. */
  countHeldThreads(): number {
    return sumHeldThreads(this.#machines) - this.#earlierHeldThreads;
  }

  describeActivity(machines: readonly Target[]): NodeActivity {
    const nodes = machines.map(({ id }) => id);
    const events = this.#triggers.listOccurred(nodes);
    if (nodes.some((node) => this.calls.kinds.hasDataFiles(node))) events.push('call');
    const mayBeSlow = (part: SlowPart): boolean =>
      part === 'connection'
        ? events.includes('send') || events.includes('receive')
        : machines.some((machine) => machine.slowParts.mayReach(part));
    return {
      events,
      slowParts: (Object.keys(slowParts) as SlowPart[]).filter(mayBeSlow),
      ...(this.#options.sweep && { isSweep: true }),
    };
  }

  observe(machine: Target, event: NodeEvent): void {
    if (this.#options.time.nowNs() > this.#repeatNs) {
      this.#nextMove = 0;
      this.#victim = undefined;
    }
    this.calls.observeEvent(machine, event);
    const seen = this.#triggers.record(machine.id, event, machine.id === this.#victim);
    const move = this.#moves[this.#nextMove];
    if (move === undefined || !this.#machines.includes(machine)) return;
    const scope = {
      victim: this.#victim,
      candidates: this.#machines,
      isOverdue: this.#isOverdue(),
    };
    if (this.#triggers.fires(move, seen, scope)) this.#makeMove(move, machine, event);
  }

  /**
   * A simple program has no rare events, and a light load has few of any kind. If the earlier ambushes
   * have waited in vain, this one therefore takes any event of its kind after the time of an election.
   */
  #isOverdue(): boolean {
    const { time, electionMs } = this.#options;
    const waitedMs = (time.nowNs() - this.#beginNs) / 1e6;
    return this.#wereIdle === true && waitedMs > electionMs && this.#isIdle();
  }

  #isIdle(): boolean {
    return this.countHeldThreads() === 0 && this.steps.every(({ action }) => action === 'stall');
  }

  #makeMove(move: AmbushMove, source: Target, event: NodeEvent): void {
    const { time, electionMs } = this.#options;
    const nodes = move.hitsAll === true ? this.#machines.map(({ id }) => id) : [source.id];
    const text = `${nodes.join(', ')} ${outcomes[move.shape]} (${describeEvent(event, `after ${source.id}`)})`;
    if (!time.admitAct({ kind: 'ambush', nodes, text })) return;
    const nowNs = time.nowNs();
    const isLast = ++this.#nextMove === this.#moves.length;
    this.#victim = source.id;
    for (const machine of move.hitsAll === true ? this.#machines : [source]) {
      const { id: node } = machine;
      const why = describeEvent(event, machine === source ? 'it' : source.id);
      const durationMs = this.#actions.inject(move, machine, why);
      this.#addStep({ step: `${node} ${outcomes[move.shape]}`, node, action: move.shape });
      this.#healedNs = Math.max(this.#healedNs, nowNs + 1e6 * durationMs);
    }
    this.#repeatNs = this.#healedNs + 1e6 * (isLast ? this.#actions.drawMs('rest') : electionMs);
  }

  #addStep(step: Omit<AmbushStep, 'afterMs'>): void {
    const afterMs = Math.round((this.#options.time.nowNs() - this.#beginNs) / 1e6);
    this.steps.push({ afterMs, ...step });
  }
}

function sumHeldThreads(machines: readonly Target[]): number {
  return machines.reduce((sum, machine) => sum + machine.slowParts.heldThreads, 0);
}
