import type { Ambushable } from '../../../core/faults/ambush.ts';
import type { Cluster, Quiescence } from '../../../core/cluster/cluster.ts';
import type { HandoverControl } from '../../../core/faults/handover.ts';
import type { JsonObject } from '../../../core/json.ts';
import { rngOf } from '../../../core/math/rng.ts';
import type { CallKindCoverage } from '../../../core/simulation/storage-calls.ts';
import type { SimulatorLimits } from '../../../core/simulation/simulator-limits.ts';
import type { WorldOptions } from '../../../core/cluster/world.ts';
import {
  type SimulatedEnvironment,
  defaultElectionMs,
} from '../../../core/simulation/environment.ts';
import { defaultEnvironment, describeEnvironment } from '../environment.ts';
import { createLinks } from '../links.ts';
import { createNetworkControl } from '../network-control.ts';
import type { Simulation } from '../virtual-time.ts';
import { FirstStartAmbush } from './first-start.ts';
import type { Guests } from './guest.ts';
import type { LinuxMachine } from './machine.ts';
import { type LinuxMachines, createLinuxMachines } from './machines.ts';
import { Backlog } from './network/backlog.ts';
import { SimulatedHold } from '../traffic-hold.ts';
import { EventAmbushes } from './ambush/at-events.ts';
import { RequestAmbush } from './ambush/in-request.ts';
import { Handovers } from './ambush/handovers.ts';

/** Starts programs on simulated machines. Their processes and files end with the simulation. */
export async function startLinuxCluster(
  time: Simulation,
  guests: Guests,
  {
    system: { launch },
    nodes,
    settings,
    seed = 0,
    conditions = defaultEnvironment,
    electionMs = defaultElectionMs,
    signal,
    onProgress,
    onNodes,
  }: WorldOptions,
): Promise<Cluster & Quiescence & Ambushable & HandoverControl> {
  const rng = rngOf(seed, 'simulator');
  const network = createLinks(time, conditions.network, rng.split('links'));
  const backlog = new Backlog(time);
  const hold = new SimulatedHold(time.clock);
  const ambushOptions = { time, backlog, electionMs, seed, sweep: conditions.sweep };
  const ambushes = new EventAmbushes({ ...ambushOptions, rng: rng.split('events') });
  const handovers = new Handovers({ ...ambushOptions, rng: rng.split('handovers') });
  const created = createLinuxMachines({
    time,
    nodes,
    launch,
    settings,
    conditions,
    rng,
    guests,
    backlog,
    electionMs,
    drawEnding: network.drawEnding,
    hold,
    transmit: (from, to, deliver) => network.send(from, to, deliver),
    onEvent(machine, event) {
      ambushes.observe(machine, event);
      handovers.observe(machine, event);
    },
  });
  time.use(created);
  const { machines } = created;
  onNodes?.(machines);
  const inRequest = new RequestAmbush(time, machines);
  const watchers = { time, conditions, inRequest };
  const interruptedStart = await watchFirstStart(created, ambushes, watchers);
  await startMachines(machines, { time, intervalMs: launch.startIntervalMs, signal, onProgress });
  return {
    world: 'sim',
    isIsolated: true,
    nodes: machines,
    network: { ...createNetworkControl(network, nodes.length), hold },
    ...createAmbushControl(ambushes, machines),
    ...handovers.createControl(machines),
    facts: { ...describeEnvironment(conditions), ...guests.facts },
    programs: {
      collectFacts: () => collectFacts(guests, created, ambushes),
      interruptedStart,
      setFaultAlone: (isAlone) => allowSlowStops(machines, isAlone),
      markReady() {
        ambushes.calls.kinds.markReady();
        if (conditions.isStartSaved === true) for (const machine of machines) machine.saveFiles();
      },
      listRealFiles: () => created.listRealFiles(),
      getClientLog: () => created.clientLog.getTail(),
      listEvents: () => created.recentEvents.list(),
      watchStorage: (node, crash) => inRequest.watch(node, crash),
      watchPoints: (node, planned) =>
        (machines.find(({ id }) => id === node) as LinuxMachine).holds.watch(planned),
      setExtraDelay: network.setExtraDelay,
      haveCommunicated: created.haveCommunicated,
    },
    calm() {
      network.calm();
      for (const { slowParts } of machines) slowParts.isCalm = true;
    },
    atRest: () => undefined,
    [Symbol.asyncDispose]: () => shutDown(machines),
  };
}

function shutDown(machines: readonly LinuxMachine[]): Promise<void> {
  for (const machine of machines) machine.shutDown();
  return Promise.resolve();
}

/** Lets faults see the storage calls. If the seed crashes a first start, it does that, and resolves with how. */
async function watchFirstStart(
  created: LinuxMachines,
  ambushes: EventAmbushes,
  {
    time,
    conditions,
    inRequest,
  }: {
    readonly time: Simulation;
    readonly conditions: SimulatedEnvironment;
    readonly inRequest: RequestAmbush;
  },
): Promise<string | undefined> {
  const { machines } = created;
  const { firstStartCrash } = conditions;
  // Neither a command that expects no data nor one that expects all of it is made for half of it.
  const firstStart =
    firstStartCrash !== undefined && created.hasUniformStarts()
      ? new FirstStartAmbush(machines[0] as LinuxMachine, firstStartCrash, time)
      : undefined;
  for (const machine of machines) {
    machine.data.watchCalls((call) => {
      firstStart?.observe(machine, call);
      inRequest.observe(machine, call);
      return ambushes.calls.observe(machine, call);
    });
  }
  await firstStart?.run();
  return firstStart?.description;
}

interface StartOptions extends Pick<WorldOptions, 'signal'> {
  readonly time: Simulation;
  /** Default: all machines start at once. */
  readonly intervalMs: number | undefined;
  readonly onProgress: WorldOptions['onProgress'];
}

async function startMachines(
  machines: readonly LinuxMachine[],
  { time, intervalMs, signal, onProgress }: StartOptions,
): Promise<void> {
  for (const machine of machines) {
    await machine.start();
    if (intervalMs === undefined) continue;
    onProgress?.(`waiting until ${machine.id} listens`);
    await waitUntilListening(machine, time, signal);
    await time.clock.sleep(intervalMs, signal);
    signal?.throwIfAborted();
  }
}

/** A shutdown may need the peers, for example to hand over the leadership. */
function allowSlowStops(machines: readonly LinuxMachine[], isFaultAlone: boolean): void {
  const isUndisturbed = isFaultAlone && machines.every((each) => each.getExit() === undefined);
  for (const machine of machines) machine.mayStopSlowly = isUndisturbed;
}

function createAmbushControl(
  ambushes: EventAmbushes,
  machines: readonly LinuxMachine[],
): Ambushable {
  return {
    beginAmbush(ambush) {
      ambushes.begin(ambush, machines);
      return Promise.resolve();
    },
    endAmbush: () => Promise.resolve(ambushes.end()),
    listAmbushSteps: () => ambushes.steps,
    countHeldThreads: () => ambushes.countHeldThreads(),
    describeActivity: (ids) =>
      ambushes.describeActivity(machines.filter(({ id }) => ids.includes(id))),
  };
}

function collectFacts(
  guests: Guests,
  created: LinuxMachines,
  ambushes: EventAmbushes,
): Cluster['facts'] {
  return {
    ...guests.collectFacts?.(),
    ...collectDiskFacts(created.machines, ambushes.calls.kinds.list()),
    ...collectGaps(created.machines),
    checksum: created.getChecksum(),
  };
}

const maxSparedFiles = 10;

function collectDiskFacts(
  machines: readonly LinuxMachine[],
  storageCalls: readonly CallKindCoverage[],
): JsonObject {
  const [beyondExt4] = machines.flatMap(({ id, data }) =>
    data.damages
      .filter(({ needsPosix }) => needsPosix)
      .map(({ description }) => `after a power loss of ${id}, ${description}`),
  );
  const listFiles = (kind: 'sparedFiles' | 'sparedFilesInUse'): string[] =>
    [...new Set(machines.flatMap((machine) => [...machine.data[kind]]))].slice(0, maxSparedFiles);
  const sparedFiles = listFiles('sparedFiles');
  const sparedFilesInUse = listFiles('sparedFilesInUse');
  return {
    ...(sparedFiles.length > 0 && { sparedFiles }),
    ...(sparedFilesInUse.length > 0 && { sparedFilesInUse }),
    ...(beyondExt4 !== undefined && { beyondExt4 }),
    ...(storageCalls.length > 0 && { storageCalls: storageCalls.map((kind) => ({ ...kind })) }),
  };
}

function collectGaps(machines: readonly LinuxMachine[]): Pick<SimulatorLimits, 'simulatorGaps'> {
  const gaps = machines
    .map((machine) => [machine.id, machine.listGaps()] as const)
    .filter(([, names]) => names.length > 0);
  return gaps.length === 0 ? {} : { simulatorGaps: Object.fromEntries(gaps) };
}

const maxListenWaitMs = 10_000;
const pollIntervalMs = 50;

/** Gives up silently, since a node may listen only once its peers run. */
async function waitUntilListening(
  machine: LinuxMachine,
  { clock }: Simulation,
  signal?: AbortSignal,
): Promise<void> {
  for (
    let waitedMs = 0;
    waitedMs < maxListenWaitMs && signal?.aborted !== true && !(await machine.isListening());
    waitedMs += pollIntervalMs
  )
    await clock.sleep(pollIntervalMs);
}
