import type { CreateWorld } from '../../core/cluster/world.ts';
import { existingWorld } from './world.ts';

export const createWorld: CreateWorld = () => existingWorld;
