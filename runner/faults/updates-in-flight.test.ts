import { expect, it } from 'vitest';
import { UpdatesInFlight } from './updates-in-flight.ts';

/** Starts a write of 10 ms on each key, 100 ms apart, and returns the place of the one that is interrupted. */
async function findInterrupted(keys: readonly number[], needsRival: boolean) {
  let nowMs = -1;
  const nowNs = () => nowMs * 1e6;
  const tick = () => {
    const key = keys[Math.floor(++nowMs / 100)];
    if (key === undefined) return;
    const event = { index: 0, timeNs: nowNs(), process: 0, node: 'n1', op: 'write', key, value: 1 };
    if (nowMs % 100 === 0) updates.add({ ...event, phase: 'invoke' });
    if (nowMs % 100 === 10) updates.add({ ...event, phase: 'ok' });
  };
  const clock = { sleep: () => Promise.resolve().then(tick) };
  const updates = new UpdatesInFlight({ clock, nowNs, reads: new Set() });
  for (let elapsedMs = 0; elapsedMs < 150; elapsedMs++) tick();
  await updates.waitForUpdate(['n1'], needsRival, new AbortController().signal);
  return Math.floor(nowMs / 100);
}

it('a kill interrupts the next update', async () => {
  expect(await findInterrupted([0, 0, 1, 2, 0], false)).toBe(2);
});

it('a pause skips the keys that are written once', async () => {
  expect(await findInterrupted([0, 0, 1, 2, 0], true)).toBe(4);
});

it('a pause takes any key if none is used twice', async () => {
  expect(await findInterrupted([0, 1, 2, 3, 4], true)).toBe(2);
});
