// The record of what a test was asked to do. It is listed before anything is planned, and only evidence
// discharges an entry. Code that drops a workload, or forgets to report, therefore cannot cause a pass.
import { type Condition, requireEvidence } from './decision.ts';

/**
 * A `situation` is something that often breaks real systems, such as a failover. A run
 * lists it only if it did not occur. A `request` is an operation of a system's `api`.
 */
export type ObligationKind =
  | 'workload'
  | 'operation'
  | 'request'
  | 'fault'
  | 'declaration'
  | 'size'
  | 'situation';

export interface Obligation {
  readonly kind: ObligationKind;
  /** A noun phrase, which is unique within its kind. */
  readonly name: string;
  /**
   * Whether a test is `UNKNOWN` without it. That holds for what the user has declared or asked for, and for each
   * standard step. Only what is waived, or is an extra of dtest's, is optional, and is reported as "not tried".
   */
  readonly isRequired: boolean;
  /** Why it was not done, as a clause. Before the test, this is what to say if no run knows better. */
  readonly reason?: string;
}

export interface RecordEntry extends Obligation {
  /** The number of conclusive runs that did it. */
  readonly exercised: number;
  /** Why it is open, as a sentence with a remedy, if the verdict needs more than its name and its reason. */
  readonly explanation?: string;
}

/** A run lists this if it had no race detector. */
export const raceDetection = { kind: 'situation', name: 'data races' } as const;

/** Identifies an entry within a record, and across the records of several runs. */
export function getObligationId({ kind, name }: Pick<Obligation, 'kind' | 'name'>): string {
  return `${kind} ${name}`;
}

/** Returns an open entry, which keeps a test from passing until evidence discharges it. */
export function oblige(kind: ObligationKind, name: string, reason: string): RecordEntry {
  return { kind, name, isRequired: true, exercised: 0, reason };
}

/**
 * Returns an open entry that does not keep a test from passing. That needs a reason: the declaration or the
 * refusal that waives it, or why an extra that dtest adds by itself did not occur.
 */
export function createUntried(
  name: string,
  reason: string,
  kind: ObligationKind = 'situation',
): RecordEntry {
  return { ...oblige(kind, name, reason), isRequired: false };
}

/** Returns the optional entry of a phrase that includes its reason, as older results and custom workloads have them. */
export function parseUntried(phrase: string): RecordEntry {
  return { kind: 'situation', name: phrase, isRequired: false, exercised: 0 };
}

/** Adds the evidence to what was asked for. An obligation of which nothing was observed stays open. */
export function applyEvidence(
  asked: readonly Obligation[],
  observed: readonly RecordEntry[],
): RecordEntry[] {
  const record = new Map(observed.map((entry) => [getObligationId(entry), entry]));
  for (const obligation of asked) {
    const id = getObligationId(obligation);
    const entry = record.get(id) ?? { ...obligation, exercised: 0 };
    record.set(id, { ...entry, isRequired: entry.isRequired || obligation.isRequired });
  }
  return [...record.values()];
}

/** Lists the entries that nothing has exercised. */
export function listOpen<Entry extends RecordEntry>(record: readonly Entry[]): Entry[] {
  return record.filter(({ exercised }) => exercised === 0);
}

/** An API may have hundreds of operations. The record itself has them all. */
const maxNamedRequests = 3;

/** Formats the open entries as phrases with their reasons in parentheses. Those with one reason share a phrase. */
export function describeOpen(record: readonly RecordEntry[]): string[] {
  const groups = Map.groupBy(listOpen(record), ({ kind, name, reason }) =>
    JSON.stringify([kind, reason ?? name]),
  );
  return [...groups.values()].map((group) => {
    const all = group.map(({ name }) => name);
    const more = group[0]?.kind === 'request' ? all.splice(maxNamedRequests).length : 0;
    const names = all.join(', ') + (more === 0 ? '' : ` and ${more} more`);
    const reason = group[0]?.reason;
    return reason === undefined ? names : `${names} (${reason})`;
  });
}

/** Defines the condition that every required entry of these kinds was exercised. */
export function requireRecord(
  id: string,
  kinds: readonly ObligationKind[],
): Condition<{ readonly obligations: readonly RecordEntry[] }> {
  return requireEvidence(id, ({ obligations }) => {
    const missing = listOpen(obligations).filter(
      ({ kind, isRequired }) => isRequired && kinds.includes(kind),
    );
    const unexplained = describeOpen(
      missing.filter(({ explanation }) => explanation === undefined),
    );
    return [
      ...new Set(missing.flatMap(({ explanation }) => explanation ?? [])),
      ...(unexplained.length === 0 ? [] : [`not tried: ${unexplained.join('; ')}`]),
    ];
  });
}

export const declarationNames = {
  hashes: 'the comparison of state hashes',
  leaderReads: 'a read of a leader',
  terms: 'the comparison of terms',
  logs: (pattern: string): string => `the log file ${pattern}`,
} as const;

export function nameSize(bytes: number): string {
  return bytes === 0 ? 'empty values' : `values of ${bytes.toLocaleString('en')} bytes`;
}
