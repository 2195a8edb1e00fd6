import type { Node } from '../../core/cluster.ts';
import type { HistoryEvent } from '../../core/event.ts';
import { historyOf } from '../../core/history.ts';
import { rngOf } from '../../core/rng.ts';
import type { Workload } from '../../core/workload.ts';
import { createCustomWorkload } from '../../workloads/custom-workload.ts';
import { planCheckerOptions } from '../run/checker-options.ts';
import { defaultRunOptions } from '../run/options.ts';
import { formatRequest, formatOutcome } from './deviation.ts';
import { type Finding, unknownCause } from './finding.ts';
import { adviceOnLoss, restartAll } from './restart.ts';
import { type Trial, invokeOnce } from './trial.ts';

const operations = 30;

/**
 * Runs each custom workload with one sequential client. Only one order is possible, so the
 * model must accept it. Then repeats it with all nodes killed
 * halfway, which acknowledged operations must survive.
 */
export async function tryCustomWorkloads(trial: Trial, node: Node): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  for (const definition of trial.system.extensions?.workloads ?? []) {
    trial.signal?.throwIfAborted();
    const workload = createCustomWorkload(definition);
    const quiet = await tryWorkload(trial, node, { workload, isKilled: false });
    findings.push(quiet);
    // Without keys, a second attempt would not start from the initial state.
    const isUsed = trial.system.driver.ignoresKeys?.(workload.operations) === true;
    if (isUsed || quiet.result !== 'good' || trial.obstacleTo('kill') !== null) continue;
    findings.push(await tryWorkload(trial, node, { workload, isKilled: true }));
  }
  return findings;
}

interface Attempt {
  readonly workload: Workload;
  readonly isKilled: boolean;
}

async function tryWorkload(trial: Trial, node: Node, attempt: Attempt): Promise<Finding> {
  const { workload, isKilled } = attempt;
  const did = `${workload.name}: ${operations} operations, one after the other${isKilled ? ', and all nodes killed and started again half-way' : ''}`;
  const common = { did, expected: 'responses that its model allows, from each kind of operation' };
  const { events, failures } = await perform(trial, node, attempt);
  const succeeded = new Set(
    events.flatMap((event) => ('op' in event && event.phase === 'ok' ? [event.op] : [])),
  );
  const neverSucceeded = workload.operations.find((op) => !succeeded.has(op));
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
  const verdict = await workload.checker({ ...settings, ...declared }).check(historyOf(events));
  // A trial has no final reads, without which an eventual guarantee may be unknown.
  const isEventual = workload.guarantee?.({ ...settings, ...declared }).mayHoldLater !== undefined;
  const isAccepted = isEventual ? verdict.valid !== 'invalid' : verdict.valid === 'valid';
  if (isAccepted) return { ...common, came: verdict.summary, result: 'good' };
  return {
    ...common,
    came: verdict.summary,
    result: verdict.valid === 'invalid' ? 'wrong' : 'unclear',
    next: verdict.valid !== 'invalid' ? unknownCause : isKilled ? adviceOnLoss : adviceOnModel,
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
  const key = trial.freshKey();
  const random = rngOf(1, workload.name);
  let generator = workload.generator(settings);
  for (let process = 0; process < operations; process++) {
    if (isKilled && process === operations / 2) await restartAll(trial);
    const context = { timeNs: process, free: [0], workers: 1, rng: random };
    const next = generator.next(context);
    if (next.kind !== 'op') break;
    const { op } = next.draw;
    const common = { process, op: op.op, key: op.key ?? 0 };
    const outcome = await invokeOnce(trial, node, { ...op, key });
    if (outcome.phase !== 'ok')
      failures.set(op.op, `${formatRequest(op.op, op.value)} → ${formatOutcome(outcome)}`);
    const at = { index: 2 * process, timeNs: 2 * process };
    const invoke: HistoryEvent = { ...at, ...common, phase: 'invoke', value: op.value };
    const complete: HistoryEvent = {
      ...common,
      index: at.index + 1,
      timeNs: at.timeNs + 1,
      ...(outcome.phase === 'ok' ? outcome : { ...outcome, value: op.value }),
    };
    events.push(invoke, complete);
    generator = next.then.update(invoke).update(complete);
  }
  return { events, failures };
}
