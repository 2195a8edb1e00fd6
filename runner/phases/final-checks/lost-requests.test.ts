import { expect, it } from 'vitest';
import { getBundledParts } from '../../../api/registry/parts.ts';
import { defaultRunOptions } from '../../../api/run/options.ts';
import { createPlan } from '../../../api/run/plan.ts';
import { simulate } from '../../../api/run/simulate.ts';
import type { Results } from '../../../core/run.ts';
import type { Driver } from '../../../core/system.ts';

interface Behavior {
  /** How long a request takes that arrives while `inFlight` others wait on the same node. */
  readonly delayMs: (inFlight: number) => number;
  readonly revision?: number;
}

/** Simulates Raft with delayed requests. One whose delay exceeds the timeout is never sent. */
async function runWith({ delayMs, revision = 2 }: Behavior): Promise<Results> {
  const { workload, system } = getBundledParts('register', 'raft');
  const inFlight = new Map<string, number>();
  const connect: Driver['connect'] = async (node, options) => {
    const client = await system.driver.connect(node, options);
    return {
      async invoke(op) {
        const others = inFlight.get(node.id) ?? 0;
        const waitMs = Math.min(delayMs(others), options.timeoutMs);
        inFlight.set(node.id, others + 1);
        await options.clock.sleep(waitMs);
        inFlight.set(node.id, inFlight.get(node.id)! - 1);
        if (waitMs < options.timeoutMs) return client.invoke(op);
        return { phase: 'info', reason: 'timeout', error: 'no reply' };
      },
      [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
    };
  };
  const parts = { workload, system: { ...system, driver: { ...system.driver, connect } } };
  const options = { nodes: 3, concurrency: 9, time: '1s', nemesis: 'none', seed: 1, revision };
  const plan = createPlan(parts, 'sim', { ...defaultRunOptions, ...options });
  return (await simulate(plan, { parts })).results;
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

it('a plan of the first revision keeps its verdict', async () => {
  expect((await runWith({ delayMs: dropsThird, revision: 1 })).valid).toBe('valid');
});
