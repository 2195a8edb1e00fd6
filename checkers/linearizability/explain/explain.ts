import type { AnomalyName } from '../../../core/verdict/anomaly.ts';
import { findRespondingNode } from '../../../core/history/history.ts';
import type { Model } from '../../models/model.ts';
import { valueKey } from '../../models/value.ts';
import type { ObjectName } from '../../models/view.ts';
import type { Partition } from '../partition.ts';
import { describeResponder, formatOperationAt, createTimeFormatter } from '../format.ts';
import { contradictAppendable } from './appendable.ts';
import { contradictCollection } from './collection.ts';
import {
  type Contradict,
  type Contradiction,
  type Culprit,
  createPrefix,
  missedWrite,
} from './contradiction.ts';
import { contradictCounter } from './counter.ts';
import { type RelatedOperation, diagnose } from './diagnose.ts';
import type { KeyHistory, KeyOperation } from './key-history.ts';
import { contradictMutex, contradictRegister, contradictSet } from './register.ts';
import { contradictVersions } from './versions.ts';

/** Why an operation cannot be linearized. */
export interface Explanation {
  readonly anomaly: AnomalyName;
  /** The kind of violation, without details: `missed an earlier write`. */
  readonly violation: string;
  /** One short sentence, without a full stop. */
  readonly sentence: string;
  /** The justification that the sentence leaves out; empty if it needs none. */
  readonly proof: string;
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

/**
 * Explains in one sentence why an operation cannot be linearized. `part` is the sub-history being
 * checked (usually one key's operations), and must end with that operation's return.
 */
export function explain(
  model: Model,
  part: Partition,
  culprit: Culprit,
  history: KeyHistory,
): Explanation {
  const record = part.records()[culprit.at];
  if (record === undefined) throw new Error(`expected an operation at index ${culprit.at}`);
  const view = model.view?.(part.operations.operation(culprit.at)) ?? null;
  const prefix = createPrefix(model, part, culprit);
  const found = (view && contradictions[view.object]?.(prefix)) ?? contradictVersions(prefix);
  const register = found ? null : reinterpretAsRegister(model, history);
  if (register !== null) {
    return explain(register.model, part, culprit, register.history);
  }
  const isMismatch = record.complete?.phase === 'fail';
  const contradiction: Contradiction = found ?? {
    violation: isMismatch ? 'reported a false mismatch' : unordered,
    moment: 'ended',
    reason: isMismatch
      ? 'its comparison succeeds in every order of the operations'
      : 'no order of the operations allows that',
  };
  const { violation, moment, reason, witness = null, others = [] } = contradiction;
  const findOperation = (at: number | null): KeyOperation | undefined =>
    history.operations.find(({ calledAt }) => calledAt === part.records()[at ?? -1]?.invoke.index);
  const ordering = others
    .flatMap((at) => findOperation(at) ?? [])
    .map((operation) => ({ operation, note: 'shows the order of the writes' }));
  const times = createTimeFormatter(part);
  const label = formatOperationAt(model, part, culprit.at);
  const when = `${moment} ${times.at(moment === 'began' ? record.invoke : (record.complete ?? record.invoke))}`;
  const node = findRespondingNode(record);
  const onNode = node === undefined ? '' : ` on ${node}`;

  const earlier = findOperation(witness);
  const suspect = findOperation(culprit.at);
  const diagnosis =
    suspect && diagnose(contradiction, { model, history, times, culprit: suspect }, earlier);
  const anomaly = diagnosis?.anomaly ?? contradiction.anomaly ?? 'not linearizable';
  // The proof about a value that was never written includes the reason.
  const isImplied = contradiction.unwritten !== undefined;
  const why = diagnosis && isImplied ? diagnosis.proof : reason;
  const proof = [contradiction.proof, !isImplied && diagnosis?.proof].filter(Boolean).join('; ');
  const title =
    diagnosis || anomaly !== 'not linearizable'
      ? `${diagnosis?.title ?? anomaly}${onNode}`
      : violation === missedWrite
        ? `stale read or lost write${onNode}`
        : `${describeResponder(record)} ${violation}`;
  // The node that exposed a loss need not be the one that caused it.
  const isLoss = anomaly === 'lost write' || anomaly === 'split brain';
  const subject = isLoss ? `${anomaly}: ${label}${onNode}` : `${title}: ${label}`;
  return {
    anomaly,
    violation: anomaly === 'dirty read' ? 'saw a failed write' : violation,
    sentence: `${subject} ${when}, but ${why}`,
    proof,
    witness,
    related: [...(diagnosis?.related ?? []), ...ordering],
  };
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
  const register = { ...others, ...asRegister, stateKey: valueKey };
  return { model: register, history: { ...history, operations } };
}
