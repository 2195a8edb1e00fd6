import { mutex } from '../../core/concurrent/mutex.ts';
import { messageOf } from '../../core/message-of.ts';
import type { LinkEnd } from '../links/link-end.ts';
import { type PacketNetwork, createPacketNetwork } from '../links/packet-network.ts';
import type { Lifecycle } from './lifecycle.ts';

/** A pod as an endpoint of links. */
export interface PodEnd extends LinkEnd {
  /** Whether the pod's processes are gone, so that its links no longer matter. */
  isGone(): boolean;
  /** Whether the pod may vanish at any moment. */
  isTerminating(): boolean;
}

/** The links between pods that come and go. */
export interface PodNetwork extends Omit<PacketNetwork, 'setEnds' | 'close'> {
  /** Resolves when the current faults are verified on all links of a new pod. */
  addPod(end: PodEnd): Promise<void>;
}

export function createPodNetwork({ signal }: Pick<Lifecycle, 'signal'>): PodNetwork {
  const network = createPacketNetwork([]);
  const serialize = mutex();
  let ends: readonly PodEnd[] = [];
  let appliedEnds: readonly PodEnd[] | undefined;

  /** Runs an idempotent operation on the current pods, and repeats it if one of them vanishes meanwhile. */
  const onCurrentPods = <Result>(operation: () => Promise<Result>): Promise<Result> =>
    serialize(async () => {
      for (let retries = 0; ;) {
        signal.throwIfAborted();
        if (ends.some((end) => end.isGone())) ends = ends.filter((end) => !end.isGone());
        const current = ends;
        try {
          if (appliedEnds !== current) await network.setEnds(current);
          appliedEnds = current;
          return await operation();
        } catch (error) {
          if (current.some((end) => end.isGone())) continue;
          // A script can fail a moment before the end of its shell is reported.
          if (current.some((end) => end.isTerminating()) && retries++ < 3) continue;
          throw error;
        }
      }
    });

  return {
    async addPod(end) {
      ends = [...ends, end];
      await onCurrentPods(() => Promise.resolve()).catch((cause: unknown) => {
        throw new Error(`the links of ${end.id}'s new pod could not be set: ${messageOf(cause)}`, {
          cause,
        });
      });
    },
    apply: (state) => onCurrentPods(() => network.apply(state)),
    impair: (links) => onCurrentPods(() => network.impair(links)),
    assertCanImpair: (links) => onCurrentPods(async () => network.assertCanImpair?.(links)),
    cutClients: (nodes) => onCurrentPods(() => network.cutClients(nodes)),
    dropped: () => onCurrentPods(() => network.dropped()),
    traffic: () => onCurrentPods(async () => (await network.traffic?.()) ?? []),
    countImpairments: () => onCurrentPods(async () => (await network.countImpairments?.()) ?? {}),
    mechanism: () => onCurrentPods(() => network.mechanism()),
    impairmentMechanisms: () => onCurrentPods(() => network.impairmentMechanisms()),
  };
}
