import { createClock } from './thread-clock.ts';

/** The real monotonic clock and timers, as opposed to simulated ones. */
export const realClock = createClock(() => performance.now() * 1e6);
