import type { Node } from '../../core/cluster/cluster.ts';
import type { Op, OpName, Outcome } from '../../core/history/event.ts';
import { listOperations } from '../../workloads/define-workload.ts';
import { findDeviation, formatExpected, formatOutcome } from './deviation.ts';
import { type Exchange, type TryCheck, toExchanges, unknownCause } from './try-check.ts';
import { type ProbeCase, type ProbeStep, listProbeCases } from './probe-cases.ts';
import { isRefusal } from './responses.ts';
import { trySmokeTests } from './smoke-tests.ts';
import { type Attempt, type Trial, invokeOnce, readUntil } from './trial.ts';

const maxAttempts = 5;
const retryIntervalMs = 1000;

/** Sends each kind of operation through a node that accepts writes, and checks the responses. */
export async function tryOperations(trial: Trial, serving: Node): Promise<readonly TryCheck[]> {
  const { operations } = trial.system.driver;
  const cases = trial.hasKeys ? listProbeCases(operations, trial) : [];
  const findings: TryCheck[] = [];
  const readsNull = ({ wanted }: ProbeStep): boolean =>
    wanted.kind === 'answer' && wanted.value === null;
  for (const each of cases.filter(({ steps }) => trial.readsAbsentKeys || !steps.some(readsNull))) {
    trial.signal?.throwIfAborted();
    const finding = await tryCase(trial, serving, each, maxAttempts);
    const { next, ...withoutAdvice } = finding;
    const isRepeated = finding.result === 'good' && findings.some((other) => other.next === next);
    findings.push(isRepeated ? withoutAdvice : finding);
  }
  const covered = cases.flatMap(({ steps }) => steps.map(({ op }) => op));
  return [...findings, ...(await tryUncoveredOperations(trial, covered))];
}

/** Tries the operations that neither these nor a custom workload cover. */
async function tryUncoveredOperations(
  trial: Trial,
  covered: readonly OpName[],
): Promise<readonly TryCheck[]> {
  const { driver, extensions } = trial.system;
  const custom = (extensions?.workloads ?? []).flatMap(listOperations);
  const { findings, sent } = await trySmokeTests(trial, [...covered, ...custom]);
  const left = driver.operations.filter((op) => !sent.includes(op));
  return [...findings, ...left.map(describeUnknownOperation)];
}

async function tryCase(
  trial: Trial,
  serving: Node,
  probe: ProbeCase,
  attempts: number,
): Promise<TryCheck> {
  const { did, steps } = probe;
  const key = trial.freshKey();
  const exchanges: Exchange[] = [];
  let came = '';
  let expected = '';
  let advice: Pick<TryCheck, 'next'> = {};
  for (const each of steps) {
    const isExpected = (read: Outcome): boolean => findDeviation(each, read) === null;
    const { node, outcome } = await invokeServing(trial, serving, {
      op: each.op,
      key,
      value: each.value,
    });
    exchanges.push(...toExchanges(node, outcome));
    if ('advice' in outcome) advice = { next: String(outcome.advice) };
    expected = formatExpected(each.wanted);
    came = formatOutcome(outcome);
    const deviation = findDeviation(each, outcome);
    if (deviation === null) continue;
    if (each.op === 'write' && !('needsCondition' in outcome)) {
      // An earlier write succeeded, but the shard of this key may have no leader yet.
      if (attempts === 1)
        return { did, ...deviation, result: 'wrong', next: refusedWriteAdvice, exchanges };
      await trial.clock.sleep(retryIntervalMs, trial.signal);
      return tryCase(trial, serving, probe, attempts - 1);
    }
    const mayBeStale = each.op === 'read' && steps.length > 1;
    const patient = trial.allowsStaleReads ? { ...trial, settleMs: trial.maxLagMs } : trial;
    if (!mayBeStale || !isExpected(await readUntil(patient, [node], key, isExpected))) {
      return { did, ...deviation, result: 'wrong', exchanges };
    }
    if (trial.allowsStaleReads) return { did, came: expected, expected, result: 'good' };
    return {
      did,
      came: `${came} at first, and ${expected} later`,
      expected,
      result: 'wrong',
      concernsService: true,
      next: outcome.phase === 'ok' ? staleReadAdvice : `the first read failed; ${unknownCause}`,
      exchanges,
    };
  }
  return { did, came, expected, result: 'good', ...advice };
}

/** The leader may have changed, or another node may serve the reads. */
async function invokeServing(trial: Trial, serving: Node, op: Op): Promise<Attempt> {
  const first = { node: serving, outcome: await invokeOnce(trial, serving, op) };
  // Repeating any other update could apply it twice.
  if (!isRefusal(first.outcome) || !['read', 'write'].includes(op.op)) return first;
  for (const node of trial.clientNodes.filter((each) => each !== serving)) {
    const outcome = await invokeOnce(trial, node, op);
    if (outcome.phase === 'ok') return { node, outcome };
  }
  return first;
}

const refusedWriteAdvice = `an earlier write succeeded, but this sequence failed ${maxAttempts} times, each with a new key; ${unknownCause}`;

const staleReadAdvice =
  'the client reported the update as done, but the next read did not return it. ' +
  'A run may report that as a violation. If the service allows stale reads by design, ' +
  "set `checkerOptions: { staleReads: 'allow' }`";

function describeUnknownOperation(op: string): TryCheck {
  return {
    did: op,
    came: 'not sent',
    expected: 'a predictable response',
    result: 'skipped',
    next: `only a custom workload can specify what ${op} must return; see defineWorkload`,
  };
}
