import { fileURLToPath } from 'node:url';
import type { WorldName } from '../../core/cluster/cluster.ts';
import { isWorldName, worldNames, worldTraits } from '../../core/cluster/world-traits.ts';
import type { KubernetesOptions } from '../../core/system/kubernetes.ts';
import type { System } from '../../core/system/system.ts';
import { UsageError } from '../../core/failure.ts';
import type { CreateWorld, World } from '../../core/cluster/world.ts';
import { whyWorldUnsupported } from './compatibility.ts';
import { entryUrl } from '../../core/entry-point.ts';
import { runAfterExit } from '../../core/host/watchdog.ts';

/** Has the watchdog remove each cluster that is not kept, if this process ends without doing so. */
function withWatchdog(world: World): World {
  return {
    ...world,
    async start(options) {
      if (options.keep) return world.start(options);
      await using undo = new AsyncDisposableStack();
      const { owner, runId } = options;
      let cleanup = cleanAfterExit(world.name, owner, runId);
      undo.defer(() => cleanup[Symbol.dispose]());
      const onRecord = (record: string): void => {
        using _replaced = cleanup;
        cleanup = cleanAfterExit(world.name, owner, runId, record);
      };
      const cluster = undo.use(await world.start({ ...options, onRecord }));
      const rest = undo.move();
      return { ...cluster, [Symbol.asyncDispose]: () => rest.disposeAsync() };
    },
  };
}

/** Has the watchdog remove what a run has created in a world, unless the result is disposed of before this process ends. */
export function cleanAfterExit(
  world: WorldName,
  owner: string,
  runId: string,
  record = '',
): Disposable {
  const cleaner = fileURLToPath(entryUrl('plan/worlds/clean-main.ts'));
  // Linux limits one argument to 128 kB.
  const parts = record.match(/.{1,30000}/gsu) ?? [];
  return runAfterExit([process.execPath, cleaner, world, owner, runId, ...parts]);
}

/** Returns the local name of the helper image, which Docker and Kubernetes share. */
export async function findHelperImage(): Promise<string> {
  const { getImageReferences } = await import('../../docker/images/index.ts');
  return (await getImageReferences()).helper;
}

/**
 * Imports and creates the environment in which nodes run, by name. Throws `UsageError` if it is
 * unknown.
 */
export async function loadWorld(name: string, options: KubernetesOptions = {}): Promise<World> {
  if (!isWorldName(name)) {
    throw new UsageError(`expected a world: auto, ${worldNames.join(', ')}; got "${name}"`);
  }
  const { module, isOnThisMachine } = worldTraits[name];
  const { createWorld } = (await import(module.href)) as { createWorld: CreateWorld };
  const world = createWorld(options, findHelperImage);
  return isOnThisMachine ? withWatchdog(world) : world;
}

/** An available world, and why it was chosen. */
export interface ChosenWorld {
  readonly world: World;
  readonly why: string;
  /** What went wrong, if this world replaces a Docker that failed. */
  readonly worldFallback?: string;
}

/** `chooseWorld`, or a function that stands in for it. */
export type WorldChooser = typeof chooseWorld;

/**
 * Resolves `--world`. `auto` selects Docker if the daemon is reachable and the system supports it,
 * otherwise local. It never selects Kubernetes.
 */
export async function chooseWorld(
  name: string,
  system?: System,
  options: KubernetesOptions = {},
): Promise<ChosenWorld> {
  if (name === 'auto' && (options.context !== undefined || needsKubernetes(system))) {
    throw new UsageError(
      'expected --world kubernetes --context NAME, got --world auto, which never selects Kubernetes',
    );
  }
  const unsupportedReason = (world: WorldName): string | null =>
    system === undefined ? null : whyWorldUnsupported(system, world);
  if (name === 'auto' && system?.existing !== undefined) {
    return { world: await loadWorld('existing'), why: 'already running' };
  }
  if (name !== 'auto') {
    const world = await loadWorld(name, options);
    const reason = await world.unavailable();
    if (reason !== null && name === 'kubernetes')
      throw new UsageError(`--world kubernetes: ${reason}`);
    if (reason !== null) throw new Error(`the ${name} world does not work here: ${reason}`);
    const context = world.flags?.context;
    return { world, why: context === undefined ? 'requested' : `context ${context}` };
  }
  const docker = await loadWorld('docker');
  // A program of this machine may rely on more of it than a container sees.
  const unsuitable =
    system?.launch.image.kind === 'host'
      ? 'the system has no image; --world docker runs its program in containers'
      : unsupportedReason('docker');
  const noDocker = unsuitable ?? (await docker.unavailable());
  if (noDocker === null) return { world: docker, why: 'Docker is available' };
  const local = await loadWorld('local');
  const noLocal = unsupportedReason('local') ?? (await local.unavailable());
  if (noLocal === null) return { world: local, why: explainNoDocker(unsuitable, system) };
  throw new Error(`no world works here. docker: ${noDocker}. local: ${noLocal}`);
}

/** The author of an image expects Docker, and must learn why its command runs on this machine instead. */
function explainNoDocker(unsuitable: string | null, system: System | undefined): string {
  if (unsuitable === null) return 'no Docker; see dtest doctor';
  const hasImage = system?.file !== undefined && system.launch.image.kind !== 'host';
  return `no Docker for this system${hasImage ? `: ${unsuitable.split(';')[0] ?? ''}` : ''}`;
}

/** Whether Kubernetes is the only world in which a system can run. */
function needsKubernetes(system: System | undefined): boolean {
  if (system?.kubernetes === undefined) return false;
  return worldNames.every(
    (world) => world === 'kubernetes' || whyWorldUnsupported(system, world) !== null,
  );
}

/**
 * Returns the requested world or, for `auto`, one that the system supports, without checking that
 * it is available.
 */
export function guessWorld(name: string, system: System): WorldName {
  if (isWorldName(name)) return name;
  if (needsKubernetes(system)) return 'kubernetes';
  if (system.existing === undefined && system.launch.image.kind === 'host') return 'local';
  const candidates: readonly WorldName[] = ['docker', 'local', 'existing', ...worldNames];
  return candidates.find((world) => whyWorldUnsupported(system, world) === null) ?? 'local';
}
