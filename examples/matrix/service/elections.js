// Two ways to elect a leader. Each returns a function that reports the node's status.
import { setTimeout as sleep } from 'node:timers/promises';
import { openJournal } from './journal.js';
import { send } from './network.js';
import { objects } from './objects.js';

const intervalMs = 200;
const leaseMs = 1500;
const maxMissedHeartbeats = 3;

/** The leader is the holder of a lease in a linearizable store. */
export function electByLease(store, { id, defect }) {
  let lease = objects.lease.initial;
  let termsLed = 0;
  const claim = (state) => objects.lease.operations.claim(state, { node: id, leaseMs });

  async function campaign() {
    for (;;) {
      try {
        const next = await store.execute('leader', claim);
        if (next.holder === id && next.term !== lease.term) termsLed += 1;
        lease = next;
      } catch {
        if (defect === 'fail-open') lease = { ...lease, holder: id, expiresAt: Infinity };
      }
      await sleep(intervalMs * (0.5 + Math.random()));
    }
  }

  campaign();
  return () => {
    const leading = lease.holder === id && Date.now() < lease.expiresAt;
    return { leading, term: defect === 'local-terms' ? termsLed : lease.term };
  };
}

/** The leader is the live node with the lowest ID. There are no terms. */
export function electByHeartbeats(config) {
  const journal = openJournal(config);
  const evicted = new Set(journal.records);
  const seniors = config.peers.filter(({ id }) => id < config.id);
  const missed = new Map(seniors.map(({ id }) => [id, 0]));
  const isAlive = ({ id }) => missed.get(id) < maxMissedHeartbeats && !evicted.has(id);

  async function watch({ id, url }) {
    let hasJoined = false;
    while (!evicted.has(id)) {
      try {
        await send(url, {});
        missed.set(id, 0);
        hasJoined = true;
      } catch {
        missed.set(id, missed.get(id) + 1);
      }
      if (config.defect === 'permanent-eviction' && hasJoined && !isAlive({ id })) {
        journal.append(id);
        evicted.add(id);
      }
      await sleep(intervalMs);
    }
  }

  for (const senior of seniors) watch(senior);
  return () => ({ leading: !seniors.some(isAlive), term: 0 });
}
