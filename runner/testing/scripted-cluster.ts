import { getBundledParts } from '../../plan/registry/parts.ts';
import { createChecker } from '../../plan/checker-options.ts';
import { adaptToWorkload } from '../../plan/registry/workload-support.ts';
import { type RunFlags, defaultRunOptions } from '../../plan/options.ts';
import { createPlan } from '../../plan/plan.ts';
import { createTest } from '../../plan/create-test.ts';
import type { Cluster, Link } from '../../core/cluster/cluster.ts';
import { type Op, type OpEvent, type Outcome, isFaultEvent } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import type { Plan } from '../../core/run/run.ts';
import type { NodeStatus, System, SystemTraits } from '../../core/system/system.ts';
import type { Workload } from '../../core/workload/workload.ts';
import type { World, WorldOptions } from '../../core/cluster/world.ts';
import { createTraits } from '../../core/system/defaults.ts';
import type { Declared } from '../../core/collections/apply-defaults.ts';
import { createSimulation } from '../../worlds/simulator/virtual-time.ts';
import { executeTest } from '../execute.ts';
import { noSink } from '../recorder.ts';
import { evaluateRun } from '../verdict/evaluate.ts';
import type { EventSink, Test } from '../test.ts';

/** The state of the cluster as a script sees it. */
export interface Scene {
  readonly nowMs: number;
  /** Returns for how long a node has been cut off from all others, or -1 if it is not. */
  isolatedMs(node: string): number;
  /** The number of partitions that have been healed. */
  readonly heals: number;
  /** The number of times that all nodes were down at once. */
  readonly fullRestarts: number;
}

/** A three-node key-value service, given as a function from requests to outcomes. */
export interface Script {
  respond(node: string, op: Op, scene: Scene): Outcome;
  /** Default: those of the bundled stores. */
  readonly operations?: readonly string[];
  readonly ignoresKeys?: boolean;
  /** Replaces the bundled workload that the options name. */
  readonly workload?: Workload;
  /** Default: 20 ms on every node. */
  latencyMs?(node: string): number;
  /** Default: every node serves clients, and none reports a leader. */
  inspect?(node: string, scene: Scene): NodeStatus;
  onStart?(node: string, scene: Scene): void;
  onKill?(node: string): void;
  /** Makes the nodes monitored. A log takes a second to read, as from a busy Docker daemon. */
  readonly readLog?: (node: string) => string;
  readonly storesData?: boolean;
  /** When the world reports that it has lost control, after which links cannot be changed. */
  readonly controlLostMs?: number;
  /** Interrupts the run, as Ctrl-C does. */
  readonly signal?: AbortSignal;
  readonly system?: Partial<Omit<System, 'traits'>> & { readonly traits?: Declared<SystemTraits> };
  /** Default: the history stays in the heap. */
  readonly paging?: EventSink['paging'];
  /** Default: never. */
  readonly isHeapFull?: Test['isHeapFull'];
}

export const rejected: Outcome = { phase: 'fail', reason: 'refused', error: 'not the primary' };

/** Applies a read or a write to a map. */
export function apply(data: Map<unknown, Json>, { op, key, value }: Op): Outcome {
  if (op === 'write') data.set(key, value);
  return { phase: 'ok', value: data.get(key) ?? null };
}

/** Creates a correct store of registers that all nodes share. */
export function createStore(): Pick<Script, 'respond'> {
  const data = new Map<unknown, Json>();
  return { respond: (_, op) => apply(data, op) };
}

/**
 * Runs the real run loop against a script, on virtual time. Failovers and deadlines take tens of
 * seconds, which tests against processes cannot afford for every case.
 */
export async function runScript(
  script: Script,
  options: RunFlags & { readonly workload?: string } = {},
  changePlan: (plan: Plan) => Plan = (plan) => plan,
) {
  const time = createSimulation();
  const { clock } = time;
  const { controlLostMs = Infinity, readLog, paging, isHeapFull = () => false } = script;
  const running = new Set(['n1', 'n2', 'n3']);
  let cut: readonly Link[] = [];
  let cutAtMs = 0;
  let blocked = 0;
  const counts = { heals: 0, fullRestarts: 0 };
  const nowMs = (): number => clock.nowNs() / 1e6;
  const isolatedMs = (node: string): number =>
    cut.filter(({ from, to }) => from === node || to === node).length === 4
      ? nowMs() - cutAtMs
      : -1;
  const getScene = (): Scene => ({ nowMs: nowMs(), isolatedMs, ...counts });
  const cluster: Cluster = {
    world: 'local',
    facts: {},
    nodes: [...running].map((id) => ({
      id,
      addresses: {},
      start() {
        if (!running.has(id)) script.onStart?.(id, getScene());
        running.add(id);
        return Promise.resolve();
      },
      kill() {
        script.onKill?.(id);
        running.delete(id);
        if (running.size === 0) counts.fullRestarts++;
        return Promise.resolve();
      },
      isRunning: () => Promise.resolve(running.has(id)),
      logs: () => Promise.resolve(''),
      ...(readLog && {
        async *streamLogs() {
          await clock.sleep(1000);
          yield readLog(id);
        },
        incarnations: () => Promise.resolve([]),
      }),
      storesData: () => Promise.resolve(script.storesData === true),
    })),
    network: {
      apply(state) {
        if (nowMs() >= controlLostMs) return Promise.reject(new Error('no connection'));
        if (cut.length > 0 && state.cut.length === 0) counts.heals++;
        cut = state.cut;
        cutAtMs = nowMs();
        return Promise.resolve({ appliedMs: 0, verifiedMs: 0, probes: 6, mechanism: 'script' });
      },
      dropped: () => Promise.resolve(blocked),
    },
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
  const { workload: named, system: bundled } = getBundledParts(options.workload ?? 'rw', 'raft');
  const workload = script.workload ?? named;
  const system: System = {
    name: 'script',
    summary: '',
    driver: {
      operations: script.operations ?? bundled.driver.operations,
      ignoresKeys: () => script.ignoresKeys === true,
      reportsLeader: script.inspect !== undefined,
      inspect: ({ id }) =>
        running.has(id)
          ? Promise.resolve().then(
              () => script.inspect?.(id, getScene()) ?? { id, role: 'equal' as const, term: 0 },
            )
          : Promise.reject(new Error('down')),
      connect: ({ id }) =>
        Promise.resolve({
          async invoke(op) {
            await clock.sleep(script.latencyMs?.(id) ?? 20);
            if (cut.length > 0) blocked++;
            if (!running.has(id)) return { phase: 'fail', reason: 'unreachable', error: 'down' };
            return script.respond(id, op, getScene());
          },
          [Symbol.asyncDispose]: () => Promise.resolve(),
        }),
    },
    settings: [],
    launch: bundled.launch,
    ...script.system,
    traits: createTraits(script.system?.traits ?? { defaultNodes: 3, needsBaseline: true }),
  };
  const parts = { workload, system: adaptToWorkload(workload, system) };
  const choices = { ...defaultRunOptions, seed: 1, concurrency: 3, ...options };
  const plan = changePlan(createPlan(parts, 'local', choices as typeof defaultRunOptions));
  const start = ({ onControlLost }: WorldOptions): Promise<Cluster> => {
    if (controlLostMs < Infinity)
      clock.after(controlLostMs, () => onControlLost?.('the watch ended'));
    return Promise.resolve(cluster);
  };
  const world = { name: 'local', start } as unknown as World;
  const test = createTest({ plan, parts, world, keep: false }, { runId: 'script', workDir: '' });
  const execution = await time.run(() =>
    executeTest({ ...test, clock, isHeapFull }, { ...noSink, paging }, { signal: script.signal }),
  );
  const results = await evaluateRun(plan, execution, createChecker(plan, workload), {
    workload,
    system: test.system,
    nemeses: test.nemeses,
  });
  const events = [...execution.history.events()];
  return {
    ...results,
    plan,
    execution,
    operations: events.filter((event): event is OpEvent => !isFaultEvent(event)),
    faultEvents: events.filter(isFaultEvent),
  };
}
