import type { JsonObject } from '../json.ts';

/** The facts of a run that say where the simulator has fallen short of Linux. */
export interface SimulatorLimits {
  /** The first thing that the simulator refused, as a sentence. It ended the run. */
  readonly simulatorRefusal?: string;
  /** By machine, the calls and kernel files that its programs asked for in vain. */
  readonly simulatorGaps?: Readonly<Record<string, readonly string[]>>;
  /** The files that a power loss did not reach, and that a program read afterwards. */
  readonly sparedFilesInUse?: readonly string[];
}

/** SIGSYS, with which Linux ends a process that makes a forbidden call. A refusal ends all nodes with it. */
export const refusalSignal = 31;

const maxNamed = 5;

/** Joins the first few of many names. */
export function nameSome(names: readonly string[]): string {
  const more = names.length > maxNamed ? ` and ${names.length - maxNamed} more` : '';
  return names.slice(0, maxNamed).join(', ') + more;
}

/** Says what to do about a failure that followed these gaps, as a clause. */
export function blameGaps(gaps: readonly string[]): string {
  return `the simulator may be the reason, because it lacks ${nameSome(gaps)}; confirm the failure with --world local`;
}

export function getSimulatorLimits(facts: JsonObject = {}): SimulatorLimits {
  return facts;
}
