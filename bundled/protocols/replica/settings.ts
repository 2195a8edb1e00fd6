import { onOrOff, integerSetting } from '../../../core/options/setting-kinds.ts';
import type { ValuesOf } from '../../../core/options/settings.ts';
import { storeSettings } from '../settings.ts';

/** Also available as the flag `--forward`. */
export const forwardSetting = onOrOff('forward', {
  summary: 'Whether a follower forwards requests to the leader, or rejects them.',
  default: 'on',
  swarm: ['on', 'off'],
});

/** Settings of every replicated store, whatever its consensus protocol. */
export const replicaSettings = [
  forwardSetting,
  integerSetting('requestTimeoutMs', {
    summary: 'Milliseconds after which a node completes a pending request as rejected or unknown.',
    default: 2000,
    swarm: [500, 2000, 10_000],
  }),
  ...storeSettings,
] as const;

export type ReplicaSettings = ValuesOf<typeof replicaSettings>;
