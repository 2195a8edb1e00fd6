import { tmpdir } from 'node:os';
import { findExitAtStart } from '../../../core/cluster/incarnation.ts';
import type { Thrown } from '../../../core/cluster/cluster.ts';
import type { Plan, Results } from '../../../core/run/run.ts';
import { executeTest } from '../../../runner/execute.ts';
import { noSink } from '../../../runner/recorder.ts';
import { evaluateDespiteError } from '../../../runner/verdict/despite-error.ts';
import type { EventSink, RunListener } from '../../../runner/test.ts';
import type { Execution } from '../../../runner/execution.ts';
import type { SimulationOptions } from '../../../worlds/simulator/virtual-time.ts';
import { createSimulatedWorld } from '../../../worlds/simulator/world.ts';
import { type JudgeListener, evaluateExecution } from './evaluate-execution.ts';
import { doubtUndeclared } from '../../../plan/undeclared.ts';
import { createTest } from '../../../plan/create-test.ts';
import { type Parts, loadParts } from '../../../plan/registry/parts.ts';
import { renewParts } from '../../../plan/registry/renew-parts.ts';
import type { NodeLog } from '../../../checkers/log-patterns.ts';
import type { CoveredBlocks } from '../../../core/simulation/code-coverage.ts';
import { collectGoals } from '../../../runner/logs/assertions.ts';
import { getNodeKind } from '../../../core/cluster/world-traits.ts';
import { createPageFile } from '../../../results/page-file.ts';

/** The result of a simulated run. Nothing is written to disk. */
export interface SimulationResult {
  readonly execution: Execution;
  readonly results: Results;
  /** The simulated duration in nanoseconds, and the number of simulation events. */
  readonly virtualNs: number;
  readonly events: number;
  /** When the run's clock read 0, on that of the simulation. */
  readonly originNs: number;
  /** The coverage points that the nodes reached. Absent if the system defines none. */
  readonly reached?: readonly string[];
  /** The blocks that a Go program ran. */
  readonly covered?: CoveredBlocks;
  /** For each `Sometimes` and `Reachable` assertion that a program has logged, whether it held. */
  readonly goals: Readonly<Record<string, boolean>>;
}

/** The options of `simulate`. */
export interface SimulateOptions extends SimulationOptions, Pick<JudgeListener, 'onSuspicion'> {
  /** The plan's workload and system, if they are already resolved. */
  readonly parts?: Parts;
  readonly listener?: RunListener;
  /** Receives the nodes' exceptions, also in a run that is then aborted. */
  readonly onThrow?: (thrown: Thrown) => void;
}

/** Simulates and checks a plan in memory, for campaigns, shrinking and benchmarks. */
export async function simulate(
  plan: Plan,
  { parts, listener = {}, onThrow, onSuspicion, ...options }: SimulateOptions = {},
): Promise<SimulationResult> {
  const found = await renewParts(plan, parts ?? (await loadParts(plan)));
  const world = createSimulatedWorld(options, onThrow);
  const { time, reached } = world;
  const test = createTest(
    { plan, parts: found, world, keep: false },
    { runId: 'simulated', workDir: '' },
  );
  // Events are only traced; the runner keeps the history.
  let originNs: number | undefined;
  const sink: EventSink = {
    ...noSink,
    paging: { store: createPageFile(tmpdir()) },
    append(event) {
      originNs ??= time.nowNs() - event.timeNs;
      options.trace?.note('the history', 'gets', JSON.stringify(event));
    },
  };
  const logs: NodeLog[] = [];
  const onLog: RunListener['onLog'] = async (node, log) => {
    logs.push({ node, file: 'node.log', lines: log.split('\n') });
    await listener.onLog?.(node, log);
  };
  const listening = getNodeKind(plan) === 'program' ? { ...listener, onLog } : listener;
  const { execution, results } = await evaluateDespiteError(
    (onRecorded) => time.run(() => executeTest(test, sink, { ...listening, onRecorded })),
    (recorded) =>
      evaluateExecution(plan, recorded, {
        parts: found,
        // A search would pay for the advice on weaker options with every failing seed.
        checker: doubtUndeclared(plan, found.workload, found.workload.checker(plan)),
        readLogs: () => logs,
        areLogsSaved: false,
        onSuspicion,
      }),
  );
  await assertStartsWithoutCrash(plan, found, execution);
  const covered = world.getCodeCoverage();
  const ended = {
    execution,
    results,
    virtualNs: time.nowNs(),
    events: time.events(),
    // A run that fails to start has no events, and states its origin itself.
    originNs: originNs ?? Number(execution.facts.originNs ?? 0),
    goals: collectGoals(logs),
    ...(covered && {
      covered: {
        code: covered.code,
        blocks: covered.blocks,
        ...(covered.lockOrders && { lockOrders: covered.lockOrders }),
      },
    }),
  };
  const { simulation: { coveragePoints = [] } = {} } = test.system;
  return coveragePoints.length === 0 ? ended : { ...ended, reached: [...reached] };
}

/**
 * The control for a node that did not start after dtest had crashed its first start. If it exits without
 * that crash too, the fault is not to blame, and this rejects with the error of that start.
 */
export async function assertStartsWithoutCrash(
  plan: Plan,
  parts: Parts,
  { crashes = [] }: Execution,
): Promise<void> {
  const isBlamed = crashes.some(({ interruptedStart }) => interruptedStart !== undefined);
  if (!isBlamed || plan.conditions === undefined) return;
  const { firstStartCrash: _, ...conditions } = plan.conditions;
  const control = { ...plan, conditions, timeMs: 1, nemesis: [], faults: [] };
  await simulate(control, { parts }).catch((error: unknown) => {
    if (findExitAtStart(error) !== undefined) throw error;
  });
}
