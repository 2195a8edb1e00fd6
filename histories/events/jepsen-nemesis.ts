import type { FaultEvent } from '../../core/history/event.ts';
import type { LooseFault } from './assemble.ts';
import type { NemesisLine } from './loose-event.ts';
import type { ReadOptions } from './read-options.ts';

/** The fault of a test whose nemesis has only `start` and `stop`. */
export const unnamedFault = 'nemesis';

interface NemesisAction {
  readonly fault: string;
  readonly does: 'inject' | 'heal';
}

/**
 * Reads the nemesis lines of one history in order. Returns null for a line that neither starts nor
 * ends a fault.
 */
export type FaultReader = (line: NemesisLine) => LooseFault | null;

/**
 * Creates a function that converts Jepsen's nemesis operations to fault events, ignoring a heal
 * without an active fault, as at the end of many tests. Invocations and completions both have the
 * type `info`, so two consecutive lines with the same `:f` are an invocation and its completion.
 */
export function createFaultReader({
  keepsUnknownFaults = false,
}: Pick<ReadOptions, 'keepsUnknownFaults'>): FaultReader {
  const open = new Map<string, number>();
  let faults = 0;
  let killsNodes = false;
  let pending: { readonly f: string; readonly meaning: NemesisAction } | null = null;

  return (line) => {
    const exact = readExportedFault(line);
    if (exact !== null) return exact;
    const { f, value, timeNs } = line;
    const isDone = pending?.f === f;
    const fallback = keepsUnknownFaults ? ({ fault: f, does: 'inject' } as const) : null;
    const meaning: NemesisAction | null =
      isDone && pending !== null ? pending.meaning : (parseAction(f, killsNodes) ?? fallback);
    pending = isDone || meaning === null ? null : { f, meaning };
    if (meaning === null) return null;
    const { fault, does } = meaning;
    killsNodes ||= fault === 'kill';
    if (does === 'inject' && !isDone) open.set(fault, faults++);
    const faultId = open.get(fault);
    if (faultId === undefined) return null;
    if (does === 'heal' && isDone && !keepsUnknownFaults) open.delete(fault);
    return { phase: phaseOf[does][isDone ? 1 : 0], fault, faultId, value, timeNs };
  };
}

const phaseOf = { inject: ['begin', 'active'], heal: ['heal', 'end'] } as const;

/** The operation names of `jepsen.nemesis` and `jepsen.nemesis.combined`. */
const actions: Readonly<Record<string, NemesisAction>> = {
  stop: { fault: unnamedFault, does: 'heal' },
  kill: { fault: 'kill', does: 'inject' },
  restart: { fault: 'kill', does: 'heal' },
  pause: { fault: 'pause', does: 'inject' },
  resume: { fault: 'pause', does: 'heal' },
  bump: { fault: 'clock', does: 'inject' },
  strobe: { fault: 'clock', does: 'inject' },
  scramble: { fault: 'clock', does: 'inject' },
  reset: { fault: 'clock', does: 'heal' },
};

function parseAction(f: string, killsNodes: boolean): NemesisAction | null {
  const [, verb, fault] = /^(start|stop)-(.+)$/.exec(f) ?? [];
  if (fault !== undefined) return { fault, does: verb === 'start' ? 'inject' : 'heal' };
  // `start` restarts nodes in a test that kills them. Otherwise it starts the test's only fault.
  if (f === 'start') {
    return killsNodes ? (actions.restart ?? null) : { fault: unnamedFault, does: 'inject' };
  }
  const word = f.replace(/-clock$/, '');
  return Object.hasOwn(actions, word) ? (actions[word] ?? null) : null;
}

const phases: readonly unknown[] = ['begin', 'active', 'heal', 'end', 'failed'];

function readExportedFault({
  fault,
  faultPhase,
  faultId,
  value,
  timeNs,
}: NemesisLine): LooseFault | null {
  if (typeof fault !== 'string' || typeof faultId !== 'number') return null;
  if (!phases.includes(faultPhase)) return null;
  return { phase: faultPhase as FaultEvent['phase'], fault, faultId, value, timeNs };
}
