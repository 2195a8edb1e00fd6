import type {
  BehaviorInvariant,
  DiskWrite,
  NodeMonitor,
} from '../../core/protocol/behavior-invariant.ts';
import type { ReportedViolation } from '../../core/protocol/invariant.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Effect, Input, Protocol } from '../../core/protocol/protocol.ts';

type AnyProtocol = Protocol<unknown, unknown>;

/** Checks the behavior invariants of a system on one cluster. */
export interface BehaviorWatch {
  /** Returns the protocol for one machine, with its inputs and effects observed. */
  observe(protocol: AnyProtocol): AnyProtocol;
  /** Returns the first violation once, and otherwise undefined. */
  takeViolation(): ReportedViolation | undefined;
}

/** Starts checking. Only the first violation is kept, because later ones usually follow from it. */
export function watchBehavior(invariants: readonly BehaviorInvariant[]): BehaviorWatch {
  const watches = invariants.map((each) => ({ name: each.name, start: each.watch() }));
  let first: ReportedViolation | undefined;
  let isTaken = false;
  const report = (violation: ReportedViolation): void => void (first ??= violation);
  return {
    observe(protocol) {
      if (watches.length === 0) return protocol;
      let process: ObservedProcess | undefined;
      return {
        ...protocol,
        init(options) {
          const state = protocol.init(options);
          const monitors = watches.map(({ name, start }) => ({ name, monitor: start(options) }));
          process = new ObservedProcess(options.self, monitors, report);
          process.store({ ...options.durable, replacesAll: true });
          return state;
        },
        step(state, input, nowMs) {
          process?.receive(input);
          const effects = protocol.step(state, input, nowMs);
          for (const effect of effects) process?.emit(effect);
          return effects;
        },
      };
    },
    takeViolation() {
      if (first === undefined || isTaken) return undefined;
      isTaken = true;
      return first;
    },
  };
}

interface NamedMonitor {
  readonly name: string;
  readonly monitor: NodeMonitor<unknown>;
}

/** Reports the effects of one process in the order in which they take effect; see `Effect`. */
class ObservedProcess {
  readonly #node: NodeId;
  readonly #monitors: readonly NamedMonitor[];
  readonly #report: (violation: ReportedViolation) => void;
  /** The writes that are not durable yet, and the effects that wait for them. */
  readonly #waiting: Effect<unknown>[] = [];
  #durable = 0;

  constructor(
    node: NodeId,
    monitors: readonly NamedMonitor[],
    report: (violation: ReportedViolation) => void,
  ) {
    this.#node = node;
    this.#monitors = monitors;
    this.#report = report;
  }

  receive(input: Input<unknown>): void {
    if (input.kind === 'message') {
      for (const { name, monitor } of this.#monitors) {
        this.#check(name, monitor.received?.(input.from, input.message));
      }
    } else if (input.kind === 'request') {
      for (const { monitor } of this.#monitors) monitor.requested?.(input.id, input.request);
    } else if (input.kind === 'persisted') this.#release(input.number);
  }

  emit(effect: Effect<unknown>): void {
    const mustWait = isWrite(effect) || (effect.early !== true && this.#waiting.length > 0);
    if (mustWait) this.#waiting.push(effect);
    else this.#execute(effect);
  }

  store(write: DiskWrite): void {
    for (const { name, monitor } of this.#monitors) this.#check(name, monitor.stored?.(write));
  }

  #release(durable: number): void {
    for (let next = this.#waiting[0]; next !== undefined; next = this.#waiting[0]) {
      if (isWrite(next)) {
        if (this.#durable >= durable) return;
        this.#durable++;
      }
      this.#waiting.shift();
      this.#execute(next);
    }
  }

  #execute(effect: Effect<unknown>): void {
    switch (effect.kind) {
      case 'persist':
        this.store({ records: effect.records, replacesAll: false });
        return;
      case 'compact':
        this.store({ snapshot: effect.snapshot, records: effect.records, replacesAll: true });
        return;
      case 'send':
        for (const { name, monitor } of this.#monitors) {
          this.#check(name, monitor.sent?.(effect.to, effect.message));
        }
        return;
      case 'reply':
        for (const { name, monitor } of this.#monitors) {
          this.#check(name, monitor.replied?.(effect.id, effect.reply));
        }
    }
  }

  #check(invariant: string, summary: string | null = null): void {
    if (summary !== null) this.#report({ invariant, node: this.#node, summary });
  }
}

function isWrite(
  effect: Effect<unknown>,
): effect is Extract<Effect<unknown>, { kind: 'persist' | 'compact' }> {
  return effect.kind === 'persist' || effect.kind === 'compact';
}
