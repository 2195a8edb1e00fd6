import { messageOf } from '../core/message-of.ts';
import type { ImageSpec } from '../core/system/system.ts';
import type { CreateWorld, World } from '../core/cluster/world.ts';
import { cleanEngine } from './clean.ts';
import { startCluster } from './cluster.ts';
import { connectEngine } from './engine.ts';
import { type ReadyImages, ensureImages } from './images/index.ts';

/** Runs each node in containers, on Docker Engine 20.10 or later. */
export const docker: World = {
  name: 'docker',
  unavailable: () => connectEngine().then(() => null, messageOf),
  start: async (options) => startCluster(await connectEngine(), options),
  clean: async (options) => {
    const engine = await connectEngine();
    return cleanEngine(engine.docker, options);
  },
};

export const createWorld: CreateWorld = () => docker;

/**
 * Pulls or builds any missing images of a system, as `start` also does. Rejects with the reason and
 * the remedy if it cannot.
 */
export async function buildImages(
  spec: ImageSpec,
  onProgress: (message: string) => void,
): Promise<ReadyImages> {
  const engine = await connectEngine();
  return ensureImages(engine.streams, spec, onProgress);
}
