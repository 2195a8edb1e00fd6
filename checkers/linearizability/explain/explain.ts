import type { AnomalyName } from '../../../core/anomaly.ts';
import { describeFault, overlapsSpan, readFaultField } from '../../../core/fault-spans.ts';
import type { Operation } from '../../../core/history.ts';
import type { Model } from '../../models/model.ts';
import type { ObjectName } from '../../models/view.ts';
import { createDecider } from '../algorithm.ts';
import { type Partition, filterPartition } from '../partition.ts';
import {
  describeResponder,
  describePlace,
  findRespondingNode,
  formatOperationAt,
  createTimeFormatter,
} from '../format.ts';
import { contradictAppendable } from './appendable.ts';
import { contradictCollection } from './collection.ts';
import { type Contradict, type Contradiction, type Culprit, missedWrite } from './contradiction.ts';
import { contradictCounter } from './counter.ts';
import {
  type Describer,
  type Diagnosis,
  type RelatedOperation,
  diagnoseMiss,
  diagnoseUnwritten,
} from './diagnose.ts';
import type { KeyHistory, KeyOperation } from './key-history.ts';
import { contradictMutex } from './mutex.ts';
import { contradictRegister } from './register.ts';
import { contradictSet } from './set.ts';

/** Why an operation cannot be linearized. */
export interface Explanation {
  readonly anomaly: AnomalyName;
  /** The kind of violation, without details: `missed an earlier write`. */
  readonly violation: string;
  /** One sentence with all details, without a full stop. */
  readonly sentence: string;
  /** The index of the operation that contradicts the culprit, if any. */
  readonly witness: number | null;
  /** The operations that justify the name of the anomaly. */
  readonly related: readonly RelatedOperation[];
}

/** The violation if no single operation contradicts the result. */
export const unordered = 'returned a result that cannot be linearized';

const contradictions: Readonly<Partial<Record<ObjectName, Contradict>>> = {
  register: contradictRegister,
  appendable: contradictAppendable,
  queue: contradictCollection('queue'),
  stack: contradictCollection('stack'),
  'priority-queue': contradictCollection('priority-queue'),
  set: contradictSet,
  counter: contradictCounter,
  mutex: contradictMutex,
};

export interface ExplainContext {
  /** The state after the longest linearizable prefix. */
  readonly stateText: string;
  readonly history: KeyHistory;
}

/**
 * Explains in one sentence why an operation cannot be linearized. `part` is the sub-history being
 * checked (usually one key's operations), and must end with that operation's return.
 */
export function explain(
  model: Model,
  part: Partition,
  culprit: Culprit,
  { stateText, history }: ExplainContext,
): Explanation {
  const record = part.records()[culprit.at];
  if (record === undefined) throw new Error(`expected an operation at index ${culprit.at}`);
  const view = model.view?.(part.operations.operation(culprit.at)) ?? null;
  const found = view === null ? null : contradictions[view.object]?.(model, part, culprit);
  const register = found ? null : reinterpretAsRegister(model, history);
  if (register !== null) {
    return explain(register.model, part, culprit, { stateText, history: register.history });
  }
  const contradiction: Contradiction = found ?? {
    violation: unordered,
    moment: 'ended',
    reason: `the longest linearizable prefix ends in the state ${stateText}`,
    witness: null,
  };
  const { violation, moment, reason, witness } = contradiction;
  const diagnosis = diagnose(contradiction, { model, part, record, history });
  const anomaly = diagnosis?.anomaly ?? contradiction.anomaly ?? 'not linearizable';
  const ordering = (contradiction.others ?? []).flatMap((at) => {
    const operation = findOperation(history, part.records()[at]);
    return operation === undefined ? [] : { operation, note: 'shows the order of the writes' };
  });
  const related = [...(diagnosis?.related ?? []), ...ordering];

  const event = moment === 'began' ? record.invoke : (record.complete ?? record.invoke);
  const label = formatOperationAt(model, part, culprit.at);
  const when = `${moment} ${createTimeFormatter(part).at(event)}`;
  const node = findRespondingNode(record);
  const onNode = node === undefined ? '' : ` on ${node}`;
  const proof = diagnosis === null ? '' : `; ${diagnosis.proof}`;
  const explained = { anomaly, violation, witness, related };
  const rival = findLikelierCulprit({ model, part, record, history }, witness);
  if (rival !== null) {
    const { operation, node: other, fault } = rival;
    return {
      ...explained,
      anomaly: 'not linearizable',
      related: [{ operation, note: 'the likelier culprit' }, ...ordering],
      sentence: `wrong read on ${other} during a fault (${fault}), or else${onNode}: ${label}${onNode} ${when}, but ${reason}; without the reads on ${other} during that fault, the results up to there are linearizable`,
    };
  }
  switch (anomaly) {
    case 'read from the future':
      return {
        ...explained,
        sentence: `${anomaly}${onNode}: ${label} ${when}, but ${diagnosis?.proof ?? reason}`,
      };
    case 'dirty read': {
      const sentence = `${anomaly}${onNode}: ${label} ${when}, but ${diagnosis?.proof ?? reason}`;
      return { ...explained, violation: 'saw a failed write', sentence };
    }
    case 'stale read':
    case 'duplicate':
      return {
        ...explained,
        sentence: `${diagnosis?.title ?? anomaly}${onNode}: ${label} ${when}, but ${reason}${proof}`,
      };
    case 'lost write':
    case 'split brain':
      return {
        ...explained,
        sentence: `${anomaly}: ${label}${onNode} ${when}, but ${reason}${proof}`,
      };
    case 'not linearizable': {
      const title =
        violation === missedWrite
          ? `stale read or lost write${onNode}`
          : `${describeResponder(record)} ${violation}`;
      return { ...explained, sentence: `${title}: ${label} ${when}, but ${reason}` };
    }
  }
}

/** Returns null unless every operation on the key has a view in `model.asRegister`. */
function reinterpretAsRegister(
  model: Model,
  history: KeyHistory,
): { readonly model: Model; readonly history: KeyHistory } | null {
  const { asRegister, ...others } = model;
  if (asRegister === undefined) return null;
  const operations: KeyOperation[] = [];
  for (const each of history.operations) {
    const intended = asRegister.view({ ...each.operation, phase: 'ok' });
    if (intended === null) return null;
    const lacksResult = each.isRead && each.record.complete?.phase !== 'ok';
    operations.push({ ...each, view: lacksResult ? null : intended });
  }
  return { model: { ...others, ...asRegister }, history: { ...history, operations } };
}

interface DiagnoseContext {
  readonly model: Model;
  readonly part: Partition;
  readonly record: Operation;
  readonly history: KeyHistory;
}

function diagnose(
  { violation, unwritten, witness }: Contradiction,
  { model, part, record, history }: DiagnoseContext,
): Diagnosis | null {
  const culprit = findOperation(history, record);
  if (culprit === undefined) return null;
  const moments = createTimeFormatter(part);
  const describe: Describer = {
    name: (each) =>
      `${model.describeOperation({ ...each.operation, phase: 'ok' })} ${describePlace(each.record)}`,
    end: (each) => moments.at(each.record.complete ?? each.record.invoke),
  };
  if (unwritten !== undefined) {
    return diagnoseUnwritten(history, { culprit, value: unwritten }, describe);
  }
  const earlier = findOperation(history, part.records()[witness ?? -1]);
  if (violation !== missedWrite || earlier === undefined) return null;
  return diagnoseMiss(history, { culprit, witness: earlier, init: model.init }, describe);
}

function findOperation(
  { operations }: KeyHistory,
  wanted: Operation | undefined,
): KeyOperation | undefined {
  return operations.find(({ calledAt }) => calledAt === wanted?.invoke.index);
}

const maxRecheckSteps = 20_000;

/**
 * If two reads contradict each other, the search blames the later one. The earlier one is the likelier
 * culprit if a fault affected only its node, and that node's reads during the fault are all that is wrong.
 */
function findLikelierCulprit(
  { model, part, record, history }: DiagnoseContext,
  witness: number | null,
): { readonly operation: KeyOperation; readonly node: string; readonly fault: string } | null {
  const operation = findOperation(history, part.records()[witness ?? -1]);
  const node = operation === undefined ? undefined : findRespondingNode(operation.record);
  if (operation?.isRead !== true || node === undefined) return null;
  const fault = history.faults.find((span) => {
    const targets = readFaultField(span.begin, 'targets');
    const isTarget = (each: string | undefined): boolean =>
      Array.isArray(targets) && targets.includes(each);
    return (
      isTarget(node) &&
      !isTarget(findRespondingNode(record)) &&
      overlapsSpan(span, operation.calledAt, operation.returnedAt)
    );
  });
  if (fault === undefined) return null;
  const rest = filterPartition(part, (at) => {
    const each = part.records()[at] as Operation;
    const isAffected =
      findRespondingNode(each) === node &&
      overlapsSpan(fault, each.invoke.index, each.complete?.index ?? Infinity);
    return !isAffected || model.readOnly?.(part.operations.operation(at)) !== true;
  });
  const isExcused = createDecider(model, rest.operations, 'auto').run(maxRecheckSteps) === 'valid';
  return isExcused ? { operation, node, fault: describeFault(fault.begin) } : null;
}
