/** Timers of Node.js are up to a millisecond off, which would double a short round trip. */
const timerErrorMs = 1;
/** For the rest, the process sleeps in steps of this length, and serves its sockets between them. */
const stepMs = 0.1;
const neverNotified = new Int32Array(new SharedArrayBuffer(4));
const imminent = new Set<{ readonly dueMs: number; readonly act: () => void }>();
let polling: NodeJS.Immediate | undefined;

/** Runs the action at this time of `performance.now()`. Returns a function that cancels it. */
export function runAt(dueMs: number, act: () => void): () => void {
  const entry = { dueMs, act };
  const startPolling = (): void => {
    imminent.add(entry);
    polling ??= setImmediate(poll);
  };
  const coarseMs = Math.floor(dueMs - performance.now() - timerErrorMs);
  const timer = coarseMs > 0 ? setTimeout(startPolling, coarseMs) : undefined;
  if (timer === undefined) startPolling();
  return () => {
    clearTimeout(timer);
    imminent.delete(entry);
  };
}

function poll(): void {
  const due = [...imminent].filter(({ dueMs }) => dueMs <= performance.now());
  for (const entry of due) if (imminent.delete(entry)) entry.act();
  if (due.length === 0) Atomics.wait(neverNotified, 0, 0, stepMs);
  polling = imminent.size > 0 ? setImmediate(poll) : undefined;
}
