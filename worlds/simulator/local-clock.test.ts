import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createLocalClock } from './local-clock.ts';
import { type Simulation, createSimulation } from './virtual-time.ts';

function pass(time: Simulation, ms: number): Promise<void> {
  return time.run(() => time.clock.sleep(ms));
}

describe('a local clock', () => {
  it('has an independent rate and offset', async () => {
    const time = createSimulation();
    const clock = createLocalClock(time, { offsetMs: 5000, rate: 1.5, skewMs: 0 });
    expect(clock.nowMs()).toBe(5000);
    await pass(time, 100);
    expect(clock.nowMs()).toBeCloseTo(5150, 6);
  });

  it('converts a local delay to simulation time', async () => {
    const time = createSimulation();
    const clock = createLocalClock(time, { offsetMs: 0, rate: 0.5, skewMs: 0 });
    await pass(time, clock.trueNs(30) / 1e6);
    expect(clock.nowMs()).toBeCloseTo(30, 6);
  });

  it('starts again at a reboot, unlike the wall clock', async () => {
    const time = createSimulation();
    const clock = createLocalClock(time, { offsetMs: 5000, rate: 1, skewMs: 0 });
    const wallMs = clock.wallMs();
    clock.reboot(30);
    await pass(time, 100);
    expect([clock.nowMs(), clock.wallMs()]).toEqual([130, wallMs + 100]);
  });

  it('never goes backwards', async () => {
    const act = fc.oneof(
      fc.record({ rate: fc.double({ min: 0.1, max: 3, noNaN: true }) }),
      fc.record({ jumpMs: fc.integer({ min: -1000, max: 1000 }) }),
      fc.record({ passMs: fc.nat(1000) }),
    );
    await fc.assert(
      fc.property(fc.array(act, { maxLength: 20 }), async (acts) => {
        const time = createSimulation();
        const clock = createLocalClock(time, { offsetMs: 0, rate: 1, skewMs: 0 });
        let lastMs = clock.nowMs();
        for (const each of acts) {
          if ('rate' in each) clock.setRate(each.rate);
          else if ('jumpMs' in each) clock.jump(each.jumpMs);
          else await pass(time, each.passMs);
          expect(clock.nowMs()).toBeGreaterThanOrEqual(lastMs);
          lastMs = clock.nowMs();
        }
      }),
      { numRuns: 200 },
    );
  });
});
