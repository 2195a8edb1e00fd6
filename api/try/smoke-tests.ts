import { randomInt } from 'node:crypto';
import type { OpName } from '../../core/event.ts';
import type { Workload } from '../../core/workload.ts';
import { runSmokeTest } from '../../runner/phases/smoke-test.ts';
import { getSmokeTest } from '../../workloads/smoke-tests.ts';
import { listSupportedWorkloads } from '../registry/parts.ts';
import { adaptToWorkload } from '../registry/workload-support.ts';
import { planCheckerOptions } from '../run/checker-options.ts';
import { defaultRunOptions } from '../run/options.ts';
import type { Finding } from './finding.ts';
import { type Trial, highKeys } from './trial.ts';

const load = { keys: 1, opsPerKey: Infinity, readRatio: 0.5, concurrency: 1 };

/**
 * Runs the smoke tests of bundled workloads, as their baselines do, until every operation of the
 * client that one of them uses has been sent. Resolves also with the operations that have been.
 */
export async function trySmokeTests(
  trial: Trial,
  alreadySent: readonly OpName[],
): Promise<{ readonly findings: readonly Finding[]; readonly sent: readonly OpName[] }> {
  const { driver, extensions } = trial.system;
  const custom = extensions?.workloads?.map(({ name }) => name) ?? [];
  const sent = [...alreadySent];
  const findings: Finding[] = [];
  for (const workload of listSupportedWorkloads(trial.system)) {
    const own = workload.operations.filter((op) => driver.operations.includes(op));
    if (custom.includes(workload.name) || own.every((op) => sent.includes(op))) continue;
    // The smoke test of a probe expects an unused object.
    const isUsed = driver.ignoresKeys?.(own) === true && own.some((op) => sent.includes(op));
    if (isUsed && workload.probe !== undefined) continue;
    findings.push(await tryWorkload(trial, workload));
    trial.signal?.throwIfAborted();
    sent.push(...own);
  }
  return { findings, sent };
}

async function tryWorkload(trial: Trial, workload: Workload): Promise<Finding> {
  const { cluster, clock, settings, timeoutMs, signal } = trial;
  const system = adaptToWorkload(workload, trial.system);
  const options = { ...load, settings, world: cluster.world };
  const declared = planCheckerOptions({ workload, system }, defaultRunOptions, options);
  const test = getSmokeTest(workload, { ...options, ...declared });
  const firstKey = randomInt(highKeys.min, highKeys.max);
  const clients = { system, cluster, clock, settings, timeoutMs, signal, firstKey };
  const { problem } = await runSmokeTest(test, clients);
  const common = { did: `${workload.name}: ${test.did}`, expected: 'the results of a single copy' };
  if (problem === null) return { ...common, came: 'as expected', result: 'good' };
  return {
    ...common,
    came: problem.what,
    result: 'wrong',
    next: problem.advice,
    exchanges: problem.exchanges.flatMap(({ node, outcome: { raw } }) =>
      raw === undefined ? [] : { node, ...raw },
    ),
  };
}
