import type { CreateWorld } from '../../core/cluster/world.ts';
import { createKubernetesWorld } from './world.ts';

export const createWorld: CreateWorld = createKubernetesWorld;
