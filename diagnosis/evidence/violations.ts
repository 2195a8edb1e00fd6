import type {
  Evidence,
  EvidenceOperation,
  Example,
  LinearizabilityFailure,
  TransactionCycle,
  ViolationSite,
} from '../../core/verdict/evidence.ts';
import type { Operation } from '../../core/history/history.ts';
import type { InvariantViolation } from '../../core/protocol/invariant.ts';
import type { Json } from '../../core/json.ts';
import { type Verdict, getEvidence, listCounterexamples } from '../../core/verdict/verdict.ts';
import { isString, parseName } from './json.ts';
import type { Access } from './accesses.ts';

/** One violation in the evidence of a verdict, in the same terms for every checker. */
export type Violation = UnnumberedViolation & {
  /** Tells it from the other violations of its verdict. */
  readonly id: string;
};

type UnnumberedViolation = {
  /** The name of the list that has it and the others of its kind. */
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

function collectViolations(verdict: Verdict): UnnumberedViolation[] {
  const { checker, valid, parts = [] } = verdict;
  const evidence = getEvidence(verdict);
  return [
    ...(evidence.kind === 'invariants' ? evidence.violations.map(fromInvariant) : []),
    ...listCounterexamples(verdict).map((each) => fromFailure(each, checker)),
    ...('cycles' in evidence ? evidence.cycles.map(fromCycle) : []),
    ...(valid === 'invalid' ? listExamples(evidence) : []),
    ...parts.flatMap(collectViolations),
  ];
}

/** Finds the violation that a verdict's summary is about: the first of its worst kind. */
export function findWorstViolation(
  part: Verdict,
  all: readonly Violation[],
): Violation | undefined {
  const evidence = getEvidence(part);
  switch (evidence.kind) {
    case 'counterexamples':
    case 'invariants':
      return all[0];
    case 'cycles':
    case 'examples':
      return all.find(({ field }) => field === evidence.worstKind);
    case 'statement':
      return all.find(({ summary }) => summary === evidence.quoted);
    case 'crashes':
    case 'exceptions':
    case 'reports':
    case 'script':
    case 'custom':
      return undefined;
  }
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
function listExamples({ groups = {}, anomaly }: Evidence): UnnumberedViolation[] {
  return Object.entries(groups).flatMap(([field, { examples }]) =>
    examples.map((example) => ({
      kind: 'finding',
      field,
      anomaly: anomaly ?? standardNames.get(field) ?? field,
      summary: example.words,
      proof: example.proof,
      node: parseName(example.node),
      value: example.least === undefined ? example.value : undefined,
      elements: listElements(example),
      references: listExampleReferences(example),
    })),
  );
}

function listElements({ list }: Example): Access[] {
  if (list === undefined) return [];
  const key = isString(list.key) ? list.key : JSON.stringify(list.key);
  return list.elements.map((value) => ({ key, value }));
}

function listExampleReferences({ events, premises = [], transactions = [] }: Example): Reference[] {
  if (events !== undefined) {
    const refer = (index: number, relevance: Reference['relevance']): Reference => ({
      matches: ({ invoke, complete }) => invoke.index === index || complete?.index === index,
      relevance,
    });
    return [
      ...premises.map((index) => refer(index, 'cause')),
      ...events.map((index, at) => refer(index, at === events.length - 1 ? 'culprit' : 'named')),
    ];
  }
  return transactions.map((each) => ({
    matches: matchByStart(each),
    relevance: each.phase === 'fail' ? 'named' : 'culprit',
  }));
}

function fromSummary(verdict: Verdict): UnnumberedViolation {
  const { checker, summary } = verdict;
  const unnamed = checker === 'linearizable' ? 'not linearizable' : `${checker} violation`;
  const { anomaly = unnamed, node = null, atNs = null } = getSite(getEvidence(verdict));
  return { kind: 'other', field: 'witness', anomaly, summary, node, atNs, references: [] };
}

function getSite(evidence: Evidence): ViolationSite {
  if (evidence.kind === 'exceptions')
    return { anomaly: 'uncaught exception', node: evidence.thrown[0]?.node };
  return 'site' in evidence ? evidence.site : {};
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
function matchByStart({
  process,
  callNs,
  returnNs,
}: Pick<EvidenceOperation, 'process' | 'callNs' | 'returnNs'>): Reference['matches'] {
  return ({ invoke, complete }) =>
    invoke.process === process &&
    (['timeNs', 'index'] as const).some(
      (clock) => invoke[clock] === callNs && (returnNs === null || complete?.[clock] === returnNs),
    );
}
