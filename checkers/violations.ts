import type { AnomalyName } from '../core/verdict/anomaly.ts';
import type { OpEvent } from '../core/history/event.ts';
import type { Operation } from '../core/history/history.ts';
import type { Json, JsonObject } from '../core/json.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { hasUsableTimes } from './event-times.ts';
import { keyName, formatValue } from './models/value.ts';
import { attachEvidence } from '../core/verdict/attach-evidence.ts';
import type { Example } from '../core/verdict/evidence.ts';

/** A verdict keeps this many examples of each kind and counts the rest. */
export const maxExamples = 16;

/** One violation that a checker found in a history. */
export interface HistoryViolation {
  /** Higher is more severe. Each checker chooses its unit. */
  readonly severity: number;
  /** A sentence without a full stop: value, process and times. */
  readonly message: string;
  /**
   * An event of each operation that the sentence names. The last one belongs to the operation that
   * exposed the violation. Absent if the violation is not about particular operations.
   */
  readonly events?: readonly OpEvent[];
  /** An event of each further operation without which those are no violation. */
  readonly premises?: readonly OpEvent[];
  readonly evidence: ExampleFields;
}

/** The particulars of a violation. Reports understand those that `Example` names. */
type ExampleFields = JsonObject & Omit<Example, 'words' | 'events' | 'premises' | 'transactions'>;

type StoredExample = ExampleFields & Pick<Example, 'words' | 'events' | 'premises'>;

/**
 * Counts violations of one kind and keeps the most severe, preferring the earlier of two equal ones.
 */
export interface Tally {
  count(): number;
  add(violation: HistoryViolation): void;
  worst(): HistoryViolation | undefined;
  /** The worst examples come first. */
  details(): {
    readonly count: number;
    readonly examples: readonly StoredExample[];
    readonly leftOut: number;
  };
}

/** Creates a counter for violations of one kind that keeps the most severe examples. */
export function createTally(): Tally {
  let count = 0;
  const kept: HistoryViolation[] = [];
  return {
    count: () => count,
    add(violation) {
      count++;
      const minSeverity =
        kept.length < maxExamples ? -Infinity : (kept.at(-1)?.severity ?? -Infinity);
      if (violation.severity <= minSeverity) return;
      const place = kept.findIndex(({ severity }) => severity < violation.severity);
      kept.splice(place < 0 ? kept.length : place, 0, violation);
      if (kept.length > maxExamples) kept.pop();
    },
    worst: () => kept[0],
    details: () => ({
      count,
      examples: kept.map(toExample),
      leftOut: count - kept.length,
    }),
  };
}

function toExample({ message, events, premises = [], evidence }: HistoryViolation): StoredExample {
  const further = new Set(premises).difference(new Set(events));
  return {
    words: message,
    ...evidence,
    ...(events && { events: events.map(({ index }) => index) }),
    ...(further.size > 0 && { premises: Array.from(further, ({ index }) => index) }),
  };
}

/** A tally for each kind of violation. */
export type Tallies<Kind extends string> = Readonly<Record<Kind, Tally>>;

/** The result keeps the order of the kinds, by which `createVerdict` ranks them. */
export function createTallies<Kind extends string>(...kinds: readonly Kind[]): Tallies<Kind> {
  return Object.fromEntries(kinds.map((kind) => [kind, createTally()])) as Tallies<Kind>;
}

/** The inputs of `createVerdict`. */
export interface VerdictInput {
  readonly checker: string;
  /** The violations that make the verdict `invalid`, by kind, the most severe kind first. */
  readonly violations: Readonly<Record<string, Tally>>;
  /** What is counted and shown even if it is not among the violations. */
  readonly observations?: Readonly<Record<string, Tally>>;
  /** Reasons why the verdict is `unknown` if nothing was found. */
  readonly inconclusiveReasons: readonly string[];
  /** The summary of a `valid` verdict. */
  readonly validSummary: string;
  readonly details?: JsonObject;
}

/** The names under which a summary counts the kinds of violations whose field names are not plain English. */
const plainNames: Readonly<Record<string, string>> = {
  outside: 'impossible sum',
  foreign: 'never written',
  different: 'different results',
  owners: 'conflicting owners',
  far: 'too many hops',
  uneven: 'uneven load',
  moved: 'needless moves',
  violated: 'keys',
  persistent: 'lasting split brain',
  inSession: 'decrease within a process',
  inRealTime: 'decrease across processes',
  tokenOrder: 'tokens out of order',
};

/** Splits the name of a field into words. Any other kind, such as a user's pattern, stays as it is. */
function toPlainName(kind: string): string {
  if (!/^[a-z][a-zA-Z]*$/u.test(kind)) return kind;
  return plainNames[kind] ?? kind.replaceAll(/[A-Z]/gu, (letter) => ` ${letter.toLowerCase()}`);
}

/** The standard name of a kind of violation, or null if it has none. */
function nameAnomaly(checker: string, kind: string): AnomalyName | null {
  switch (kind) {
    case 'lost':
      // An element may be stuck, for example with a consumer that died.
      if (checker === 'total-queue' || checker === 'unordered-queue') return 'lost or stuck';
      // A change that no watcher received may still have been stored.
      return checker === 'watch' ? null : 'lost write';
    case 'stale':
      return 'stale read';
    case 'duplicated':
    case 'twice':
      return 'duplicate';
    default:
      return null;
  }
}

/**
 * Builds a verdict: invalid if there is a violation, otherwise unknown if there is an inconclusive
 * reason, otherwise valid.
 */
export function createVerdict(input: VerdictInput): Verdict {
  const { checker, violations, inconclusiveReasons, validSummary } = input;
  const found = Object.entries(violations);
  const counted = Object.entries({ ...input.observations, ...violations });
  const groups = Object.fromEntries(counted.map(([kind, tally]) => [kind, tally.details()]));
  const details: JsonObject = {
    ...input.details,
    ...groups,
    ...(inconclusiveReasons.length > 0
      ? { reservations: inconclusiveReasons.slice(0, maxExamples) }
      : {}),
  };
  const violated = found.filter(([, tally]) => tally.count() > 0);
  const [worstKind = '', worstTally] = violated[0] ?? [];
  const worst = worstTally?.worst();
  if (worst !== undefined) {
    const counts = violated
      .map(([kind, tally]) => `${toPlainName(kind)}: ${tally.count()}`)
      .join(', ');
    const anomaly = nameAnomaly(checker, worstKind);
    const prefix = anomaly === null ? '' : `${anomaly}: `;
    return attachEvidence(
      { checker, valid: 'invalid', summary: `${prefix}${worst.message} (${counts})`, details },
      { kind: 'examples', groups, worstKind, ...(anomaly !== null && { anomaly }) },
    );
  }
  if (inconclusiveReasons.length > 0) {
    const summary = inconclusiveReasons.slice(0, maxExamples).join('; ');
    return { checker, valid: 'unknown', summary, details };
  }
  return { checker, valid: 'valid', summary: validSummary, details };
}

/**
 * Creates a formatter for event times: seconds since the start of the run, or `event 12` if the
 * timestamps are not usable.
 */
export function createEventTimeFormatter(
  operations: readonly Operation[],
): (event: OpEvent) => string {
  const timed = hasUsableTimes(operations);
  return ({ index, timeNs }) => (timed ? `${(timeNs / 1e9).toFixed(3)} s` : `event ${index}`);
}

/**
 * Returns a value unchanged if it is short, and otherwise its truncated text, for use in a
 * verdict's evidence.
 */
export function truncateValue(value: Json): Json {
  const message = formatValue(value);
  return message === JSON.stringify(value) ? value : message;
}

/** Returns an operation's outcome. One that never completed is `info`. */
export function outcomeOf({ complete }: Operation): 'ok' | 'fail' | 'info' {
  const phase = complete?.phase;
  return phase === 'ok' || phase === 'fail' ? phase : 'info';
}

/** Returns an operation's completion if it succeeded, or null. */
export function successOf({ complete }: Operation): OpEvent | null {
  return complete?.phase === 'ok' ? complete : null;
}

/** Groups operations by key. Operations without a key form one group. */
export function groupByKey(operations: readonly Operation[]): ReadonlyMap<string, Operation[]> {
  return Map.groupBy(operations, ({ invoke: { key } }) => (key === undefined ? '' : keyName(key)));
}

/** Returns ` of key "a"`, or an empty string if the event has no key. */
export function formatKeySuffix({ key }: OpEvent): string {
  return key === undefined ? '' : ` of key ${JSON.stringify(key)}`;
}

/**
 * Returns an error message if the history has operations that the checker does not support, since
 * they may have changed any state. Otherwise returns null.
 */
export function describeUnsupportedOps(
  operations: readonly Operation[],
  known: readonly string[],
): string | null {
  const unsupported = new Set<string>();
  for (const { invoke } of operations) if (!known.includes(invoke.op)) unsupported.add(invoke.op);
  if (unsupported.size === 0) return null;
  const some = [...unsupported].slice(0, maxExamples).join(', ');
  return `expected only the operations ${known.join(', ')}, got ${some}, which may have changed anything`;
}

/** Returns the `unknown` verdict for a history that cannot be checked. */
export function inconclusive(checker: string, reason: string): Verdict {
  return { checker, valid: 'unknown', summary: reason };
}

/** Returns a test of whether a checker found violations of any of these kinds. */
export function hasViolations(...kinds: readonly string[]): (verdict: Verdict) => boolean {
  return ({ details = {} }) =>
    kinds.some((kind) => ((details[kind] as { count?: number } | undefined)?.count ?? 0) > 0);
}
