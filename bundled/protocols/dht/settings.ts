import { integerSetting } from '../../../core/options/setting-kinds.ts';
import { storeSettings } from '../settings.ts';

/** Settings shared by all distributed hash tables. */
export const dhtSettings = [
  integerSetting('copies', {
    summary: 'Replicas of each key, including the owner.',
    default: 3,
    most: 20,
    swarm: [2, 3, 4],
  }),
  integerSetting('requestTimeoutMs', {
    summary: 'Request timeout in milliseconds.',
    default: 2000,
    swarm: [500, 2000, 10_000],
  }),
  integerSetting('resendMs', {
    summary: 'Milliseconds before an unanswered request is resent or sent to another node.',
    default: 100,
    swarm: [50, 200],
  }),
  integerSetting('republishMs', {
    summary: 'Milliseconds between periodic republications of a key to its replicas.',
    default: 60_000,
    swarm: [5000],
  }),
  ...storeSettings,
] as const;
