import { integerSetting } from '../../../core/options/setting-kinds.ts';
import { dhtSettings } from '../dht/settings.ts';

/** User-configurable settings of Kademlia, named as in the paper. */
export const kademliaSettings = [
  ...dhtSettings,
  integerSetting('k', {
    summary:
      'Bucket size, and the number of responses that complete a lookup. At least the number of copies.',
    default: 8,
    most: 100,
    wideSwarm: [4, 8],
  }),
  integerSetting('alpha', {
    summary: 'Concurrent requests per lookup.',
    default: 3,
    most: 100,
    swarm: [1, 3],
  }),
  integerSetting('refreshMs', {
    summary: 'Milliseconds between bucket refreshes while the membership is stable.',
    default: 10_000,
    least: 100,
    swarm: [1000, 10_000],
  }),
] as const;
