import type { HistoryEvent } from '../../../core/history/event.ts';
import type { Plan, Run } from '../../../core/run/run.ts';
import {
  type DeterminismResult,
  formatDifference,
  runTwice,
} from '../../../worlds/simulator/run-twice.ts';
import { processor } from '../../../worlds/simulator/native/processors.ts';
import { UsageError, messageOf } from '../../../core/failure.ts';
import { getNodeKind, isWorldName, worldTraits } from '../../../core/cluster/world-traits.ts';
import { simulate } from '../evaluate/simulate.ts';

/**
 * Checks determinism: simulates a plan twice and compares every step. A run that aborts must do so
 * both times.
 */
export function verifyPlan(plan: Plan): Promise<DeterminismResult> {
  return runTwice(async (trace) => {
    try {
      await simulate(plan, { trace });
    } catch (error) {
      trace.note('the run', 'aborts', messageOf(error));
    }
  });
}

/** Adds what the simulator cannot control on this machine to the description of a run that did not repeat. */
export function addUncontrolled(description: string, plan: Plan): string {
  const reasons = getNodeKind(plan) === 'program' ? processor.listUncontrolled() : [];
  return reasons.length === 0 ? description : `${reasons.join('; ')}; ${description}`;
}

/** Throws `UsageError` unless the world is the simulator, which `--verify` requires. */
export function assertVerifiable(world: string): void {
  if (isWorldName(world) && worldTraits[world].isDeterministic) return;
  throw new UsageError(
    `expected --world sim for --verify, got ${world}; only the simulator is deterministic`,
  );
}

/** Checks that a saved run is deterministic. Rejects with the first difference if it is not. */
export async function verifyRun({ plan, history }: Run): Promise<string> {
  const repeated: HistoryEvent[] = [];
  const { events, draws, difference } = await runTwice(async (trace) => {
    const { execution } = await simulate(plan, { trace });
    repeated.length = 0;
    for (const event of execution.history.events()) repeated.push(event);
  });
  if (difference !== null) {
    throw new Error(
      `two runs of seed ${plan.seed} differ: ${addUncontrolled(formatDifference(difference), plan)}`,
    );
  }
  assertSameEvents(repeated, history.events());
  return `verified: two runs had the same ${events} events and ${draws} random draws`;
}

/** Progress reporting and file output must not have changed the history. */
function assertSameEvents(repeated: readonly HistoryEvent[], saved: Iterable<HistoryEvent>): void {
  let at = 0;
  for (const event of saved) {
    const [here, there] = [JSON.stringify(event), JSON.stringify(repeated[at] ?? null)];
    if (here !== there) {
      throw new Error(`expected to repeat event ${at} of the saved history, ${here}, got ${there}`);
    }
    at++;
  }
  if (at === repeated.length) return;
  throw new Error(`expected ${at} events as in the saved history, got ${repeated.length}`);
}
