import { anomalyNames } from '../../core/verdict/anomaly.ts';
import type {
  Evidence,
  LinearizabilityFailure,
  Linearization,
} from '../../core/verdict/evidence.ts';
import type { Model } from '../models/model.ts';
import { partitionByKey } from '../models/value.ts';

/** The `details` of a verdict: statistics, and counterexamples for non-linearizable partitions. */
export interface LinearizabilityEvidence {
  /** Up to `maxFailures` counterexamples. The summary quotes the first. */
  readonly failures: readonly LinearizabilityFailure[];
  /** Evidence that could not be computed, and why. */
  readonly problems?: readonly string[];
  /** Present only in a valid verdict, if `CheckContext.linearization` requests it. */
  readonly linearization?: readonly Linearization[];
  /** A lower bound: after the first violation, partitions that need a search are skipped. */
  readonly invalidKeys?: number;
  readonly partitions: number;
  readonly operations: number;
  readonly steps: number;
  /** Partitions without a verdict because a limit was reached. */
  readonly unknownKeys: readonly string[];
  /** The number of partitions that each algorithm decided. */
  readonly algorithms: Readonly<Record<string, number>>;
}

export function toEvidence({ failures }: LinearizabilityEvidence): Evidence {
  const [first] = failures;
  if (first === undefined) return { kind: 'statement' };
  return { kind: 'counterexamples', model: first.model, failures };
}

export const maxFailures = 8;
export const maxShownOperations = 60;

/** Orders failures by time, because a later one may be the consequence of an earlier one. */
export function compareFailures(
  one: LinearizabilityFailure,
  other: LinearizabilityFailure,
): number {
  return one.window.toNs - other.window.toNs || compareSeverity(one, other);
}

/** Orders failures by their anomalies, the worst first. */
export function compareSeverity(
  one: LinearizabilityFailure,
  other: LinearizabilityFailure,
): number {
  const rank = ({ anomaly = 'not linearizable' }: LinearizabilityFailure): number =>
    anomalyNames.indexOf(anomaly);
  return rank(one) - rank(other);
}

export function isDataLoss({ anomaly }: LinearizabilityFailure): boolean {
  return anomaly === 'lost write' || anomaly === 'split brain';
}

/** Quotes the first failure. A reader must not take it for a harmless one if data was lost later. */
export function summarizeFailures(failures: readonly LinearizabilityFailure[]): string | undefined {
  const [first] = failures;
  const loss = failures.find(isDataLoss);
  if (first === undefined || loss === undefined || loss === first) return first?.summary;
  return `${first.summary}; later, ${prefixWithKey(loss.key, String(loss.anomaly))}`;
}

/**
 * Formats the message for a key whose operations are not linearizable but whose counterexample
 * could not be computed.
 */
export function describeUnexplained(key: string | null, reason: string): string {
  return prefixWithKey(
    key,
    `no order of the operations explains the results, and the evidence could not be computed: ${reason}`,
  );
}

/** Prefixes a sentence with its key, if any: `key 2: stale read on n5: …`. */
export function prefixWithKey(key: string | null, sentence: string): string {
  return key === null ? sentence : `key ${key}: ${sentence}`;
}

/**
 * Returns the noun that summaries use for the model's independently checked sub-histories: `keys`
 * if it splits by key, and otherwise `partitions`.
 */
export function namePartitions(model: Model): 'keys' | 'partitions' {
  return model.partition === partitionByKey ? 'keys' : 'partitions';
}

/** Formats the summary line of a linearizable history. */
export function validSummary(model: Model, evidence: LinearizabilityEvidence): string {
  const { operations, partitions } = evidence;
  const where = partitions === 1 ? '' : ` on ${formatCount(partitions)} ${namePartitions(model)}`;
  return `all ${formatCount(operations)} operations${where} are linearizable as ${model.name}`;
}

/**
 * Adds thousands separators without using the locale, so that verdicts do not depend on the
 * machine.
 */
function formatCount(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ',');
}
