// The thread of `loop-guard.ts`, which keeps running while the main thread is blocked.
import { Session } from 'node:inspector/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { workerData } from 'node:worker_threads';
import type { LoopGuardData } from './loop-guard.ts';

const { beats, beatIntervalMs, expression } = workerData as LoopGuardData;

/** The main thread cannot exit while a session is open, and does not respond if it is about to. */
const maxSessionMs = 2000;

for (;;) {
  const before = Atomics.load(beats, 0);
  await sleep(2 * beatIntervalMs);
  if (Atomics.load(beats, 0) !== before) continue;
  const session = new Session();
  session.connectToMainThread();
  const finished = new AbortController();
  await Promise.race([
    inspect(session),
    sleep(maxSessionMs, undefined, { signal: finished.signal }),
  ]);
  finished.abort();
  session.disconnect();
}

async function inspect(session: Session): Promise<void> {
  const { result } = await session.post('Runtime.evaluate', { expression });
  if (result.value === true) await session.post('Runtime.terminateExecution');
}
