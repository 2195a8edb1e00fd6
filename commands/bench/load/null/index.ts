import type { System } from '../../../../core/system/system.ts';
import { loopbackSystem } from './loopback-system.ts';
import { nullSystem } from './null-system.ts';

/** No-op systems that measure the generator's overhead, without and with sockets. */
export const nullSystems: Readonly<Record<string, System>> = {
  null: nullSystem,
  loopback: loopbackSystem,
};
