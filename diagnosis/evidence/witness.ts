import type { History, Operation } from '../../core/history/history.ts';
import { readOperations } from '../../core/history/read-history.ts';
import { type FaultSpan, listFaultSpans } from '../../core/faults/fault-spans.ts';
import { maskSecrets } from '../../core/secrets/mask.ts';
import { type Json, isObject } from '../../core/json.ts';
import { type Cause, listLinkedFaults } from '../../core/verdict/cause.ts';
import type { Finding } from '../../core/verdict/finding.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import type { Witness, WitnessOperation } from '../../core/verdict/witness.ts';
import { shorten } from '../../core/visible-text.ts';
import { type Checked, getLeadingFinding, toVerdict } from '../findings.ts';
import { isRead, isSameValue, listKeys } from './accesses.ts';
import {
  type FollowedValue,
  type Member,
  addDependencies,
  isEssential,
  listRecords,
} from './dependencies.ts';
import { isList, parseName, readRaw } from './json.ts';
import {
  type Reference,
  type Violation,
  findModelLabel,
  listViolations,
  selectViolation,
} from './violations.ts';
import { selectFaults } from './witness-faults.ts';

/** A witness, with the violation that it was resolved from. */
export interface Counterexample {
  readonly finding: Finding;
  /** That finding as the verdict of its checker. */
  readonly part: Verdict;
  readonly violation: Violation;
  /** The part's violations of the same kind, including this one. */
  readonly examples: readonly Violation[];
  readonly witness: Witness;
  /** One for each of `witness.operations`. */
  readonly members: readonly Member[];
  readonly followed: readonly FollowedValue[];
  /** The operations on the keys of the witness, in order of invocation. */
  readonly neighbors: readonly Operation[];
  /** All faults of the history whose injection began, even if it then failed. */
  readonly faults: readonly FaultSpan[];
}

interface CheckedHistory {
  readonly history: History;
  readonly results: Checked & { readonly causes?: readonly Cause[] | undefined };
}

/** Several reporters need the same counterexample, and the history may be on disk. */
const cache = new WeakMap<Verdict, { readonly key: readonly unknown[]; found: Counterexample }>();

/**
 * Looks up the operations and faults of the violation that the headline quotes. Returns
 * null unless the verdict is invalid.
 */
export function findCounterexample({ history, results }: CheckedHistory): Counterexample | null {
  const { verdict, findings, causes } = results;
  const key = [history, findings, causes];
  const cached = cache.get(verdict);
  if (cached?.key.every((each, at) => each === key[at]) === true) return cached.found;
  const finding = getLeadingFinding(results);
  if (finding === undefined) return null;
  const part = toVerdict(finding, verdict);
  const violation = selectViolation(part, listViolations(part));
  const quoted = causes?.filter((cause) => cause.violation.id === finding.signature);
  const found = resolveViolation({ finding, part, violation }, history, quoted);
  cache.set(verdict, { key, found });
  return found;
}

/** Returns the ID of a violation within its run. The one that its finding quotes has the finding's signature. */
export function formatViolationId(signature: string, { id }: Violation, quoted: Violation): string {
  return id === quoted.id ? signature : `${signature}, example ${id}`;
}

/** Looks up the operations and faults of one violation of a finding. The witness also has the faults of its `causes`. */
export function resolveViolation(
  { finding, part, violation }: Pick<Counterexample, 'finding' | 'part' | 'violation'>,
  history: History,
  causes: readonly Cause[] = [],
): Counterexample {
  const { anomaly, summary, node = null } = violation;
  const { referenced, neighbors } = lookUpOperations(history, violation);
  const { members: selected, followed } = addDependencies(violation, referenced, neighbors);
  const members = selected.map((each) => ({
    ...each,
    label: each.label ?? findModelLabel(violation, each.record),
  }));
  const operations = members.map(toWitnessOperation);
  const ends = operations.flatMap((each) => (each.isCulprit ? (each.returnNs ?? each.callNs) : []));
  const atNs = ends.length === 0 ? (violation.atNs ?? null) : Math.max(...ends);
  const essential = members.flatMap((each, at) =>
    isEssential(each) ? (operations[at] ?? []) : [],
  );
  const [key = null, otherKey] = new Set(operations.map((each) => parseName(each.key)));
  const faults = listFaultSpans(history).filter(({ status }) => status !== 'skipped');
  const linkedIds = causes.flatMap(({ link }) =>
    listLinkedFaults(link).map(({ faultId }) => faultId),
  );
  const witness: Witness = {
    checker: part.checker,
    anomaly,
    summary,
    key: violation.key ?? (otherKey === undefined ? key : null),
    ...(node === null ? {} : { node }),
    atNs,
    operations,
    faults: selectFaults(faults, { operations, essential, atNs, linkedIds }),
  };
  const examples = listViolations(part).filter(({ field }) => field === violation.field);
  return { finding, part, violation, examples, witness, members, followed, neighbors, faults };
}

/** Visits each operation when it is complete, without retaining it, because a history may not fit in memory. */
export function visitOperations(history: History, visit: (operation: Operation) => void): void {
  for (const operation of readOperations(history)) visit(operation);
}

interface Lookup {
  /** One for each reference of a violation. */
  readonly records: readonly (Operation | undefined)[];
  readonly neighbors: readonly Operation[];
}

/** The causes, the story and the reports resolve one violation in different copies of its verdict. Each pass over a long history takes seconds. */
const lookups = new WeakMap<History, Map<string, Lookup>>();

function lookUpOperations(
  history: History,
  { summary, references }: Violation,
): { readonly referenced: readonly Member[]; readonly neighbors: readonly Operation[] } {
  if (references.length === 0) return { referenced: [], neighbors: [] };
  const known = lookups.getOrInsertComputed(history, () => new Map());
  const key = JSON.stringify([summary, references.map(({ relevance }) => relevance)]);
  const cached = known.get(key);
  const isCurrent = cached?.records.every((each, at) => each && references[at]?.matches(each));
  const lookup = isCurrent === true ? cached : undefined;
  const records = lookup?.records ?? findRecords(history, references);
  const referenced = references.flatMap(({ fallback, relevance, label, note }, at) => {
    const record = records[at] ?? fallback;
    return record === undefined ? [] : { record, relevance, label, note };
  });
  const neighbors = lookup?.neighbors ?? collectNeighbors(history, referenced);
  if (known.size < maxLookups) known.set(key, { records, neighbors });
  return { referenced, neighbors };
}

const maxLookups = 4;

function findRecords(history: History, references: readonly Reference[]): Lookup['records'] {
  const found = new Map<Reference, Operation>();
  visitOperations(history, (record) => {
    for (const each of references) if (each.matches(record)) found.set(each, record);
  });
  return references.map((each) => found.get(each));
}

/** Operations that are further from the violation than this many events are not examined. */
const maxDistance = 100_000;

function collectNeighbors(history: History, referenced: readonly Member[]): Operation[] {
  const culprits = listRecords(referenced, 'culprit');
  const index = culprits.at(-1)?.invoke.index ?? -1;
  if (index < 0) return [];
  const keys = new Set(culprits.flatMap(listKeys));
  const neighbors: Operation[] = [];
  visitOperations(history, (each) => {
    const isNear = Math.abs(each.invoke.index - index) < maxDistance;
    if (isNear && listKeys(each).some((key) => keys.has(key))) neighbors.push(each);
  });
  return neighbors.sort((one, other) => one.invoke.index - other.invoke.index);
}

function toWitnessOperation({ record, relevance, label, note }: Member): WitnessOperation {
  const { invoke, complete } = record;
  const phase = complete?.phase === 'ok' || complete?.phase === 'fail' ? complete.phase : 'info';
  const output = complete?.phase === 'ok' ? complete.value : null;
  const raw = readRaw(complete?.raw);
  return {
    index: invoke.index,
    process: invoke.process,
    node: complete?.node ?? invoke.node ?? null,
    op: invoke.op,
    key: invoke.key ?? null,
    input: truncate(invoke.value),
    output: truncate(output),
    phase,
    callNs: invoke.timeNs,
    returnNs: phase === 'info' ? null : (complete?.timeNs ?? null),
    label: label ?? createLabel(record),
    ...(note === undefined ? {} : { note }),
    ...(typeof complete?.error === 'string' ? { error: complete.error } : {}),
    ...(relevance === 'culprit' ? { isCulprit: true } : {}),
    ...(raw && { raw }),
  };
}

const maxValueLength = 400;

/** A read of a set can return the whole set. */
function truncate(value: Json): Json {
  const text = JSON.stringify(value);
  return text.length <= maxValueLength ? value : `${text.slice(0, maxValueLength)}…`;
}

/** Describes an operation with its argument and result: `write 5`, `read → [1, 2]`. */
export function createLabel(operation: Operation): string {
  const { invoke, complete } = operation;
  const { op, value: input } = invoke;
  if (complete?.phase !== 'ok') return input === null ? op : `${op} ${formatValue(input)}`;
  const result = formatValue(complete.value);
  if (op === 'txn') return `${op} ${result}`;
  if (input === null) return `${op} → ${result}`;
  if (isRead(operation) && typeof input === 'object') return `${op} → ${result}`;
  const isEcho =
    !isRead(operation) && (complete.value === null || isSameValue(input, complete.value));
  return `${op} ${formatValue(input)}${isEcho ? '' : ` → ${result}`}`;
}

const maxElements = 8;

/** Formats a value as JSON without clutter. A long list keeps its end, which changed last. */
function formatValue(value: Json): string {
  if (isObject(value)) {
    const fields = Object.entries(value).map(
      ([name, each]) => `${name}: ${formatValue(each ?? null)}`,
    );
    return shorten(`{${fields.join(', ')}}`, 200);
  }
  if (!isList(value)) return shorten(maskSecrets(JSON.stringify(value)), 80);
  const hidden = value.length > maxElements ? [`… ${value.length - maxElements} more`] : [];
  return `[${[...hidden, ...value.slice(-maxElements).map(formatValue)].join(', ')}]`;
}
