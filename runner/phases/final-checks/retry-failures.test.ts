import { expect, it } from 'vitest';
import { simulateChanged } from '../../../commands/testing/plans.ts';
import type { Op } from '../../../core/history/event.ts';
import type { Results } from '../../../core/run/run.ts';
import { interceptRequests, timeout } from '../../testing/changed-systems.ts';

/** Simulates Raft with clients whose selected operations time out. */
function runWith(isLost: (op: Op, nowMs: number) => boolean): Promise<Results> {
  const lose = interceptRequests(({ op, clock, send }) =>
    isLost(op, clock.nowNs() / 1e6) ? Promise.resolve(timeout) : send(),
  );
  const choices = { nodes: 3, rate: 20, keys: 2, time: '3s', nemesis: 'none', seed: 1 };
  return simulateChanged(lose, choices);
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
