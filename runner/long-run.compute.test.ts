// The reference is the same run with its whole history in an array, which is checked at once.
// @module-tag gate
import { readdirSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { Outcome } from '../core/history/event.ts';
import { listKeyGroups } from '../core/history/read-history.ts';
import type { Json } from '../core/json.ts';
import { rngOf } from '../core/math/rng.ts';
import { tries } from '../core/testing/tries.ts';
import { createPageFile } from '../results/page-file.ts';
import { type Script, rejected, runScript } from './testing/scripted-cluster.ts';

const directory = await mkdtempDisposable(join(tmpdir(), 'dtest-pages-'));
afterAll(() => directory.remove());
const paging = {
  store: createPageFile(directory.path),
  maxResidentEvents: 200,
  eventsPerGroup: 300,
};

const defects = [
  'none',
  'stale read',
  'invented value',
  'lost at the end',
  'wrong mismatch',
] as const;
type Defect = (typeof defects)[number];

/** Registers that time out now and then, and refuse on an isolated node. The defect shows once, after some operations. */
function createRegisters(seed: number, defect: Defect, after: number): Script {
  const rng = rngOf(seed, 'registers');
  const versions = new Map<unknown, Json[]>();
  let requests = 0;
  let isDue = true;
  const strikes = (wanted: Defect): boolean => {
    if (defect !== wanted || !isDue || requests < after) return false;
    isDue = false;
    return true;
  };
  const mismatch: Outcome = { phase: 'fail', reason: 'mismatch', error: 'another value' };
  return {
    operations: ['read', 'write', 'cas'],
    respond(node, { op, key, value }, scene) {
      requests++;
      if (scene.isolatedMs(node) >= 0) return rejected;
      const own = versions.getOrInsert(key, [null]);
      const current = own.at(-1) ?? null;
      // Only the final reads return to a key that the workload has long replaced.
      if (strikes('lost at the end')) versions.set([...versions.keys()][1], [null]);
      if (op === 'read') {
        if (own.length > 8 && strikes('stale read')) return { phase: 'ok', value: own[1] ?? null };
        return { phase: 'ok', value: strikes('invented value') ? -7 : current };
      }
      const [from, to = null] = op === 'cas' ? (value as Json[]) : [current, value];
      if (from !== current || (op === 'cas' && strikes('wrong mismatch'))) return mismatch;
      const isLost = rng.float() < 0.01;
      if (!isLost || rng.float() < 0.5) own.push(to);
      return isLost
        ? { phase: 'info', reason: 'timeout', error: 'no response' }
        : { phase: 'ok', value };
    },
  };
}

const firstSeed = Number(process.env.DTEST_PROPERTY_SEED ?? 1);
const seeds = Array.from({ length: Math.max(10, tries(30)) }, (_, at) => firstSeed + at);

test.each(seeds)('seed %i has the same results in pages and in groups of keys', async (seed) => {
  const rng = rngOf(seed, 'long run');
  const defect = defects[seed % defects.length]!;
  const after = rng.int(500, 1500);
  const options = {
    workload: rng.pick(['register', 'register', 'rw']),
    nemesis: rng.pick(['none', 'partition', 'partition,kill']),
    time: '20s',
    concurrency: 3,
    keys: rng.int(1, 4),
    opsPerKey: rng.pick([40, 80]),
    seed,
    ...(rng.float() < 0.2 && { staleReads: 'regular' as const }),
  };
  const whole = await runScript(createRegisters(seed, defect, after), options);
  const paged = await runScript({ ...createRegisters(seed, defect, after), paging }, options);

  expect(listKeyGroups(whole.execution.history)).toHaveLength(1);
  expect(listKeyGroups(paged.execution.history).length).toBeGreaterThan(3);
  expect(JSON.stringify(paged.operations)).toBe(JSON.stringify(whole.operations));
  for (const field of ['valid', 'stats', 'faults', 'exercised', 'findings'] as const)
    expect(paged[field]).toEqual(whole[field]);
  if (!('staleReads' in options)) expect(paged.reason).toBe(whole.reason);
  if (defect === 'none') expect(paged.valid).not.toBe('invalid');
  if (defect === 'invented value' || defect === 'stale read') expect(paged.valid).toBe('invalid');
  expect(readdirSync(directory.path)).toEqual([]);
});

test('a long run still ends soon after a violation', async () => {
  const script = { ...createRegisters(1, 'invented value', 3000), paging };
  const options = {
    workload: 'register',
    nemesis: 'none',
    time: '10m',
    concurrency: 3,
    opsPerKey: 40,
  };
  const run = await runScript(script, options, (plan) => ({ ...plan, stopsEarly: true }));
  expect(run.valid).toBe('invalid');
  expect(run.stats.durationMs).toBeLessThan(60_000);
});

test('a history that is checked as a whole stays in the heap', async () => {
  const options = { workload: 'rw', nemesis: 'none', time: '10s', staleReads: 'allow' } as const;
  const run = await runScript({ ...createRegisters(1, 'none', 0), paging }, options);
  expect(run.operations.length).toBeGreaterThan(1000);
  expect(run.execution.history.events()).toBeInstanceOf(Array);
});
