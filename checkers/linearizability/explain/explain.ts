import type { AnomalyName } from '../../../core/anomaly.ts';
import type { Operation } from '../../../core/history.ts';
import type { Model } from '../../models/model.ts';
import type { ObjectName } from '../../models/view.ts';
import type { Partition } from '../partition.ts';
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
  const related = diagnosis?.related ?? [];

  const event = moment === 'began' ? record.invoke : (record.complete ?? record.invoke);
  const label = formatOperationAt(model, part, culprit.at);
  const when = `${moment} ${createTimeFormatter(part).at(event)}`;
  const node = findRespondingNode(record);
  const onNode = node === undefined ? '' : ` on ${node}`;
  const proof = diagnosis === null ? '' : `; ${diagnosis.proof}`;
  const explained = { anomaly, violation, witness, related };
  switch (anomaly) {
    case 'dirty read': {
      const sentence = `${anomaly}${onNode}: ${label} ${when}, but ${diagnosis?.proof ?? reason}`;
      return { ...explained, violation: 'saw a failed write', sentence };
    }
    case 'stale read':
    case 'duplicate':
      return {
        ...explained,
        sentence: `${anomaly}${onNode}: ${label} ${when}, but ${reason}${proof}`,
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
  const find = (wanted: Operation | undefined): KeyOperation | undefined =>
    history.operations.find(({ calledAt }) => calledAt === wanted?.invoke.index);
  const culprit = find(record);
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
  const earlier = find(part.records()[witness ?? -1]);
  if (violation !== missedWrite || earlier === undefined) return null;
  return diagnoseMiss(history, { culprit, witness: earlier, init: model.init }, describe);
}
