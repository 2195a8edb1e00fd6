// Injects power losses and errors at the storage calls that call-kinds.ts selects.
//
// Replication hides what one node loses, because a healthy replica soon repairs it. So a minority is cut
// off beforehand, and falls behind. At the fault, those nodes change places with healthy ones. The only
// majority then consists of the damaged node and those that are behind, and depends on what it has kept.
import type { AmbushMove, AmbushStep } from '../../../../core/faults/ambush.ts';
import type { NodeId } from '../../../../core/cluster/node-id.ts';
import type { DataCall } from '../disk/data-files.ts';
import type { NodeEvent } from '../node-event.ts';
import type { AmbushActions, AmbushOptions, Target } from './actions.ts';
import { type CallKind, CallKinds } from './call-kinds.ts';

export interface CallAmbushOptions extends AmbushOptions {
  readonly actions: AmbushActions;
  /** Returns how many of the latest messages a node has received. A leader gets the most. */
  readonly countReceived: (node: NodeId) => number;
  readonly onStep: (step: Omit<AmbushStep, 'afterMs'>) => void;
}

/** The time that the new majority gets to elect a leader and serve clients. */
const electionsToSettle = 3;
/** A program has many kinds of calls in its start, and would otherwise be down for most of the run. */
const maxInterruptedStarts = 2;

export class CallAmbushes {
  readonly kinds: CallKinds;
  readonly #options: CallAmbushOptions;
  #move: AmbushMove | undefined;
  #machines: readonly Target[] = [];
  #cutOff: readonly Target[] = [];
  /** The node of the last error, until healthy nodes have been cut off for it. */
  #damaged: Target | undefined;
  /** The latest failed call of each machine that has not started again since. */
  readonly #failedCalls = new Map<Target, DataCall>();
  #settledMs = 0;
  #interruptedStarts = 0;

  constructor(options: CallAmbushOptions) {
    this.#options = options;
    this.kinds = new CallKinds(options);
  }

  begin(move: AmbushMove, machines: readonly Target[]): void {
    this.#move = move;
    this.#machines = machines;
    this.#settledMs = this.#nowMs();
    this.#interruptedStarts = 0;
    if (this.#damaged !== undefined && this.#mayHit(this.#damaged))
      this.#cutOffHealthy(this.#damaged);
    else if (move.cutsMinority === true)
      this.#cutOffMinority(this.#sortByActivity(machines).reverse(), 'so that it falls behind');
    for (const [machine, call] of this.#failedCalls) this.#cutPowerAfterError(machine, call);
  }

  end(): void {
    this.#move = undefined;
    this.#cutOff = [];
  }

  observeEvent(machine: Target, event: NodeEvent): void {
    this.kinds.observe(machine.id, event);
    if (event.kind === 'start') this.#failedCalls.delete(machine);
  }

  /** Returns whether the call must fail. Errors are part of a disk fault, and need no ambush to be active. */
  observe(machine: Target, call: DataCall): boolean {
    const kind = this.kinds.record(machine.id, call);
    if (kind === undefined) return false;
    if (call.isArmed && this.kinds.isErrorDue(kind, call) && this.#admitError(machine, call)) {
      this.kinds.recordHit(kind, 'error');
      machine.record({ kind: 'machine', ambushedCall: kind.name });
      this.#damaged = machine;
      if (this.#mayHit(machine) && this.#nowMs() >= this.#settledMs) this.#cutOffHealthy(machine);
      this.#failedCalls.set(machine, call);
      this.#cutPowerAfterError(machine, call);
      return true;
    }
    if (this.#mayHit(machine) && this.#isPowerLossDue(call, kind))
      this.#cutPower(machine, call, kind);
    return false;
  }

  #admitError({ id }: Target, { verb, path, error }: DataCall): boolean {
    const text = `on ${id}, the ${verb} ${path} met ${error === 'EIO' ? 'an I/O error' : 'a full disk'}`;
    return this.#options.time.admitAct({ kind: 'disk', nodes: [id], text, failedCall: 'next' });
  }

  #admitPowerLoss(machines: readonly Target[], why: string, failedCall?: 'previous'): boolean {
    const nodes = machines.map(({ id }) => id);
    const text = `${nodes.join(', ')} lost power (${why})`;
    return this.#options.time.admitAct({ kind: 'ambush', nodes, text, failedCall });
  }

  #mayHit(machine: Target): boolean {
    return this.#move !== undefined && this.#machines.includes(machine);
  }

  #isPowerLossDue({ isBeginning }: DataCall, kind: CallKind): boolean {
    if (kind.isDuringStart && this.#interruptedStarts >= maxInterruptedStarts) return false;
    // The power can fail on either side of a sync.
    if (isBeginning === true && this.#options.rng.float() < 0.5) return false;
    return this.kinds.isPowerLossDue(kind, this.#nowMs() - this.#settledMs);
  }

  #cutPower(source: Target, call: DataCall, kind: CallKind): void {
    const { actions, onStep } = this.#options;
    const move = this.#move as AmbushMove;
    const hasSettled = this.#nowMs() >= this.#settledMs;
    const moment = `${call.isBeginning === true ? 'during' : 'after'} the ${call.verb} ${call.path}`;
    const machines = move.hitsAll === true ? this.#machines : [source];
    if (!this.#admitPowerLoss(machines, moment)) return;
    this.kinds.recordHit(kind, 'power');
    this.#interruptedStarts = kind.isDuringStart ? this.#interruptedStarts + 1 : 0;
    let downMs = 0;
    for (const machine of machines) {
      const why = machine === source ? moment : `${moment} on ${source.id}`;
      machine.record({ kind: 'machine', ambushedCall: kind.name });
      downMs = Math.max(downMs, actions.inject(move, machine, why));
      onStep({ step: `${machine.id} lost power`, node: machine.id, action: 'power' });
    }
    if (hasSettled && move.hitsAll !== true) this.#cutOffHealthy(source);
    this.#settledMs = this.#nowMs() + downMs + this.#getSettlingMs();
  }

  /**
   * A process that outlives an error often refuses all further writes, and then makes no call at which the
   * power could fail. If it has ignored the error instead, a later snapshot would replace the damaged one.
   */
  #cutPowerAfterError(machine: Target, call: DataCall): void {
    const { actions, onStep } = this.#options;
    if (!this.#mayHit(machine)) return;
    actions.schedule(actions.drawMs('afterError'), () => {
      if (this.#failedCalls.get(machine) !== call || machine.getExit() !== undefined) return;
      const why = `some time after the failed ${call.verb} ${call.path}`;
      if (!this.#admitPowerLoss([machine], why, 'previous')) return;
      actions.inject(this.#move as AmbushMove, machine, why);
      onStep({ step: `${machine.id} lost power`, node: machine.id, action: 'power' });
    });
  }

  #cutOffHealthy(damaged: Target): void {
    const others = this.#sortByActivity(this.#machines.filter((machine) => machine !== damaged));
    const isBehind = (machine: Target): number => Number(this.#cutOff.includes(machine));
    this.#cutOffMinority(
      others.sort((one, other) => isBehind(one) - isBehind(other)),
      `so that a majority needs ${damaged.id}`,
    );
    this.#damaged = undefined;
    this.#settledMs = this.#nowMs() + this.#getSettlingMs();
  }

  /** Cuts off the first candidates, in place of the nodes that are cut off now. */
  #cutOffMinority(candidates: readonly Target[], why: string): void {
    const { backlog, onStep } = this.#options;
    const minority = candidates.slice(0, this.#countMinority());
    if (minority.length === 0) return;
    for (const machine of this.#cutOff)
      if (!minority.includes(machine)) machine.note('reconnected');
    for (const machine of minority.filter((each) => !this.#cutOff.includes(each))) {
      machine.note(`cut off (${why})`);
      onStep({ step: `${machine.id} cut off`, node: machine.id, action: 'isolate' });
    }
    this.#cutOff = minority;
    backlog.holdInstead(
      ({ from, to }) =>
        from.hasLinkTo(to) && minority.some(({ id }) => id === from.node || id === to.node),
    );
  }

  /** Puts the busiest node first. */
  #sortByActivity(machines: readonly Target[]): Target[] {
    const { rng, countReceived } = this.#options;
    return rng
      .shuffle(machines)
      .sort((one, other) => countReceived(other.id) - countReceived(one.id));
  }

  #countMinority(): number {
    return Math.floor((this.#machines.length - 1) / 2);
  }

  #getSettlingMs(): number {
    return this.#machines.length === 1 ? 0 : electionsToSettle * this.#options.electionMs;
  }

  #nowMs(): number {
    return this.#options.time.nowNs() / 1e6;
  }
}
