import type { Link } from '../../core/cluster/cluster.ts';
import { healthyLinks } from '../../core/cluster/cluster.ts';
import { plural } from '../../reports/format.ts';
import { type TryCheck, unknownCause } from './try-check.ts';
import { type Trial, createUpdate, invokeOnce, whyNotReady } from './trial.ts';

const cutMs = 3000;
const pollIntervalMs = 50;

/**
 * Checks that nodes communicate over links that partitions can cut. All links are cut briefly while
 * every node gets an update, and the blocked messages are counted.
 */
export async function tryLinks(trial: Trial): Promise<readonly TryCheck[]> {
  const { cluster } = trial;
  if (cluster.nodes.length < 2) return [];
  const common = {
    did: 'cut all links between the nodes for a moment',
    expected: 'blocked messages',
  };
  const nemesis = trial.whyUnsupported('kill') === null ? 'kill' : 'none';
  const unsupportedReason = trial.whyUnsupported('partition');
  if (unsupportedReason !== null)
    return [{ ...common, came: unsupportedReason, result: 'skipped', nemesis }];
  const blocked = await countBlockedMessages(trial);
  const notReady = await whyNotReady(trial);
  if (notReady !== null) {
    return [
      {
        ...common,
        came: `the nodes were not ready after the links were restored: ${notReady}`,
        result: 'wrong',
        concernsService: true,
        next: unknownCause,
      },
    ];
  }
  if (blocked === null) {
    return [
      {
        ...common,
        came: 'this world does not count the messages that a cut stops',
        result: 'skipped',
      },
    ];
  }
  if (blocked > 0)
    return [{ ...common, came: `${plural(blocked, 'message')} blocked`, result: 'good' }];
  return [
    {
      ...common,
      came: 'no message was blocked',
      result: 'unclear',
      next:
        `for ${cutMs / 1000} s, dtest counted no message on the links that it cuts, and does not know why. ` +
        `A partition that blocks nothing proves nothing. If the nodes are not meant to communicate, run with --nemesis ${nemesis}`,
      nemesis,
    },
  ];
}

/** Returns the number of messages that the cut blocked, or null if this world does not count them. */
async function countBlockedMessages(trial: Trial): Promise<number | null> {
  const { cluster, clock, signal } = trial;
  const { network, nodes } = cluster;
  const cut = nodes.flatMap(({ id: from }) =>
    nodes.filter(({ id }) => id !== from).map(({ id: to }): Link => ({ from, to })),
  );
  let updates: readonly Promise<unknown>[] = [];
  try {
    await network.apply({ cut });
    const before = await network.dropped();
    if (before === null) return null;
    // The outcomes do not matter: the updates only make the nodes send messages to each other.
    updates = trial.clientNodes.flatMap((node) => {
      const update = createUpdate(trial, 8);
      return update === undefined ? [] : invokeOnce(trial, node, update);
    });
    const endNs = clock.nowNs() + cutMs * 1e6;
    let blocked = 0;
    while (blocked === 0 && clock.nowNs() < endNs && signal?.aborted !== true) {
      await clock.sleep(pollIntervalMs);
      blocked = ((await network.dropped()) ?? before) - before;
    }
    return blocked;
  } finally {
    await network.apply(healthyLinks);
    await Promise.all(updates);
  }
}
