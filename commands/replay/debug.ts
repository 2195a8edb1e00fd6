// `dtest replay --debug`. The simulation blocks on the process whose turn it is, so a debugger that
// stops one node stops the whole cluster, and virtual time with it.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { UsageError } from '../../core/failure.ts';
import { nodeIds } from '../../core/cluster/node-id.ts';
import { hasHost } from '../../core/host/host-exchange.ts';
import { procPath } from '../../core/host/platform.ts';
import type { Plan } from '../../core/run/run.ts';
import { createNodeNamer } from '../../reports/node-names.ts';
import type { DebuggedMachine, Debugger, Trace } from '../../worlds/simulator/trace.ts';
import { RunClock } from '../shared/explain/run-clock.ts';
import { simulate } from '../shared/evaluate/simulate.ts';
import { assertValuesTrusted, queueOrigin } from '../shared/saved-data/trust.ts';
import type { ReplayChoices } from './options.ts';
import { openSaved } from './saved-source.ts';
import { getNodeKind } from '../../core/cluster/world-traits.ts';

interface Moment {
  readonly node: string;
  /** On the run's clock. */
  readonly timeNs: number;
}

/** Repeats a saved simulation up to a moment such as `n2@12.35s`, and resolves when the debugger has quit. */
export async function debugRun(
  run: string,
  moment: string,
  options: ReplayChoices,
  onNote: (line: string) => void,
): Promise<void> {
  const source = await openSaved(run, options, (what) => onNote(`not carried over: ${what}`), {
    onNote,
  });
  const { seeded: plan, parts, saved, notes } = source;
  if (plan === undefined || getNodeKind(plan) !== 'program') {
    throw new UsageError(
      `expected a run of a program in the simulator for --debug, got ${source.plan.system} in ${source.plan.world}; read the run's timeline.log instead`,
    );
  }
  assertValuesTrusted(plan, parts.system, { ...options, origin: saved?.origin ?? queueOrigin });
  const session = new DebugSession(parseMoment(moment, plan), onNote);
  const originNs = saved?.test.facts.originNs;
  if (typeof originNs === 'number') session.originNs = originNs;
  for (const note of notes) onNote(`${note}, so this run may differ`);
  onNote(`running seed ${plan.seed} up to ${moment}`);
  await simulate(plan, { parts, trace: session }).catch((error: unknown) => {
    // The debugger may have killed the process, or changed its memory.
    if (session.exit === undefined) throw error;
  });
  if (session.exit === undefined) {
    throw new UsageError(
      `expected a process at ${moment} or later, but the run ended at ${formatTime(session.nowNs())} without one; choose an earlier time`,
    );
  }
  await session.exit;
}

function parseMoment(text: string, plan: Plan): Moment {
  const [, name, amount, unit] = /^(.+)@(-?\d+(?:\.\d+)?)(s|ms)?$/.exec(text) ?? [];
  const nameNode = createNodeNamer(plan);
  const ids = nodeIds(plan.nodes);
  const node = ids.find((id) => id === name || nameNode(id) === name);
  if (node === undefined) {
    throw new UsageError(
      `expected --debug NODE@TIME with one of ${ids.map(nameNode).join(', ')}, such as n1@12.35s, got ${JSON.stringify(text)}`,
    );
  }
  return { node, timeNs: Math.round(Number(amount) * (unit === 'ms' ? 1e6 : 1e9)) };
}

function formatTime(timeNs: number): string {
  return `${(timeNs / 1e9).toFixed(6)} s`;
}

/** Attaches before the first event from its moment on at which the node has a process. */
class DebugSession extends RunClock implements Trace {
  /** Resolves when the debugger has quit. Undefined until it has attached. */
  exit: Promise<unknown> | undefined;
  readonly #moment: Moment;
  readonly #onNote: (line: string) => void;
  #machine: DebuggedMachine | undefined;
  #hasQuit = false;

  constructor(moment: Moment, onNote: (line: string) => void) {
    super();
    this.#moment = moment;
    this.#onNote = onNote;
  }

  onMachine(machine: DebuggedMachine): void {
    if (machine.id === this.#moment.node) this.#machine = machine;
  }

  override event(number: number, timeNs: number): void {
    super.event(number, timeNs);
    if (this.#hasQuit) throw new Error('the debugger has quit');
    if (this.exit !== undefined || this.nowNs() < this.#moment.timeNs) return;
    const prepared = this.#machine?.prepareDebugger();
    if (prepared === undefined) return;
    this.#onNote(
      `stopped the cluster at ${formatTime(this.nowNs())}; set a breakpoint in ${this.#moment.node}, and continue`,
    );
    this.exit = attach(prepared).then(() => (this.#hasQuit = true));
  }
}

const pollIntervalMs = 2;

/** Blocks until the debugger controls the process, since virtual time cannot wait for a promise. */
function attach({ pid, command: [program, ...args], installation }: Debugger): Promise<unknown> {
  const child = spawn(program, args, { stdio: 'inherit' }).on('error', () => undefined);
  if (child.pid === undefined) {
    const place = hasHost() ? " in the system's `image`" : '';
    throw new UsageError(
      `expected ${program} on the PATH; install it${place} with "${installation}"`,
    );
  }
  const never = new Int32Array(new SharedArrayBuffer(4));
  while (readStatus(pid).includes('TracerPid:\t0\n')) {
    if (readStatus(child.pid).includes('State:\tZ'))
      throw new Error(`${program} ended without attaching; see its message above`);
    Atomics.wait(never, 0, 0, pollIntervalMs);
  }
  // Ctrl-C is meant for the debugger.
  const ignore = (): void => undefined;
  process.on('SIGINT', ignore);
  return once(child, 'exit').finally(() => process.off('SIGINT', ignore));
}

function readStatus(pid: number): string {
  return readFileSync(procPath(`${pid}/status`), 'utf8');
}
