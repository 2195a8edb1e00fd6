// A Docker engine that responds may still lack images, networks or a working runtime, and only a start
// shows that. Plans depend on the world, so the whole command is repeated.
import type { Cluster } from '../../../core/cluster/cluster.ts';
import { messageOf } from '../../../core/failure.ts';
import { assertRunning, findExitAtStart } from '../../../core/cluster/incarnation.ts';
import type { System } from '../../../core/system/system.ts';
import type { World, WorldOptions } from '../../../core/cluster/world.ts';
import { observe } from '../../../runner/observer.ts';
import type { ProgressOptions } from '../../../plan/options/progress-options.ts';
import { realClock } from '../../../worlds/shared/real-clock.ts';
import { whyWorldUnsupported } from '../../../plan/worlds/compatibility.ts';
import { type WorldChooser, chooseWorld, loadWorld } from '../../../plan/worlds/worlds.ts';
import { removeOwnDirectory } from '../../../core/host/files.ts';
import { RunAborted } from './saved-run.ts';

/** Docker could not start a system that can run locally. It must reach `withLocalFallback`. */
export class DockerFailed extends Error {}

interface FallbackOptions extends Pick<ProgressOptions, 'signal' | 'onNote'> {
  /** The value of `--world`. Default: `auto`. */
  readonly world?: string | undefined;
}

/**
 * Runs a command, which gets its worlds from the given function. If the user named no world and
 * Docker cannot start a system, it runs the command again with local processes.
 */
export async function withLocalFallback<Result>(
  { world = 'auto', signal, onNote }: FallbackOptions,
  command: (choose: WorldChooser) => Promise<Result>,
): Promise<Result> {
  try {
    return await command(world === 'auto' ? createTentativeChooser() : chooseWithAdvice);
  } catch (error) {
    const failure = error instanceof RunAborted ? error.cause : error;
    if (!(failure instanceof DockerFailed) || signal?.aborted === true) throw error;
    const reason = `dtest used local processes, because Docker failed: ${failure.message}`;
    onNote?.('Docker could not start the cluster; continuing with local processes');
    const result = await command(createLocalChooser(reason)).catch((cause: unknown) => {
      if (signal?.aborted === true) throw cause;
      throw new Error(`Docker failed: ${failure.message}\nLocal processes failed too`, { cause });
    });
    // The result has the reason, and the attempt would look like a run that crashed.
    if (error instanceof RunAborted) await removeOwnDirectory(error.path);
    return result;
  }
}

/** Chooses as usual, but the first start of each system in Docker may reject with `DockerFailed`. */
function createTentativeChooser(): WorldChooser {
  const started = new Set<string>();
  return async (name, system, options) => {
    const chosen = await chooseWorld(name, system, options).catch(async (error: unknown) => {
      // A saved run names its world, which this machine may not have.
      const hasFallback = name === 'docker' && (await canRunLocally(system));
      throw hasFallback ? new DockerFailed(messageOf(error)) : error;
    });
    const { world } = chosen;
    if (world.name !== 'docker') return chosen;
    const start: World['start'] = async (given) => {
      if (started.has(given.system.name) || !(await canRunLocally(given.system)))
        return world.start(given);
      started.add(given.system.name);
      return startTentatively(world, given);
    };
    return { ...chosen, world: { ...world, start } };
  };
}

async function startTentatively(world: World, options: WorldOptions): Promise<Cluster> {
  const { system, signal } = options;
  // If the user's own program exits or is silent, that is a result, which another world must not hide.
  const isBundled = system.launch.image.kind === 'bundled' && system.file === undefined;
  try {
    await using undo = new AsyncDisposableStack();
    const cluster = undo.use(await world.start(options));
    if (isBundled) await waitForResponse(cluster, options);
    undo.move();
    return cluster;
  } catch (error) {
    if (signal?.aborted === true || (!isBundled && findExitAtStart(error))) throw error;
    throw new DockerFailed(messageOf(error));
  }
}

const responseTimeoutMs = 60_000;
const intervalMs = 50;

/** Containers may start although their program cannot run, or this machine has no route to them. */
async function waitForResponse(cluster: Cluster, options: WorldOptions): Promise<void> {
  const { system, signal, onProgress } = options;
  onProgress?.('waiting for a node to respond');
  const startNs = realClock.nowNs();
  const nowNs = (): number => realClock.nowNs() - startNs;
  await using observer = observe({ cluster, system, clock: realClock, nowNs, intervalMs });
  while (Object.values((await observer.look()).statuses).every((status) => status === null)) {
    signal?.throwIfAborted();
    for (const node of cluster.nodes) await assertRunning(node);
    if (nowNs() > responseTimeoutMs * 1e6) {
      throw new Error(
        `expected a container to respond within ${responseTimeoutMs / 1000} s, but none did; if this machine has no route to them, set DTEST_DOCKER_REACH=published`,
      );
    }
    await realClock.sleep(intervalMs);
  }
}

/** Chooses the local world, whose clusters record the reason as the fact `worldFallback`. */
function createLocalChooser(worldFallback: string): WorldChooser {
  return async () => {
    const world = await loadWorld('local');
    const start: World['start'] = async (options) => {
      const cluster = await world.start(options);
      return { ...cluster, facts: { ...cluster.facts, worldFallback } };
    };
    return { world: { ...world, start }, why: 'Docker failed', worldFallback };
  };
}

/** Chooses the requested world. If that is Docker, a failed start names the alternative. */
const chooseWithAdvice: WorldChooser = async (name, system, options) => {
  const chosen = await chooseWorld(name, system, options);
  const { world } = chosen;
  if (world.name !== 'docker') return chosen;
  const start: World['start'] = (given) =>
    world.start(given).catch(async (error: unknown) => {
      if (error instanceof Error && !findExitAtStart(error) && (await canRunLocally(given.system)))
        throw new Error(`${error.message}\nTo run without Docker, use --world local.`, {
          cause: error,
        });
      throw error;
    });
  return { ...chosen, world: { ...world, start } };
};

async function canRunLocally(system: System | undefined): Promise<boolean> {
  if (system !== undefined && whyWorldUnsupported(system, 'local') !== null) return false;
  return (await (await loadWorld('local')).unavailable()) === null;
}
