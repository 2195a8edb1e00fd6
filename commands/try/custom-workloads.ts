import type { Node } from '../../core/cluster/cluster.ts';
import type { HistoryEvent, Key, Op, OpStage } from '../../core/history/event.ts';
import type { OpGenerator } from '../../core/workload/generator.ts';
import { historyOf } from '../../core/history/history.ts';
import { rngOf } from '../../core/math/rng.ts';
import type { Workload } from '../../core/workload/workload.ts';
import { createCustomWorkload } from '../../workloads/custom-workload.ts';
import { planCheckerOptions } from '../../plan/checker-options.ts';
import { defaultRunOptions } from '../../plan/options.ts';
import { formatRequest } from '../../workloads/smoke-steps.ts';
import { formatOutcome } from './format-outcome.ts';
import { type TryCheck, unknownCause } from './try-check.ts';
import { adviceOnLoss, whyRestartUnsupported, restartAll } from './restart.ts';
import { type Trial, invokeOnce } from './trial.ts';

const operations = 30;

/**
 * Runs each custom workload with one sequential client. Only one order is possible, so the
 * model must accept it. Then repeats it with all nodes killed
 * halfway, which acknowledged operations must survive.
 */
export async function tryCustomWorkloads(trial: Trial, node: Node): Promise<readonly TryCheck[]> {
  const findings: TryCheck[] = [];
  for (const definition of trial.system.extensions?.workloads ?? []) {
    trial.signal?.throwIfAborted();
    const workload = createCustomWorkload(definition);
    const canKill = whyRestartUnsupported(trial) === null;
    // Without new keys, or with objects that a generator names in its values, a second attempt would not start from the initial state.
    const isOnce =
      workload.hasCustomGenerator === true ||
      trial.system.driver.ignoresKeys?.(workload.operations) === true;
    const first = await tryWorkload(trial, node, { workload, isKilled: isOnce && canKill });
    if (isOnce || !canKill || first.result !== 'good') findings.push(first);
    else findings.push(first, await tryWorkload(trial, node, { workload, isKilled: true }));
  }
  return findings;
}

interface Attempt {
  readonly workload: Workload;
  readonly isKilled: boolean;
}

async function tryWorkload(trial: Trial, node: Node, attempt: Attempt): Promise<TryCheck> {
  const { workload, isKilled } = attempt;
  const did = `${workload.name}: ${operations} operations, one after the other${isKilled ? ', and all nodes killed and started again half-way' : ''}`;
  const common = {
    workload: workload.name,
    did,
    expected: 'responses that its model allows, from each kind of operation',
  };
  const { events, failures } = await perform(trial, node, attempt);
  const succeeded = new Set(
    events.flatMap((event) => ('op' in event && event.phase === 'ok' ? [event.op] : [])),
  );
  // A custom generator may keep an operation for a later phase.
  const isExpected = (op: string): boolean =>
    workload.hasCustomGenerator !== true || failures.has(op);
  const neverSucceeded = workload.operations.find((op) => isExpected(op) && !succeeded.has(op));
  if (neverSucceeded !== undefined) {
    const came = `no ${neverSucceeded} succeeded${failures.has(neverSucceeded) ? `: ${failures.get(neverSucceeded)}` : ', since none was generated'}`;
    return {
      ...common,
      came,
      result: failures.has(neverSucceeded) ? 'wrong' : 'unclear',
      next: unknownCause,
    };
  }
  const declared = planCheckerOptions({ workload, system: trial.system }, defaultRunOptions, {
    ...settings,
    settings: trial.settings,
    world: trial.cluster.world,
  });
  const options = { ...settings, settings: trial.settings, ...declared };
  const verdict = await workload.checker(options).check(historyOf(events));
  // A trial does not wait for convergence, so an eventual guarantee may be unknown.
  const isEventual = workload.guarantee?.(options).mayHoldLater !== undefined;
  const isAccepted = isEventual ? verdict.valid !== 'invalid' : verdict.valid === 'valid';
  if (isAccepted) return { ...common, came: verdict.summary, result: 'good' };
  const afterKill =
    trial.hasKeys && workload.hasCustomGenerator !== true
      ? adviceOnLoss
      : `${adviceOnModel}, or the restart lost data`;
  return {
    ...common,
    came: verdict.summary,
    result: verdict.valid === 'invalid' ? 'wrong' : 'unclear',
    next: verdict.valid !== 'invalid' ? unknownCause : isKilled ? afterKill : adviceOnModel,
  };
}

const adviceOnModel =
  'the model rejects the results of a single client. dtest does not know whether the model, the client or the service is wrong';

const settings = { keys: 1, opsPerKey: operations, readRatio: 0.3, concurrency: 1 };

async function perform(
  trial: Trial,
  node: Node,
  { workload, isKilled }: Attempt,
): Promise<{
  readonly events: readonly HistoryEvent[];
  /** The last error of each kind of operation that did not succeed. */
  readonly failures: ReadonlyMap<string, string>;
}> {
  const events: HistoryEvent[] = [];
  const failures = new Map<string, string>();
  const keys = new Map<Key, Key>();
  const rng = rngOf(1, workload.name);
  const send = async (op: Op, stage?: OpStage): Promise<readonly HistoryEvent[]> => {
    const { key = 0 } = op;
    if (!keys.has(key))
      keys.set(key, typeof key === 'string' ? String(trial.freshKey()) : trial.freshKey());
    const outcome = await invokeOnce(trial, node, { ...op, key: keys.get(key) ?? key });
    if (outcome.phase !== 'ok')
      failures.set(op.op, `${formatRequest(op.op, op.value)} → ${formatOutcome(outcome)}`);
    const index = events.length;
    const common = { process: index / 2, op: op.op, key, value: op.value, ...(stage && { stage }) };
    const result = outcome.phase === 'ok' ? outcome : { ...outcome, value: op.value };
    events.push(
      { ...common, index, timeNs: index, phase: 'invoke' },
      { ...common, index: index + 1, timeNs: index + 1, ...result },
    );
    return events.slice(-2);
  };
  const exhaust = async (first: OpGenerator, stage?: OpStage): Promise<void> => {
    let generator = first;
    let timeNs = 0;
    for (let turn = 0; turn < operations; turn++) {
      if (isKilled && stage === undefined && turn === operations / 2) await restartAll(trial);
      const next = generator.next({ timeNs, free: [0], workers: 1, rng });
      if (next.kind === 'done') return;
      // A pause of the generator is skipped.
      if (next.kind === 'pending') timeNs = next.untilNs ?? timeNs;
      const sent = next.kind === 'op' ? await send(next.draw.op, stage) : [];
      generator = sent.reduce((then, event) => then.update(event), next.then);
    }
  };
  const options = { ...settings, settings: trial.settings };
  await exhaust(workload.generator(options));
  if (workload.hasCustomChecker === true) {
    const final = workload.finalGenerator?.(options, historyOf(events));
    if (final !== undefined) await exhaust(final, 'recovery');
    for (const { op } of workload.finalReads?.(options, historyOf(events)) ?? [])
      await send(op, 'recovery');
  }
  return { events, failures };
}
