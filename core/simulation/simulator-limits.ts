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

export function getSimulatorLimits(facts: JsonObject = {}): SimulatorLimits {
  return facts;
}
