import { describe, expect, it } from 'vitest';
import { createWritePolicy } from './write-policy.ts';

/** Simulates writes with these durations, each followed by a pause. Returns which ones blocked. */
function simulate(durationsMs: readonly number[], pauseMs: number): boolean[] {
  const policy = createWritePolicy();
  let nowMs = 0;
  return durationsMs.map((durationMs) => {
    const isBlocking = policy.shouldBlock(nowMs);
    if (isBlocking) policy.recordBlocked(nowMs + durationMs);
    nowMs += durationMs + pauseMs;
    return isBlocking;
  });
}

const repeat = (count: number, durationMs: number): number[] =>
  Array.from({ length: count }, () => durationMs);

describe('the write policy', () => {
  it('blocks once writes are frequent and short', () => {
    const blocked = simulate(repeat(500, 0.5), 1);
    expect(blocked.slice(0, 50)).not.toContain(true);
    expect(blocked.slice(100)).not.toContain(false);
  });

  it('never blocks for occasional writes', () => {
    expect(simulate(repeat(500, 0.5), 20)).not.toContain(true);
  });

  it('rarely blocks on a slow disk', () => {
    expect(simulate(repeat(5000, 6), 0).filter(Boolean).length).toBeLessThan(5000 / 10);
  });

  it('stops blocking for a second after one stall', () => {
    const blocked = simulate([...repeat(200, 1), 80, ...repeat(600, 1)], 1);
    expect(blocked.indexOf(false, 200)).toBe(201);
    expect(blocked.indexOf(true, 201)).toBe(701);
  });
});
