import { parseArguments } from '../../../plan/options/arguments.ts';
import { getBundledParts } from '../../../plan/registry/parts.ts';
import { runOptions } from '../../../plan/options.ts';
import { createPlan } from '../../../plan/plan.ts';
import { type SimulationResult, simulate } from '../../../commands/shared/evaluate/simulate.ts';
import type { AnyProtocol } from '../../../bundled/protocols/store.ts';
import { splitArguments } from '../../../core/protocol/bug.ts';
import type { Counters } from '../../../core/protocol/protocol.ts';
import type { Plan } from '../../../core/run/run.ts';

export interface Simulation {
  readonly system: string;
  /** The arguments of `dtest run`, starting with the workload. */
  readonly args: string;
  /** Creates a variant of the system's protocol for one run. Default: the protocol itself. */
  readonly createProtocol?: (seed: number) => AnyProtocol;
}

export interface SeedResult extends SimulationResult {
  readonly plan: Plan;
  /** The final counters of every incarnation of every node. */
  readonly counters: readonly Counters[];
}

/** Simulates one seed of a bundled system, and also checks the contract of `Protocol`. */
export async function simulateSeed(
  { system: name, args, createProtocol }: Simulation,
  seed: number,
): Promise<SeedResult> {
  const [workloadName = '', ...flags] = splitArguments(args);
  const { workload, system } = getBundledParts(workloadName, name);
  const options = parseArguments(runOptions, [...flags, '--system', name, '--world', 'sim']);
  const plan = createPlan({ workload, system }, 'sim', { ...options, seed });
  const protocol = createProtocol?.(seed) ?? system.simulation?.createProtocol?.(plan.settings);
  if (protocol === undefined) throw new Error(`expected a system with a protocol, got ${name}`);
  const states: unknown[] = [];
  const simulation = { ...system.simulation, createProtocol: () => observe(protocol, states) };
  const result = await simulate(plan, { parts: { workload, system: { ...system, simulation } } });
  return { ...result, plan, counters: states.map((state) => protocol.counters(state)) };
}

/**
 * Adds the state of each incarnation to `states`, and throws at the mistakes that a server
 * tolerates: a malformed message, a second reply, and a timer that a tick does not clear.
 */
function observe(protocol: AnyProtocol, states: unknown[]): AnyProtocol {
  const unanswered = new Map<unknown, Set<number>>();
  return {
    ...protocol,
    init(options) {
      const state = protocol.init(options);
      states.push(state);
      unanswered.set(state, new Set());
      return state;
    },
    step(state, input, nowMs) {
      const requests = unanswered.get(state)!;
      if (input.kind === 'request') requests.add(input.id);
      const isTimer = input.kind === 'tick' && isTimerDue(protocol.wakeAt(state), nowMs);
      const effects = protocol.step(state, input, nowMs);
      if (isTimer && isTimerDue(protocol.wakeAt(state), nowMs)) {
        throw new Error(`expected the tick at ${nowMs} ms to clear the timer, but it is still due`);
      }
      for (const effect of effects) {
        if (effect.kind === 'send' && !protocol.isMessage(effect.message)) {
          throw new Error(`expected a valid message, got ${JSON.stringify(effect.message)}`);
        }
        if (effect.kind === 'reply' && !requests.delete(effect.id)) {
          throw new Error(`expected one reply to each request, got ${JSON.stringify(effect)}`);
        }
      }
      return effects;
    },
  };
}

/** -Infinity stands for deferred work, which is not a timer. */
function isTimerDue(wakeAtMs: number, nowMs: number): boolean {
  return wakeAtMs !== -Infinity && wakeAtMs <= nowMs;
}
