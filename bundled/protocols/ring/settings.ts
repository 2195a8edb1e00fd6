import { oneOf, integerSetting } from '../../../core/options/setting-kinds.ts';
import type { ValuesOf } from '../../../core/options/settings.ts';
import { membersSetting } from '../members.ts';
import { replicaSettings } from '../replica/settings.ts';
import { storeSettings } from '../settings.ts';

const [, requestTimeoutMs] = replicaSettings;

/** User-configurable settings of the consistent hashing store. */
export const ringSettings = [
  oneOf('placement', {
    summary:
      'How slots are assigned to nodes: a ring with virtual nodes, rendezvous hashing, jump hashing, or a ring with bounded loads.',
    values: ['ring', 'rendezvous', 'jump', 'bounded'],
    default: 'ring',
    swarm: ['ring', 'rendezvous', 'jump', 'bounded'],
  }),
  integerSetting('points', {
    summary: 'Virtual nodes per member.',
    default: 256,
    most: 4096,
    wideSwarm: [4, 8, 16, 64],
  }),
  membersSetting,
  integerSetting('heartbeatMs', {
    summary:
      'Milliseconds between heartbeats, which gossip the membership and resend unanswered messages.',
    default: 200,
    swarm: [100, 200],
  }),
  requestTimeoutMs,
  ...storeSettings,
] as const;

export type RingSettings = ValuesOf<typeof ringSettings>;
