import { expect, it } from 'vitest';
import { getBundledParts } from '../../../api/registry/parts.ts';
import { defaultRunOptions } from '../../../api/run/options.ts';
import { createPlan } from '../../../api/run/plan.ts';
import { simulate } from '../../../api/run/simulate.ts';
import type { Op, Outcome } from '../../../core/event.ts';
import type { Results } from '../../../core/run.ts';
import type { Driver } from '../../../core/system.ts';

const timeout: Outcome = { phase: 'info', reason: 'timeout', error: 'no reply' };

/** Simulates Raft with clients whose selected operations time out. */
async function runWith(isLost: (op: Op, nowMs: number) => boolean, revision = 2): Promise<Results> {
  const { workload, system } = getBundledParts('register', 'raft');
  const connect: Driver['connect'] = async (node, options) => {
    const client = await system.driver.connect(node, options);
    return {
      invoke: (op) =>
        isLost(op, options.clock.nowNs() / 1e6) ? Promise.resolve(timeout) : client.invoke(op),
      [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
    };
  };
  const parts = { workload, system: { ...system, driver: { ...system.driver, connect } } };
  const options = { nodes: 3, rate: 20, keys: 2, time: '3s', nemesis: 'none', seed: 1, revision };
  const plan = createPlan(parts, 'sim', { ...defaultRunOptions, ...options });
  return (await simulate(plan, { parts })).results;
}

const isWriteOfKey1 = ({ op, key }: Op): boolean => op === 'write' && key === 1;

it('a key that can never be written makes the run invalid', async () => {
  const { valid, reason } = await runWith(isWriteOfKey1);
  expect(reason).toMatch(/^no write of key 1 succeeded within 30 s/);
  expect(valid).toBe('invalid');
});

it('a kind of operation that never succeeds makes the run invalid', async () => {
  const { valid, reason } = await runWith(({ op }) => op === 'cas');
  expect(reason).toMatch(/^no cas of key \d+ succeeded/);
  expect(valid).toBe('invalid');
});

it('a kind of operation that first succeeds after the main phase is no violation', async () => {
  const { valid, reason } = await runWith(({ op }, nowMs) => op === 'cas' && nowMs < 8000);
  expect(valid, reason).toBe('unknown');
});

it('a plan of the first revision keeps its verdict', async () => {
  expect((await runWith(isWriteOfKey1, 1)).valid).toBe('valid');
});
