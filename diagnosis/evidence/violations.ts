import type {
  EvidenceOperation,
  LinearizabilityFailure,
  TransactionCycle,
} from '../../core/verdict/evidence.ts';
import type { Operation } from '../../core/history/history.ts';
import type { InvariantViolation } from '../../core/protocol/invariant.ts';
import { type Json, type JsonObject, isObject } from '../../core/json.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { isCycle, isFailure, isInvariantViolation } from './guards.ts';
import { filterItems, isFiniteNumber, isList, isString, parseName } from './json.ts';
import type { Access } from './accesses.ts';

/** One violation in the details of a verdict, in the same terms for every checker. */
export type Violation = UnnumberedViolation & {
  /** Tells it from the other violations of its verdict. */
  readonly id: string;
};

type UnnumberedViolation = {
  /** The field of the details that lists it and the others of its kind. */
  readonly field: string;
  readonly anomaly: string;
  readonly summary: string;
  /** The reasoning that does not fit in the summary. */
  readonly proof?: Json | undefined;
  /** Where and when it occurred, if the evidence says so itself. */
  readonly key?: string | null;
  readonly node?: string | null;
  readonly atNs?: number | null;
  /** The value that it is about, if it names one. */
  readonly value?: Json | undefined;
  /** The elements of a list that it is about. */
  readonly elements?: readonly Access[];
  readonly references: readonly Reference[];
} & (
  | { readonly kind: 'failure'; readonly failure: LinearizabilityFailure }
  | { readonly kind: 'cycle'; readonly cycle: TransactionCycle }
  | { readonly kind: 'invariant'; readonly brokenInvariant: InvariantViolation }
  /** `other` is a verdict that has only its summary, and possibly a node and a time. */
  | { readonly kind: 'finding' | 'other' }
);

/** How evidence refers to an operation: by one of its events, or by its process and start time. */
export interface Reference {
  readonly matches: (operation: Operation) => boolean;
  /** The operation as the evidence describes it, in case the history is not available. */
  readonly fallback?: Operation;
  readonly relevance: 'culprit' | 'named' | 'cause' | 'background';
  readonly label?: string;
  readonly note?: string | undefined;
}

/** Lists the violations of a verdict and of all its parts, in order. */
export function listViolations(verdict: Verdict): Violation[] {
  return collectViolations(verdict).map((each, at) => ({ ...each, id: String(at) }));
}

function collectViolations({
  checker,
  valid,
  details = {},
  parts = [],
}: Verdict): UnnumberedViolation[] {
  return [
    ...filterItems(details.breaches, isInvariantViolation).map(fromInvariant),
    ...filterItems(details.failures, isFailure).map((each) => fromFailure(each, checker)),
    ...filterItems(details.cycles, isCycle).map(fromCycle),
    ...(valid === 'invalid' ? listExamples(details) : []),
    ...parts.flatMap(collectViolations),
  ];
}

/** The lists of checkers that have only one, and so name no `worstKind`. */
const soleFields = ['breaches', 'failures', 'faultyReads'];

/** Finds the violation that a verdict's summary is about: the first of its worst kind. */
export function findWorstViolation(
  part: Verdict,
  all: readonly Violation[],
): Violation | undefined {
  return (
    all.find(({ field }) => field === part.details?.worstKind) ??
    all.find(({ field }) => soleFields.includes(field)) ??
    // One cycle can be an example of several anomalies. The summary names one of them.
    all.find(({ field, summary }) => part.summary.includes(`${field}: ${summary}`)) ??
    all.find(({ summary }) => part.summary.includes(summary))
  );
}

/** Selects the violation that all reports describe, from the deciding part of a verdict. */
export function selectViolation(part: Verdict, all: readonly Violation[]): Violation {
  const worst = findWorstViolation(part, all);
  if (worst === undefined) return { ...fromSummary(part), id: 'summary' };
  if (worst.kind === 'invariant') return { ...worst, summary: part.summary };
  // An example of an anomaly may also be listed as a cycle, which has its dependencies.
  const cycle = all.find(({ kind, summary }) => kind === 'cycle' && summary === worst.summary);
  return cycle === undefined ? worst : { ...cycle, anomaly: worst.anomaly };
}

function fromInvariant(brokenInvariant: InvariantViolation): UnnumberedViolation {
  const { summary, node = null, timeNs: atNs } = brokenInvariant;
  const names = { kind: 'invariant', field: 'breaches', anomaly: 'invariant violation' } as const;
  return { ...names, summary, node, atNs, references: [], brokenInvariant };
}

/** The operations of a long counterexample that lead up to the culprit, besides the essential ones. */
const maxContextOperations = 6;

function fromFailure(failure: LinearizabilityFailure, checker: string): UnnumberedViolation {
  const { key, summary, window, stuck, contradictedBy, related = [] } = failure;
  const isSequential = checker === 'sequential';
  // Without a direct contradiction, only all operations together show what is wrong.
  const isDirect = contradictedBy !== undefined;
  const all = [...failure.operations, ...related].map((operation, at): Reference => {
    const { label, note } = operation;
    const common = { matches: matchByStart(operation), fallback: toRecord(operation, at), label };
    if (stuck.includes(at))
      return {
        ...common,
        relevance: 'culprit',
        note: `cannot be ${isSequential ? 'ordered' : 'linearized'}`,
      };
    if (at === contradictedBy || note !== undefined) return { ...common, relevance: 'named', note };
    return { ...common, relevance: isDirect ? 'background' : 'cause' };
  });
  const context = all.filter(({ relevance }) => relevance !== 'culprit' && relevance !== 'named');
  const dropped = new Set(context.slice(0, -maxContextOperations));
  const unnamed = isSequential ? 'not sequentially consistent' : 'not linearizable';
  return {
    kind: 'failure',
    field: 'failures',
    anomaly: failure.anomaly ?? unnamed,
    summary,
    proof: failure.proof,
    key,
    atNs: window.toNs,
    references: all.filter((each) => !dropped.has(each)),
    failure,
  };
}

/** Returns the model's description of an operation, if the counterexample includes it. */
export function findModelLabel(violation: Violation, record: Operation): string | undefined {
  if (violation.kind !== 'failure') return undefined;
  return violation.failure.operations.find((each) => matchByStart(each)(record))?.label;
}

function fromCycle(cycle: TransactionCycle): UnnumberedViolation {
  const { anomaly, summary, transactions, dependencies } = cycle;
  const references = transactions.map((each, at): Reference => {
    const { kind = '', why = '' } = dependencies[at] ?? {};
    const next = transactions[at + 1] ?? transactions[0] ?? each;
    return {
      matches: matchByStart(each),
      fallback: toRecord({ ...each, op: 'txn', key: null, input: null, output: null }, at),
      relevance: 'culprit',
      label: `${each.name} (${each.label})`,
      note: `must precede ${next.name} (${kind}): ${why}`,
    };
  });
  return { kind: 'cycle', field: 'cycles', anomaly, summary, references, cycle };
}

/** Transaction anomalies that have one of the standard names. */
const standardNames: ReadonlyMap<string, string> = new Map([
  ['G1a', 'dirty read'],
  ['G1b', 'dirty read'],
  ['duplicate-elements', 'duplicate'],
]);

/** The examples of each kind of finding that a checker counted. */
function listExamples(details: JsonObject): UnnumberedViolation[] {
  return Object.entries(details).flatMap(([field, found]) =>
    filterItems(isObject(found) && found.examples, isObject).flatMap((example) => {
      const { words, node, value, least } = example;
      if (!isString(words)) return [];
      return {
        kind: 'finding',
        field,
        anomaly: isString(details.anomaly) ? details.anomaly : (standardNames.get(field) ?? field),
        summary: words,
        proof: example.proof,
        node: parseName(node),
        // A sum outside its bounds is not a value that anything wrote.
        value: least === undefined ? value : undefined,
        elements: listElements(example),
        references: listExampleReferences(example),
      };
    }),
  );
}

function listElements({ list }: JsonObject): Access[] {
  if (!isObject(list) || !isList(list.elements)) return [];
  const key = isString(list.key) ? list.key : JSON.stringify(list.key);
  return list.elements.map((value) => ({ key, value }));
}

function listExampleReferences({ events, transactions }: JsonObject): Reference[] {
  if (isList(events)) {
    return events.map((index, at) => ({
      matches: ({ invoke, complete }) => invoke.index === index || complete?.index === index,
      relevance: at === events.length - 1 ? 'culprit' : 'named',
    }));
  }
  return filterItems(transactions, isObject).map((each) => ({
    matches: matchByStart(each),
    relevance: each.phase === 'fail' ? 'named' : 'culprit',
    ...(isString(each.name) && isString(each.label) && { label: `${each.name} (${each.label})` }),
  }));
}

/** A verdict without examples may declare a witness, or list exceptions. */
function fromSummary({ checker, summary, details = {} }: Verdict): UnnumberedViolation {
  const [thrown] = filterItems(details.thrown, isObject);
  const unnamed = checker === 'linearizable' ? 'not linearizable' : `${checker} violation`;
  const { anomaly, node, atNs } = isObject(details.witness) ? details.witness : (thrown ?? {});
  // The declared time of a crash before the workload is 0.
  const timeNs = filterItems(details.crashes, isObject)[0]?.atNs ?? atNs;
  return {
    kind: 'other',
    field: 'witness',
    anomaly: isString(anomaly) ? anomaly : thrown === undefined ? unnamed : 'uncaught exception',
    summary,
    node: parseName(node),
    atNs: isFiniteNumber(timeNs) ? timeNs : null,
    references: [],
  };
}

/** Evidence has no event indexes, so the events get negative ones, in the order of the evidence. */
function toRecord(operation: EvidenceOperation, at: number): Operation {
  const { process, node, op, key, input, output, phase, callNs, returnNs, raw } = operation;
  const common = { process, op, ...(node !== null && { node }), ...(key !== null && { key }) };
  const index = at - 2 ** 20;
  const invoke = { ...common, index, timeNs: callNs, phase: 'invoke', value: input } as const;
  if (returnNs === null) return { invoke };
  return {
    invoke,
    complete: { ...common, index, timeNs: returnNs, phase, value: output, ...(raw && { raw }) },
  };
}

/** In a history without usable timestamps, evidence has event indexes in place of times. */
function matchByStart(
  wanted: Partial<Readonly<Record<'process' | 'callNs' | 'returnNs', Json>>>,
): Reference['matches'] {
  const { process, callNs, returnNs = null } = wanted;
  return ({ invoke, complete }) =>
    invoke.process === process &&
    (['timeNs', 'index'] as const).some(
      (clock) => invoke[clock] === callNs && (returnNs === null || complete?.[clock] === returnNs),
    );
}
