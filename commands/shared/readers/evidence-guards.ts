/** Guards for the evidence of a stored verdict. */

import { anomalyNames } from '../../../core/verdict/anomaly.ts';
import type {
  EvidenceCrash,
  EvidenceException,
  EvidenceOperation,
  EvidenceReport,
  EvidenceTransaction,
  Example,
  LinearizabilityFailure,
  TransactionCycle,
} from '../../../core/verdict/evidence.ts';
import type { InvariantViolation } from '../../../core/protocol/invariant.ts';
import type { Json } from '../../../core/json.ts';
import {
  isFiniteNumber,
  isList,
  isString,
  listOf,
  nullable,
  objectOf,
  oneOf,
  optional,
} from '../../../diagnosis/evidence/json.ts';

const isJson = (value: unknown): value is Json => value !== undefined;

const callFields = {
  process: isFiniteNumber,
  node: nullable(isString),
  phase: oneOf('ok', 'info', 'fail'),
  callNs: isFiniteNumber,
  returnNs: nullable(isFiniteNumber),
};

function returnsAfterCall({ callNs, returnNs }: EvidenceOperation | EvidenceTransaction): boolean {
  return returnNs === null || returnNs >= callNs;
}

const isOperation = objectOf<Omit<EvidenceOperation, 'raw'>>(
  {
    ...callFields,
    label: isString,
    op: isString,
    key: nullable((value) => isString(value) || isFiniteNumber(value)),
    input: isJson,
    output: isJson,
    note: optional(isString),
  },
  returnsAfterCall,
);

export const isFailure = objectOf<LinearizabilityFailure>(
  {
    key: nullable(isString),
    model: isString,
    anomaly: optional(oneOf(...anomalyNames)),
    violation: optional(isString),
    proof: optional(isString),
    summary: isString,
    window: objectOf({ fromNs: isFiniteNumber, toNs: isFiniteNumber }),
    operations: listOf(isOperation),
    linearization: listOf(objectOf({ operation: isFiniteNumber, state: isString })),
    stuck: listOf(isFiniteNumber),
    contradictedBy: optional(isFiniteNumber),
    related: optional(listOf(isOperation)),
    omitted: isFiniteNumber,
  },
  ({ operations, stuck, linearization }) =>
    operations.length > 0 &&
    [...stuck, ...linearization.map(({ operation }) => operation)].every((at) => at in operations),
);

export const isCycle = objectOf<TransactionCycle>(
  {
    anomaly: isString,
    summary: isString,
    transactions: listOf(
      objectOf<EvidenceTransaction>(
        { ...callFields, name: isString, label: isString },
        returnsAfterCall,
      ),
    ),
    dependencies: listOf(
      objectOf({ kind: oneOf('ww', 'wr', 'rw', 'process', 'realtime'), why: isString }),
    ),
  },
  ({ transactions, dependencies }) =>
    transactions.length > 0 && transactions.length === dependencies.length,
);

export const isInvariantViolation = objectOf<InvariantViolation>({
  invariant: isString,
  node: optional(isString),
  timeNs: isFiniteNumber,
  summary: isString,
});

export const isExample = objectOf<Omit<Example, 'proof' | 'node' | 'value' | 'least'>>({
  words: isString,
  list: optional(objectOf({ key: isJson, elements: isList })),
  events: optional(listOf(isFiniteNumber)),
  premises: optional(listOf(isFiniteNumber)),
  transactions: optional(listOf(objectOf(callFields))),
});

export const isCrash = objectOf<EvidenceCrash>({
  lastMessage: isString,
  summary: isString,
  log: listOf(isString),
  atNs: optional(nullable(isFiniteNumber)),
  code: optional(nullable(isFiniteNumber)),
  failedAfterHealing: optional(oneOf(true, false)),
  stack: optional(listOf(objectOf({ name: isString, location: isString, origin: isString }))),
});

export const isThrown = objectOf<EvidenceException>({
  node: isString,
  stack: isString,
  input: isString,
});

export const isReport = objectOf<EvidenceReport>({
  node: isString,
  timeNs: isFiniteNumber,
  text: isString,
});
