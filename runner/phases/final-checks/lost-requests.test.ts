import { expect, it } from 'vitest';
import { simulateChanged } from '../../../commands/testing/plans.ts';
import type { Results } from '../../../core/run/run.ts';
import { interceptRequests, timeout } from '../../testing/changed-systems.ts';

interface Behavior {
  /** How long a request takes that arrives while `inFlight` others wait on the same node. */
  readonly delayMs: (inFlight: number) => number;
}

/** Simulates Raft with delayed requests. One whose delay exceeds the timeout is never sent. */
function runWith({ delayMs }: Behavior): Promise<Results> {
  const inFlight = new Map<string, number>();
  const delay = interceptRequests(async ({ node, clock, timeoutMs, send }) => {
    const others = inFlight.get(node) ?? 0;
    const waitMs = Math.min(delayMs(others), timeoutMs);
    inFlight.set(node, others + 1);
    await clock.sleep(waitMs);
    inFlight.set(node, inFlight.get(node)! - 1);
    return waitMs < timeoutMs ? send() : timeout;
  });
  const choices = { nodes: 3, concurrency: 9, time: '1s', nemesis: 'none', seed: 1 };
  return simulateChanged(delay, choices);
}

const dropsThird = (inFlight: number): number => (inFlight < 2 ? 20 : Infinity);

it('a fast cluster that drops concurrent requests makes the run invalid', async () => {
  const { valid, reason } = await runWith({ delayMs: dropsThird });
  expect(reason).toMatch(/^the healed cluster loses concurrent requests: in 24 of 24 rounds/);
  expect(valid).toBe('invalid');
});

it('a cluster that times out because its queues are long is valid', async () => {
  const { valid, reason } = await runWith({ delayMs: (inFlight) => 20 + 1000 * inFlight });
  expect(valid, reason).toBe('valid');
});
