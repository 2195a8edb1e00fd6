import type Docker from 'dockerode';
import { randomBytes } from 'node:crypto';
import { type Cluster, healthyLinks } from '../core/cluster/cluster.ts';
import { startDatabases } from '../core/system/database.ts';
import { messageOf } from '../core/message-of.ts';
import { settleAll } from '../core/concurrent/settle-all.ts';
import type { WorldOptions } from '../core/cluster/world.ts';
import { createPacketNetwork } from '../worlds/links/packet-network.ts';
import { createNode } from './create-node.ts';
import { type StartContext, createPods } from './create-pods.ts';
import { type Engine, withAbortSignal } from './engine.ts';
import { type ReadyImages, ensureImages, ensurePulled } from './images/index.ts';
import { toLabels } from './labels.ts';
import { listResources, removeAll } from './remove.ts';
import { prepareServiceImages } from './service-images.ts';
import { startMembers } from './services/start-members.ts';
import { allowStartRetries } from './services/start-retries.ts';

/** Starts a cluster. A failed start leaves nothing behind. */
export async function startCluster(engine: Engine, given: WorldOptions): Promise<Cluster> {
  if (given.statements === true) {
    throw new Error(
      'expected the local world, because containers cannot reach the statement proxies; use --world local. A database may still run in a container: pass its URL to postgres(), mysql() or redis()',
    );
  }
  const { signal } = given;
  const streams = signal === undefined ? engine.streams : withAbortSignal(engine.streams, signal);
  const cluster = randomBytes(6).toString('hex');
  const options = await prepareServiceImages(streams, given, toLabels({ ...given, cluster }));
  const images = await prepareImages(streams, options);
  try {
    return await bringUp({ engine, options, images, cluster });
  } catch (error) {
    await removeAll(() => listResources(engine.docker, cluster)).catch((removal: unknown) => {
      const left = `Cleaning up the partly started cluster also failed: ${messageOf(removal)}`;
      throw new Error(`${messageOf(error)}\n${left}`, { cause: error });
    });
    throw error;
  }
}

/** Builds or pulls the images of all nodes and companions that are still missing. */
async function prepareImages(streams: Docker, options: WorldOptions): Promise<ReadyImages> {
  const report = options.onProgress ?? (() => undefined);
  const { launch } = options.system;
  const nodes = options.nodes.flatMap((id) => launch.container?.(id) ?? []);
  const companions = launch.companions ?? [];
  const images = await ensureImages(streams, launch.image, report);
  const others = [...nodes.filter(({ image }) => image !== nodes[0]?.image), ...companions];
  for (const reference of [options.upgrade?.image, ...others.map(({ image }) => image)]) {
    if (reference !== undefined) await ensurePulled(streams, { reference }, report);
  }
  const byNode = new Map<string, string>();
  for (const id of options.nodes) {
    const spec = launch.getImage?.(id);
    if (spec !== undefined)
      byNode.set(id, (await ensureImages(streams, spec, report)).system.reference);
  }
  return { ...images, byNode };
}

async function bringUp(start: StartContext): Promise<Cluster> {
  const { engine, options, images, cluster } = start;
  const { launch } = options.system;
  const pods = await createPods(start);
  using connections = new DisposableStack();
  const network = createPacketNetwork(pods.nodes.map(({ holder }) => holder));
  connections.defer(() => network.close());
  // Verify every link before the system starts, so that later failures are due to the system or a
  // fault.
  const [nodes] = await settleAll([
    settleAll(pods.nodes.map((spec) => createNode(engine.docker, spec))),
    options.linkFaults ? network.apply(healthyLinks) : Promise.resolve(),
    options.linkImpairments === true ? network.impair([]) : Promise.resolve(),
  ]);
  const members = nodes.map((node, index) => ({
    node,
    name: launch.alias?.(node.id) ?? node.id,
    settings: pods.nodes[index]?.container,
    container: node.container(),
    start: () => node.start(),
  }));
  const endRetries = await allowStartRetries(members, options.onWarning);
  await startDatabases(launch.databases, nodes, options.signal);
  const helpers = {
    helperImage: images.helper.reference,
    labels: toLabels({ ...options, cluster }),
  };
  const { services } = connections.use(
    await startMembers(
      engine,
      { nodes: members, companions: pods.companions },
      { ...helpers, options },
    ),
  );
  const facts = {
    engine: engine.version,
    api: engine.apiVersion,
    images: { helper: { ...images.helper }, system: { ...images.system } },
    ...pods.facts,
    ...(options.linkFaults ? { links: await network.mechanism() } : {}),
    ...(options.linkImpairments === true ? { flaws: await network.impairmentMechanisms() } : {}),
  };
  let ending: Promise<unknown> | undefined;
  const endStart = async (): Promise<void> => {
    await (ending ??= settleAll([endRetries(), ...nodes.map((node) => node.endStart())]));
  };
  const open = connections.move();
  const dispose = (): Promise<void> => {
    open.dispose();
    return removeCluster(start);
  };
  return {
    world: 'docker',
    isIsolated: options.isIsolated === true,
    nodes,
    services,
    network,
    facts,
    endStart,
    [Symbol.asyncDispose]: dispose,
  };
}

async function removeCluster({ engine, options, cluster }: StartContext): Promise<void> {
  if (options.keep) {
    options.onProgress?.(`cluster of run ${options.runId} is left up; dtest clean removes it`);
    return;
  }
  await removeAll(() => listResources(engine.docker, cluster));
}
