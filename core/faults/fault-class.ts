// The classes of faults that tell bugs with the same symptom apart. A mistake in recovery cannot show
// without a restart, whichever fault caused that restart, so a failure without one is another bug.

/** Bug files contain these names. */
export const faultClasses = ['restart', 'lost-writes', 'cut-or-pause'] as const;

export type FaultClass = (typeof faultClasses)[number];

export const faultClassLabels: Readonly<Record<FaultClass, string>> = {
  restart: 'a restart',
  'lost-writes': 'lost or failed writes',
  'cut-or-pause': 'a cut or a pause',
};

/** What a run has done to its nodes, and what they have logged, as far as bug files ask about that. */
export interface Exposure {
  /** When each class of faults first occurred, on the run's clock. */
  readonly sinceNs: Readonly<Partial<Record<FaultClass, number>>>;
  /** Those of the plan's `watchedLines` that a node has logged. Absent if there are none. */
  readonly logLines?: readonly LoggedLine[];
}

export interface LoggedLine {
  readonly text: string;
  /** When a node first logged it. Absent if the log has no times, as on a real cluster. */
  readonly atNs?: number;
}

/** Returns the classes that all of the lists have. */
export function intersectClasses(...lists: readonly (readonly FaultClass[])[]): FaultClass[] {
  return faultClasses.filter((each) => lists.every((list) => list.includes(each)));
}
