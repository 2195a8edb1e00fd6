import { setTimeout as sleep } from 'node:timers/promises';

/** Tests the condition at an interval until it holds. Resolves with false after the timeout. */
export async function pollUntil(
  isDone: () => Promise<boolean>,
  timeoutMs: number,
  intervalMs: number,
): Promise<boolean> {
  const endMs = performance.now() + timeoutMs;
  while (!(await isDone())) {
    if (performance.now() > endMs) return false;
    await sleep(intervalMs);
  }
  return true;
}

/** Settles like the work, or rejects with the error from `onLate` if the timeout comes first. */
export async function withDeadline<T>(
  work: Promise<T>,
  timeoutMs: number,
  onLate: () => Error,
): Promise<T> {
  const late = Promise.withResolvers<never>();
  const timer = setTimeout(() => late.reject(onLate()), timeoutMs);
  try {
    return await Promise.race([work, late.promise]);
  } finally {
    clearTimeout(timer);
  }
}
