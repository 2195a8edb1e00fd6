import { oneOf, integerSetting } from '../../../core/options/setting-kinds.ts';
import type { ValuesOf } from '../../../core/options/settings.ts';
import { resendSettings, storeSettings } from '../settings.ts';
import { policies } from './pool.ts';

/** User-configurable settings of the balancer. */
export const balancerSettings = [
  oneOf('policy', {
    summary:
      'How a backend is chosen: round-robin, least loaded, the less loaded of two random backends, or by key hash.',
    values: policies,
    default: 'two-choices',
    swarm: policies,
  }),
  integerSetting('checkMs', {
    summary: 'Health check interval in milliseconds. A slower response counts as a failure.',
    default: 100,
    // Must exceed the simulator's slowest round trip, or every backend would be marked down.
    swarm: [50, 100],
  }),
  integerSetting('fall', {
    summary: 'Consecutive failed checks that mark a backend as down.',
    default: 3,
    swarm: [1, 3],
  }),
  integerSetting('rise', {
    summary: 'Consecutive successful checks that mark a backend as up.',
    default: 2,
    swarm: [1, 2],
  }),
  ...resendSettings,
  ...storeSettings,
] as const;

export type BalancerSettings = ValuesOf<typeof balancerSettings>;
