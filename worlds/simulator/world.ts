import { type Ambushable, ambushVariants } from '../../core/faults/ambush.ts';
import type { Cluster, Quiescence, Thrown } from '../../core/cluster/cluster.ts';
import type { ReportedViolation } from '../../core/protocol/invariant.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { rngOf } from '../../core/math/rng.ts';
import type { World, WorldOptions } from '../../core/cluster/world.ts';
import { type Ambushes, createAmbushes } from './ambush/ambushes.ts';
import { type BehaviorWatch, watchBehavior } from './behavior-watch.ts';
import { defaultEnvironment, describeEnvironment } from './environment.ts';
import { createLinks } from './links.ts';
import { type Machine, createMachine } from './machine.ts';
import type { MachineOptions } from './machine-state.ts';
import { type MessageCodec, createCopyingCodec, sharingCodec } from './message-codec.ts';
import { createNodeConnections } from './node-connections.ts';
import { createCarrier, createSender } from './send.ts';
import { type Simulation, type SimulationOptions, createSimulation } from './virtual-time.ts';
import { type InvariantWatch, watchInvariants } from './invariant-watch.ts';
import { createCoverageRecorder } from './coverage-recorder.ts';
import { createNetworkControl } from './network-control.ts';
import { startLinuxCluster } from './linux/cluster.ts';
import { type Protocol, getRoleInfo } from '../../core/protocol/protocol.ts';
import type { CodeCoverage } from '../../core/simulation/code-coverage.ts';
import { createGuests } from './guests.ts';
import { CoverageCollector } from './go/coverage.ts';
import { SimulatedHold } from './traffic-hold.ts';

export interface SimulatedWorld extends World {
  readonly time: Simulation;
  /** The coverage points that the nodes reached. Complete once the run is over. */
  readonly reached: ReadonlySet<string>;
  /** Returns the code that the ended processes of a Go program have run, if there were any. */
  getCodeCoverage(): CodeCoverage | undefined;
}

/**
 * Creates an in-memory world on virtual time, in which a seed determines the execution. Use a new
 * one for each run.
 */
export function createSimulatedWorld(
  options?: SimulationOptions,
  onThrow?: (thrown: Thrown) => void,
): SimulatedWorld {
  const time = createSimulation(options);
  const reached = new Set<string>();
  const code = new CoverageCollector();
  return {
    name: 'sim',
    time,
    reached,
    getCodeCoverage: () => code.getCoverage(),
    unavailable: () => Promise.resolve(null),
    start(wanted) {
      time.limitActs(wanted.maxActs ?? Infinity);
      return wanted.system.launch.isUserProgram
        ? startLinuxCluster(time, createGuests(wanted, code), wanted)
        : start(time, reached, wanted, onThrow);
    },
    clean: () => Promise.resolve([]),
  };
}

/**
 * Shared messages keep their identity, which hides a wrong comparison behind a test for the same
 * object. So one in this many seeds copies them anyway, which changes nothing for a correct protocol.
 */
const seedsPerCopy = 8;

function chooseCodec(time: Simulation, { system, seed = 0 }: WorldOptions): MessageCodec {
  const canShare =
    system.simulation?.hasImmutableMessages === true &&
    !time.isUnoptimized &&
    seed % seedsPerCopy !== 0;
  return canShare ? sharingCodec : createCopyingCodec();
}

function createProtocol({ system, settings }: WorldOptions): Protocol<unknown, unknown> {
  const protocol = system.simulation?.createProtocol?.(settings);
  if (protocol !== undefined) return protocol;
  throw new Error(
    `the system "${system.name}" is a program of others, which cannot be simulated; use --world docker or local`,
  );
}

async function start(
  time: Simulation,
  reached: Set<string>,
  options: WorldOptions,
  onThrow?: (thrown: Thrown) => void,
): Promise<Cluster & Quiescence & Ambushable> {
  const { system, nodes, settings, seed = 0, conditions = defaultEnvironment } = options;
  const protocol = createProtocol(options);
  const rng = rngOf(seed, 'simulator');
  const network = createLinks(time, conditions.network, rng.split('links'));
  const machines = new Map<NodeId, Machine>();
  const codec = chooseCodec(time, options);
  const behavior = watchBehavior(system.simulation?.behaviorInvariants ?? []);
  const invariantWatch = createInvariantWatch(time, behavior, options);
  const coveragePoints = system.simulation?.coveragePoints ?? [];
  const coverage = createCoverageRecorder(coveragePoints, reached);
  const ambushes = createAmbushes({
    time,
    machines,
    standing(node) {
      const state = machines.get(node)?.protocolState();
      return state === undefined ? undefined : getRoleInfo(protocol, state);
    },
    coveragePoints(node) {
      const state = machines.get(node)?.protocolState();
      return state === undefined ? [] : coveragePoints.filter((each) => each.isReached(state));
    },
    rng: rng.split('ambush'),
  });
  const path = { time, network, codec, ambushes, machines, hold: new SimulatedHold(time.clock) };
  const connections = createNodeConnections(createCarrier(path));
  const thrown: Thrown[] = [];
  for (const id of nodes) {
    const node = createMachine({
      id,
      nodes,
      simulation: time,
      conditions,
      fileSystem: system.launch.fileSystem,
      protocol: behavior.observe(protocol),
      settings,
      rng: rng.split(id),
      codec,
      connections,
      send: createSender(id, path),
      ...createHooks(id, { time, invariantWatch, ambushes }),
      onThrow(each) {
        if (thrown.length < maxThrown) thrown.push({ ...each, clockNs: time.nowNs() });
        onThrow?.(each);
      },
      onDeath: coverage.killed,
      moments: coveragePoints.filter(({ of }) => of === 'killed'),
    });
    machines.set(id, node);
  }
  await Promise.all([...machines.values()].map((each) => each.start()));
  return {
    world: 'sim',
    nodes: [...machines.values()],
    network: {
      ...createNetworkControl(network, nodes.length, ambushes),
      hold: path.hold,
      stepAmbushes: ambushVariants,
    },
    ...ambushes.port,
    thrown,
    facts: describeEnvironment(conditions),
    calm: () => network.calm(),
    atRest: () => invariantWatch.atRest(runningStates(machines)),
    async [Symbol.asyncDispose]() {
      coverage.over();
      time.trace?.insight?.over();
      await Promise.all([...machines.values()].map((each) => each.kill()));
    },
  };
}

/** A node that is restarted often throws the same error again. */
const maxThrown = 3;

/** Creates the hooks that report a machine's events to the trace, the invariants and the ambush. */
function createHooks(
  id: NodeId,
  {
    time,
    invariantWatch,
    ambushes,
  }: { time: Simulation; invariantWatch: InvariantWatch; ambushes: Ambushes },
): Pick<MachineOptions, 'onTurn' | 'onSync' | 'onFileChange'> {
  const insight = time.trace?.insight;
  return {
    onTurn(_, state) {
      insight?.turned(id, state);
      invariantWatch.check(id, state);
      ambushes.activeTrigger()?.turned?.(id);
    },
    onSync() {
      insight?.synced(id);
      ambushes.activeTrigger()?.synced?.(id);
    },
    onFileChange(change) {
      ambushes.activeTrigger()?.changedFile?.(id, change);
    },
  };
}

/** Checks invariants after each turn of a node, if the caller wants violations reported. */
function createInvariantWatch(
  time: Simulation,
  behavior: BehaviorWatch,
  { system, onInvariantViolation }: WorldOptions,
): InvariantWatch {
  if (onInvariantViolation === undefined)
    return { check: () => undefined, atRest: () => undefined };
  const report = (violation: ReportedViolation): void => {
    // The handler may end the run, which happens through promises.
    time.markPromisesPending();
    time.trace?.insight?.violationSeen();
    onInvariantViolation(violation);
  };
  const states = watchInvariants(system.simulation?.invariants ?? [], report);
  return {
    ...states,
    check(node, state) {
      states.check(node, state);
      const violation = behavior.takeViolation();
      if (violation !== undefined) report(violation);
    },
  };
}

/** Returns the protocol states of all running nodes. */
function runningStates(machines: ReadonlyMap<NodeId, Machine>): ReadonlyMap<NodeId, unknown> {
  const states = new Map<NodeId, unknown>();
  for (const [id, each] of machines) {
    const state = each.protocolState();
    if (state !== undefined) states.set(id, state);
  }
  return states;
}
