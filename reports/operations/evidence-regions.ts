import { findMax, findMin } from '../../core/collections/arrays.ts';
import { labelInvariant } from '../../core/protocol/display-labels.ts';
import type {
  EvidenceTransaction,
  LinearizabilityFailure,
  TransactionCycle,
} from '../../core/verdict/evidence.ts';
import type { InvariantViolation } from '../../core/protocol/invariant.ts';
import { sameData } from '../../core/collections/same-data.ts';
import { type Violation, listViolations } from '../../diagnosis/evidence/violations.ts';
import { type Counterexample, findCounterexample } from '../../diagnosis/evidence/witness.ts';
import type { ReportInput } from '../records.ts';

/** A time range of the run that a piece of evidence covers, and the operations involved. */
export interface EvidenceRegion {
  /** The label in the "Go to" menu. */
  readonly name: string;
  /** The affected key as a string, or `null` if there are several. */
  readonly key: string | null;
  /** The range starts at the first invocation in the evidence. */
  readonly fromNs: number;
  readonly toNs: number;
  /** The range of the operations that exposed the violation. */
  readonly focusFromNs: number;
  readonly focusToNs: number;
  /** The operations that exposed the violation. */
  readonly blamed: readonly { readonly process: number; readonly callNs: number }[];
  readonly operations: readonly RegionOperation[];
  /** The invariant violation, if that is the evidence. */
  readonly brokenInvariant?: InvariantViolation;
}

/** The fields that register operations and transactions share. */
export type RegionOperation = Pick<
  EvidenceTransaction,
  'process' | 'node' | 'phase' | 'callNs' | 'returnNs' | 'label'
>;

/** Matches the amount of evidence that the page draws. */
const maxRegions = 24;
/**
 * How far to look back for the messages that led to an invariant violation, and how much of that is
 * shown first.
 */
const invariantLeadNs = 250e6;
const invariantFocusNs = 20e6;

/** The intervals that the evidence of a verdict covers, the counterexample first. */
export function findEvidenceRegions(
  run: Pick<ReportInput, 'history' | 'results'>,
): EvidenceRegion[] {
  const counterexample = findCounterexample(run);
  const first = counterexample === null ? [] : witnessRegions(counterexample);
  const others = listViolations(run.results.verdict)
    .sort((one, other) => Number(one.kind === 'invariant') - Number(other.kind === 'invariant'))
    .flatMap(violationRegions)
    .filter((each) => !first.some((witness) => sameData(witness, each)));
  return [...first, ...others]
    .slice(0, maxRegions)
    .map((each, at) => ({ ...each, name: `${at + 1}: ${each.name}` }));
}

function violationRegions(violation: Violation): EvidenceRegion[] {
  if (violation.kind === 'failure') return [failureRegion(violation.failure)];
  if (violation.kind === 'cycle') return [cycleRegion(violation.cycle)];
  return violation.kind === 'invariant' ? [invariantRegion(violation.brokenInvariant)] : [];
}

function witnessRegions({ violation, witness }: Counterexample): EvidenceRegion[] {
  const own = violationRegions(violation);
  if (own.length > 0 || witness.operations.length === 0) return own;
  const { anomaly, key, operations } = witness;
  const blamed = operations.filter(({ isCulprit }) => isCulprit === true);
  const toNs = findMax(operations.map(({ callNs, returnNs }) => returnNs ?? callNs));
  const name = key === null ? anomaly : `${anomaly}, key ${key}`;
  return [
    createRegion(name, key, { fromNs: operations[0]?.callNs ?? 0, toNs, blamed, operations }),
  ];
}

function failureRegion({
  key,
  window,
  operations,
  stuck,
  anomaly,
  related = [],
}: LinearizabilityFailure): EvidenceRegion {
  const title = anomaly ?? unnamedFailure;
  const blamed = stuck.flatMap((at) => operations[at] ?? []);
  const name = key === null ? title : `${title}, key ${key}`;
  return createRegion(name, key, { ...window, blamed, operations: [...operations, ...related] });
}

function cycleRegion({ anomaly, transactions }: TransactionCycle): EvidenceRegion {
  return createRegion(`cycle ${anomaly}`, null, {
    fromNs: findMin(transactions.map(({ callNs }) => callNs)),
    toNs: findMax(transactions.map(({ callNs, returnNs }) => returnNs ?? callNs)),
    blamed: transactions,
    operations: transactions,
  });
}

const unnamedFailure = 'not linearizable';

function invariantRegion(brokenInvariant: InvariantViolation): EvidenceRegion {
  const { invariant, node, timeNs } = brokenInvariant;
  const label = labelInvariant(invariant);
  return {
    name: node === undefined ? label : `${label}, on ${node}`,
    key: null,
    fromNs: Math.max(0, timeNs - invariantLeadNs),
    toNs: timeNs,
    focusFromNs: Math.max(0, timeNs - invariantFocusNs),
    focusToNs: timeNs,
    blamed: [],
    operations: [],
    brokenInvariant,
  };
}

interface RegionParts {
  readonly fromNs: number;
  readonly toNs: number;
  readonly blamed: readonly RegionOperation[];
  readonly operations: readonly RegionOperation[];
}

function createRegion(
  name: string,
  key: string | null,
  { fromNs, toNs, blamed, operations }: RegionParts,
): EvidenceRegion {
  const calls = blamed.map(({ callNs }) => callNs);
  const returns = blamed.map(({ callNs, returnNs }) => returnNs ?? callNs);
  return {
    name,
    key,
    fromNs: Math.min(fromNs, findMin(operations.map(({ callNs }) => callNs))),
    toNs: Math.max(toNs, findMax(returns)),
    focusFromNs: findMin(calls.length > 0 ? calls : [fromNs]),
    focusToNs: findMax(returns.length > 0 ? returns : [toNs]),
    blamed: blamed.map(({ process, callNs }) => ({ process, callNs })),
    operations,
  };
}
