// Runs a simulated Go program once without clients, to learn what its runs depend on.
import type { Clock } from '../../core/time/clock.ts';
import type { Cluster } from '../../core/cluster/cluster.ts';
import { linksBetween } from '../../nemesis/targets.ts';
import type { CodeCoverage } from '../../core/simulation/code-coverage.ts';
import { type NodeId, nodeIds } from '../../core/cluster/node-id.ts';
import type { Plan } from '../../core/run/run.ts';
import { UnsupportedUse } from '../../core/simulation/unsupported-use.ts';
import { findLeader, isSettled, observe } from '../../runner/observer.ts';
import { waitUntilReady } from '../../runner/phases/prepare-cluster.ts';
import { splitByShard } from '../../runner/shards.ts';
import { defaultConditions } from '../../worlds/simulator/conditions.ts';
import { createSimulatedWorld } from '../../worlds/simulator/world.ts';
import type { Parts } from '../registry/parts.ts';

export interface ProgramProfile {
  /** The median time from the isolation of a leader to its successor. Absent if none was seen. */
  readonly electionMs?: number | undefined;
  /** Absent for other systems. */
  readonly code?: Omit<CodeCoverage, 'blocks'> | undefined;
}

const elections = 5;
const maxWaitMs = 30_000;
const minPollMs = 20;

/** The result depends on the plan's program, nodes and settings, but not on its seed. */
export async function measureProgram(
  plan: Plan,
  parts: Parts,
  onNote?: (line: string) => void,
): Promise<ProgramProfile> {
  if (plan.hasOpaqueNodes !== true) return {};
  const { system } = parts;
  const world = createSimulatedWorld();
  const { clock } = world.time;
  const timesMs: number[] = [];
  try {
    await world.time.run(async () => {
      await using cluster = await world.start({
        system,
        nodes: nodeIds(plan.nodes),
        settings: plan.settings,
        conditions: {
          ...defaultConditions,
          clocks: { ...plan.conditions?.clocks, ...defaultConditions.clocks },
        },
        runId: 'measured',
        owner: '',
        linkFaults: true,
        workDir: '',
        keep: false,
        // What the simulator refuses a native program recurs in the run, whose verdict names it.
        onControlLost: () => undefined,
      });
      await waitUntilReady({ ...parts, plan, clock }, cluster, {});
      if (system.driver.reportsLeader !== true || plan.nodes < 2) return;
      for await (const timeMs of timeElections(cluster, parts, clock)) timesMs.push(timeMs);
    });
  } catch (error) {
    // Any other error recurs in the run, which reports it with the nodes' logs.
    if (error instanceof UnsupportedUse) throw error;
  }
  const medianMs = timesMs.sort((one, other) => one - other)[timesMs.length >> 1];
  const electionMs = medianMs && Number(medianMs.toPrecision(2));
  if (electionMs !== undefined)
    onNote?.(`${system.name} replaces a leader in about ${electionMs} ms`);
  else if (plan.nodes > 1 && system.driver.reportsLeader !== true)
    onNote?.(
      `${system.name} has no \`leader\` in its system file, so faults have default durations`,
    );
  else if (plan.nodes > 1)
    onNote?.(`no election of ${system.name} could be measured, so faults have default durations`);
  return { electionMs, code: world.getCodeCoverage() };
}

/** Isolates one leader after another, and stops if the cluster does not elect or settle in time. */
async function* timeElections(
  cluster: Cluster,
  { system }: Parts,
  clock: Clock,
): AsyncGenerator<number> {
  const nowNs = (): number => clock.nowNs();
  await using observer = observe({ cluster, system, clock, nowNs, intervalMs: maxWaitMs });
  /** Returns the time until a condition holds, to within a tenth. */
  const measureUntil = async (isDone: () => Promise<boolean>): Promise<number | undefined> => {
    const startNs = nowNs();
    for (let waitedMs = 0; waitedMs < maxWaitMs; waitedMs = (nowNs() - startNs) / 1e6) {
      await clock.sleep(Math.max(minPollMs, waitedMs / 10));
      if (await isDone()) return (nowNs() - startNs) / 1e6;
    }
    return undefined;
  };
  const findFirstLeader = async (except = ''): Promise<NodeId | undefined> => {
    const [shard] = splitByShard(await observer.look()).values();
    return shard && findLeader({ ...shard, statuses: { ...shard.statuses, [except]: null } });
  };
  for (let count = 0; count < elections; count++) {
    const settledMs = await measureUntil(async () => isSettled(await observer.look()));
    const leader = await findFirstLeader();
    if (settledMs === undefined || leader === undefined) return;
    const others = cluster.nodes.map(({ id }) => id).filter((id) => id !== leader);
    await cluster.network.apply({ cut: linksBetween([leader], others) });
    const timeMs = await measureUntil(async () => (await findFirstLeader(leader)) !== undefined);
    if (timeMs === undefined) return;
    yield timeMs;
    await cluster.network.apply({ cut: [] });
  }
}
