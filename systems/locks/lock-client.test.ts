import { describe, expect, it } from 'vitest';
import type { Clock } from '../../core/time/clock.ts';
import type { Json } from '../../core/json.ts';
import type { Outcome } from '../../core/history/event.ts';
import type { Client } from '../../core/system/system.ts';
import { lockBugs } from './lock-bugs.ts';
import { createLockClient, lockRules } from './lock-client.ts';

const leaseMs = 1000;
const mismatch: Outcome = { phase: 'fail', reason: 'mismatch', error: 'another value' };

/** Clients of one register store, with a manual clock. */
function storeOfRegisters(rules = lockRules) {
  const registers = new Map<string, Json>();
  let nowMs = 0;
  const clock: Clock = {
    nowNs: () => nowMs * 1e6,
    sleep: () => Promise.reject(new Error('a lock never waits by itself')),
    after: () => {
      throw new Error('a lock sets no timers');
    },
  };
  const registersClient: Client = {
    invoke({ op, key, value }): Promise<Outcome> {
      const at = String(key);
      const found = registers.get(at) ?? null;
      if (op === 'read') return Promise.resolve({ phase: 'ok', value: found });
      const [from, to] = op === 'cas' ? (value as [Json, Json]) : [found, value];
      if (from !== found) return Promise.resolve(mismatch);
      registers.set(at, to);
      return Promise.resolve({ phase: 'ok', value });
    },
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
  const client = () => {
    const locks = createLockClient(registersClient, clock, rules);
    const ask = (op: string, value: Json): Promise<Outcome> => locks.invoke({ op, key: 0, value });
    return {
      acquire: () => ask('acquire', { leaseMs }),
      release: (token: number) => ask('release', token),
      guardedWrite: (token: number) => ask('guarded-write', { token }),
    };
  };
  const pass = (ms: number) => void (nowMs += ms);
  return { one: client(), other: client(), third: client(), pass };
}

const bugNamed = (name: string) => lockBugs.find((bug) => bug.name === name)?.rules;

describe('a lock built from registers', () => {
  it('has one holder at a time, and gives each a greater token', async () => {
    const { one, other } = storeOfRegisters();
    expect(await one.acquire()).toEqual({ phase: 'ok', value: 1 });
    expect(await other.acquire()).toMatchObject({ phase: 'fail', reason: 'mismatch' });
    expect(await one.release(1)).toMatchObject({ phase: 'ok' });
    expect(await other.acquire()).toEqual({ phase: 'ok', value: 2 });
  });

  it('is taken over once one client has seen it unchanged for a whole lease', async () => {
    const { one, other, third, pass } = storeOfRegisters();
    await one.acquire();
    await other.acquire();
    pass(leaseMs);
    expect(await other.acquire()).toMatchObject({ phase: 'fail' });
    pass(1);
    expect(await third.acquire()).toMatchObject({ phase: 'fail' });
    expect(await other.acquire()).toEqual({ phase: 'ok', value: 2 });
    expect(await one.release(1)).toMatchObject({ phase: 'fail' });
  });

  it('protects a register that rejects stale tokens', async () => {
    const { guardedWrite } = storeOfRegisters().one;
    for (const token of [1, 1, 4]) expect(await guardedWrite(token)).toMatchObject({ phase: 'ok' });
    expect(await guardedWrite(3)).toMatchObject({ phase: 'fail', reason: 'mismatch' });
  });
});

describe('a planted lock bug', () => {
  it('lock-release-any lets an old holder free the lock of the next one', async () => {
    const { one, other, third, pass } = storeOfRegisters(bugNamed('lock-release-any'));
    await one.acquire();
    await other.acquire();
    pass(leaseMs + 1);
    await other.acquire();
    expect(await one.release(1)).toMatchObject({ phase: 'ok' });
    expect(await third.acquire()).toMatchObject({ phase: 'ok' });
  });

  it('lock-early-takeover times the lease from an earlier holder', async () => {
    const { one, other, pass } = storeOfRegisters(bugNamed('lock-early-takeover'));
    await one.acquire();
    await other.acquire();
    await one.release(1);
    pass(leaseMs + 1);
    await one.acquire();
    expect(await other.acquire()).toMatchObject({ phase: 'ok' });
  });

  it('lock-never-expires leaves the lock with a crashed holder', async () => {
    const { one, other, pass } = storeOfRegisters(bugNamed('lock-never-expires'));
    await one.acquire();
    await other.acquire();
    pass(100 * leaseMs);
    expect(await other.acquire()).toMatchObject({ phase: 'fail' });
  });

  it('lock-no-fencing accepts a write with a stale token', async () => {
    const { guardedWrite } = storeOfRegisters(bugNamed('lock-no-fencing')).one;
    for (const token of [4, 3]) expect(await guardedWrite(token)).toMatchObject({ phase: 'ok' });
  });
});
