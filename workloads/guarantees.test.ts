import { describe, expect, it } from 'vitest';
import type { Json } from '../core/json.ts';
import { type Script, runScript } from '../runner/testing/scripted-cluster.ts';

const quiet = { nemesis: 'none', time: '60s', keys: 1 };
const mismatch = { phase: 'fail', reason: 'mismatch', error: 'no' } as const;

it('a lock with fencing tokens is asked for the lease that the checker assumes', async () => {
  let holder = { token: 0, untilMs: 0 };
  const script: Script = {
    operations: ['acquire', 'release', 'guarded-write'],
    respond(_, { op, value }, { nowMs }) {
      if (op === 'acquire') {
        if (holder.untilMs > nowMs) return mismatch;
        const { leaseMs } = value as { leaseMs: number };
        holder = { token: holder.token + 1, untilMs: nowMs + leaseMs };
        return { phase: 'ok', value: holder.token };
      }
      const token = typeof value === 'number' ? value : (value as { token: number }).token;
      if (token !== holder.token) return mismatch;
      if (op === 'release') holder = { token, untilMs: 0 };
      return { phase: 'ok', value };
    },
  };
  const run = await runScript(script, { ...quiet, workload: 'lock', lease: '3s' });
  expect(run.valid, run.reason).toBe('valid');
});

describe('a lock with only acquire and release', () => {
  function createLock({ checksOwner = true, isDurable = true }): Script {
    const holders = new Map<unknown, { readonly id: string; readonly untilMs: number }>();
    let grants = 0;
    return {
      operations: ['acquire', 'release'],
      onStart() {
        if (!isDurable) holders.clear();
      },
      respond(_, { op, key, value }, { nowMs }) {
        const holder = holders.get(key);
        if (op === 'release') {
          if (checksOwner && holder?.id !== value) return mismatch;
          holders.delete(key);
          return { phase: 'ok', value };
        }
        if (holder !== undefined && holder.untilMs > nowMs) return mismatch;
        const id = `owner-${grants++}`;
        holders.set(key, { id, untilMs: nowMs + (value as { leaseMs: number }).leaseMs });
        return { phase: 'ok', value: id };
      },
    };
  }

  it.each([
    [true, 'valid'],
    [false, 'invalid'],
  ])('whose release checks the owner (%s) is %s', async (checksOwner, expected) => {
    const run = await runScript(createLock({ checksOwner }), { ...quiet, workload: 'lock' });
    expect(run.valid, run.reason).toBe(expected);
    expect(run.verdict.parts?.map(({ details }) => details?.guarantee)).toContain(
      'mutual exclusion without fencing tokens',
    );
  });

  const restarts = { workload: 'lock', nemesis: 'kill', time: '30s', concurrency: 6 };

  it.each([
    [true, 'valid'],
    [false, 'invalid'],
  ])('that is durable (%s) is %s if a lease outlasts an outage', async (isDurable, expected) => {
    for (const seed of [1, 2, 3]) {
      const run = await runScript(createLock({ isDurable }), { ...restarts, lease: '30s', seed });
      expect(run.valid, run.reason).toBe(expected);
      expect(run.exercised?.notTried.join()).not.toContain('a lock held across a restart');
    }
  });

  it.each([
    [true, 'valid'],
    [false, 'invalid'],
  ])('that is durable (%s) is %s with the default lease', async (isDurable, expected) => {
    for (const seed of [1, 2, 3]) {
      const run = await runScript(createLock({ isDurable }), { ...restarts, seed });
      expect(run.valid, run.reason).toBe(expected);
    }
  });

  it('says that restarts were not tested if every outage outlasts the lease', async () => {
    const run = await runScript(createLock({}), { ...restarts, lease: '100ms' });
    expect(run.exercised?.notTried.join()).toContain('a lock held across a restart');
  });

  it('cannot be checked with fencing tokens', async () => {
    const options = { ...quiet, workload: 'lock', fencing: 'tokens' };
    await expect(runScript(createLock({ checksOwner: true }), options)).rejects.toThrow(
      '--fencing tokens needs guarded-write',
    );
  });
});

it.each([
  [true, 'valid'],
  [false, 'invalid'],
])('a store whose cas fails on a deleted key (%s) is %s', async (failsIfDeleted, expected) => {
  const data = new Map<unknown, Json>();
  const respond: Script['respond'] = (_, { op, key, value }) => {
    if (op === 'read') return { phase: 'ok', value: data.get(key) ?? null };
    if (op === 'cas') {
      const [from, to] = value as readonly [Json, Json];
      const isSkipped = !failsIfDeleted && !data.has(key);
      if (!isSkipped && (data.get(key) ?? null) !== from) return mismatch;
      data.set(key, to);
    } else if (op === 'write') data.set(key, value);
    else data.delete(key);
    return { phase: 'ok', value };
  };
  const run = await runScript({ respond }, { ...quiet, time: '3s', workload: 'kv-cas' });
  expect(run.valid, run.reason).toBe(expected);
});
