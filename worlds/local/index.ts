import type { CreateWorld } from '../../core/cluster/world.ts';
import { local } from './world.ts';

export { local };

export const createWorld: CreateWorld = () => local;
