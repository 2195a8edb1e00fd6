import { type Clock, withSleep } from '../../core/time/clock.ts';
import type { Node } from '../../core/cluster/cluster.ts';

/** Real time. */
export const systemClock: Clock = withSleep({
  nowNs: () => performance.now() * 1e6,
  after(delayMs, act) {
    const timer = setTimeout(act, delayMs);
    return () => clearTimeout(timer);
  },
});

/** Returns the clock for requests to a node or over a transport, which is virtual in the simulator. */
export function getClock(via: Pick<Node, 'virtualNetwork'> | undefined): Clock {
  return via?.virtualNetwork?.clock ?? systemClock;
}
