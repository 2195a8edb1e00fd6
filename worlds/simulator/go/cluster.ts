import type { Ambushable } from '../../../core/ambush.ts';
import type { Cluster, Quiescence } from '../../../core/cluster.ts';
import type { GoPackage } from '../../../core/system.ts';
import type { NodeId } from '../../../core/node-id.ts';
import { rngOf } from '../../../core/rng.ts';
import type { WorldOptions } from '../../../core/world.ts';
import { type AmbushTarget, createAmbushes } from '../ambush/ambushes.ts';
import { defaultConditions, describeConditions } from '../conditions.ts';
import { createLinks } from '../links.ts';
import { createNetworkControl } from '../network-control.ts';
import { transmit } from '../send.ts';
import type { Simulation } from '../virtual-time.ts';
import { buildForSimulator } from './build.ts';
import type { GoMachine } from './machine.ts';
import { createGoMachines } from './machines.ts';
import { RoleProbe } from './role-probe.ts';

/** Starts a Go program on simulated machines. Its processes and files end with the simulation. */
export async function startGoCluster(
  time: Simulation,
  go: GoPackage,
  {
    system: { launch, driver },
    nodes,
    settings,
    seed = 0,
    conditions = defaultConditions,
  }: WorldOptions,
): Promise<Cluster & Quiescence & Ambushable> {
  const program = buildForSimulator(go);
  const rng = rngOf(seed, 'simulator');
  const network = createLinks(time, conditions.network, rng.split('links'));
  const targets = new Map<NodeId, AmbushTarget>();
  const probe: RoleProbe = new RoleProbe(time, (id) =>
    driver.inspect(machines[nodes.indexOf(id)] as GoMachine),
  );
  const ambushes = createAmbushes({
    time,
    machines: targets,
    rng: rng.split('ambush'),
    standing: (id) => probe.getRole(id),
    coveragePoints: () => [],
  });
  const created = createGoMachines({
    time,
    nodes,
    launch,
    settings,
    conditions,
    rng,
    executable: program.path,
    transmit: (from, to, deliver) =>
      probe.afterResponse(from, () => transmit({ network, ambushes }, from, to, deliver)),
    onSend(id) {
      if (ambushes.activeTrigger() === null) return;
      probe.ask(id);
      probe.afterResponse(id, () => ambushes.activeTrigger()?.sends?.(id));
    },
  });
  time.use(created);
  const { machines } = created;
  for (const machine of machines) {
    targets.set(machine.id, {
      note: (message) => machine.note(message),
      powerCycle: (why) => machine.crash(why),
    });
    await machine.start();
    if (launch.startIntervalMs === undefined) continue;
    await waitUntilListening(machine, time);
    await time.clock.sleep(launch.startIntervalMs);
  }
  return {
    world: 'sim',
    nodes: machines,
    network: createNetworkControl(network, ambushes, nodes.length),
    ...ambushes.port,
    async beginAmbush(ambush) {
      // A trigger compares later terms with those at its start.
      for (const id of nodes) probe.ask(id);
      for (const id of nodes) await new Promise<void>((done) => probe.afterResponse(id, done));
      await ambushes.port.beginAmbush(ambush);
    },
    facts: { ...describeConditions(conditions), go: program.version },
    getChecksum: () => created.getChecksum(),
    calm: () => network.calm(),
    atRest: () => undefined,
    async [Symbol.asyncDispose]() {
      for (const machine of machines) await machine.kill();
    },
  };
}

const maxListenWaitMs = 10_000;
const pollIntervalMs = 50;

/** Gives up silently, since a node may listen only once its peers run. */
async function waitUntilListening(machine: GoMachine, { clock }: Simulation): Promise<void> {
  for (
    let waitedMs = 0;
    waitedMs < maxListenWaitMs && !(await machine.isListening());
    waitedMs += pollIntervalMs
  )
    await clock.sleep(pollIntervalMs);
}
