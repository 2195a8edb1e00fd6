import type { CreateWorld } from '../../core/cluster/world.ts';
import { createSimulatedWorld } from './world.ts';

export { createSimulatedWorld };

export const createWorld: CreateWorld = () => createSimulatedWorld();
