// Reads the stack of a system call by repeating the seed up to that call. Each call needs a run of its
// own, because a Go program ends when it has printed the stack.
import type { Plan } from '../../../core/run/run.ts';
import type { MachineEvent } from '../../../core/run/timeline.ts';
import type { StackFrame } from '../../../core/simulation/stacks.ts';
import type { Cause, CauseCall } from '../../../core/verdict/cause.ts';
import { describeCall } from '../../../diagnosis/links/calls.ts';
import type {
  DebuggedMachine,
  MessageWatch,
  ProgramObserver,
  Trace,
} from '../../../worlds/simulator/trace.ts';
import { simulate } from '../evaluate/simulate.ts';
import type { Parts } from '../../../plan/registry/parts.ts';
import { RunClock } from './run-clock.ts';

/** The seed of a saved run. Its secrets are not masked. */
export interface SavedSeed {
  readonly plan: Plan;
  readonly parts: Parts;
  /** When the run's clock read 0, on that of the simulation. */
  readonly originNs: number;
}

const maxFrames = 16;

/** Adds the stacks that the calls of a cause lack. A stack that cannot be read is empty. */
export async function addCallStacks(cause: Cause, seed: SavedSeed): Promise<Cause> {
  if (cause.calls === undefined) return cause;
  const calls: CauseCall[] = [];
  for (const call of cause.calls)
    calls.push({ ...call, stack: call.stack ?? (await readStack(call, seed)) });
  return { ...cause, calls };
}

async function readStack(
  call: CauseCall,
  { plan, parts, originNs }: SavedSeed,
): Promise<StackFrame[]> {
  const reader = new StackReader(call, originNs);
  // The reader ends the run with an error. A verdict must not be lost for any other one either.
  await simulate(plan, { parts, trace: reader }).catch(() => undefined);
  return reader.frames.filter(({ origin }) => origin !== 'runtime').slice(0, maxFrames);
}

class StackReader extends RunClock implements Trace, ProgramObserver {
  readonly programs: ProgramObserver = this;
  frames: readonly StackFrame[] = [];
  readonly #call: CauseCall;
  #machine: DebuggedMachine | undefined;

  constructor(call: CauseCall, originNs: number) {
    super();
    this.#call = call;
    this.originNs = originNs;
  }

  onMachine(machine: DebuggedMachine): void {
    if (machine.id === this.#call.node) this.#machine = machine;
  }

  override event(number: number, timeNs: number): void {
    super.event(number, timeNs);
    if (this.nowNs() > this.#call.atNs) throw new Error('the time of the call has passed');
  }

  record(node: string, event: MachineEvent): void {
    const call = this.#call;
    if (this.nowNs() !== call.atNs || node !== call.node || event.kind === 'read') return;
    if (describeCall(event) !== call.text) return;
    this.frames = this.#machine?.readCallStack() ?? [];
    throw new Error('the stack has been read');
  }

  send(): MessageWatch {
    return () => undefined;
  }

  stopped(): void {
    // The files say nothing about the call.
  }
}
