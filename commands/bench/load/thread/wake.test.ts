import { expect, it } from 'vitest';
import { createThreadClock } from '../../../../worlds/shared/thread-clock.ts';
import { startMetronome } from './wake.ts';

it('a metronome fires once, at the last time set, and never early', async () => {
  const epochNs = process.hrtime.bigint();
  const nowNs = createThreadClock(epochNs);
  const wake = await startMetronome(epochNs, nowNs);
  const woken: number[] = [];
  let tell = (): void => undefined;
  wake.onWake(() => {
    woken.push(nowNs());
    tell();
  });
  const next = (): Promise<void> => new Promise((resolve) => (tell = resolve));
  const canceledNs = nowNs() + 1e6;
  wake.at(canceledNs);
  wake.cancel();
  wake.at(nowNs() + 60e9);
  const wantedNs = nowNs() + 5.3e6;
  wake.at(wantedNs);
  await next();
  const soonNs = nowNs();
  wake.at(soonNs);
  await next();
  await wake.end();
  expect(woken).toHaveLength(2);
  // The clocks of two threads agree to within a microsecond.
  expect(woken[0]).toBeGreaterThan(wantedNs - 1000);
  expect(woken[1]).toBeGreaterThan(soonNs);
});

it('the clocks of two threads agree', () => {
  const epochNs = process.hrtime.bigint();
  const one = createThreadClock(epochNs);
  const other = createThreadClock(epochNs);
  const before = Number(process.hrtime.bigint() - epochNs);
  const first = one();
  const second = other();
  const after = Number(process.hrtime.bigint() - epochNs);
  for (const shown of [first, second]) {
    expect(shown).toBeGreaterThan(before - 1000);
    expect(shown).toBeLessThan(after + 1000);
  }
});
