/*
 * A proxy doubles the wake-ups in a round trip, and they are most of the cost of a fast statement.
 * While messages follow each other closely, the event loop therefore polls instead of sleeping.
 */
// The globals may be a test's fake timers.
import { performance } from 'node:perf_hooks';
import { setImmediate } from 'node:timers';

/** The longest gap between two messages for which polling is cheaper than a wake-up. */
const windowMs = 0.25;

let lastMessageMs = 0;
let isPolling = false;

/** Keeps the event loop awake for one window, if the previous message arrived within one. */
export function pollAfterMessage(): void {
  const previousMs = lastMessageMs;
  lastMessageMs = performance.now();
  if (!isPolling && lastMessageMs - previousMs < windowMs) poll();
}

function poll(): void {
  isPolling = performance.now() - lastMessageMs < windowMs;
  if (isPolling) setImmediate(poll);
}
