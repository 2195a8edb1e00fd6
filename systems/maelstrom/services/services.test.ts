import { describe, expect, it } from 'vitest';
import * as fc from 'fast-check';
import type { Json, JsonObject } from '../../../core/json.ts';
import { rngOf } from '../../../core/math/rng.ts';
import { evaluateRequest } from './key-value.ts';
import { startServices } from './index.ts';
import { sequentialStore, statesKept } from './sequential.ts';
import type { Service } from './service.ts';

const read = (key: Json): JsonObject => ({ type: 'read', key });
const write = (key: Json, value: Json): JsonObject => ({ type: 'write', key, value });

function service(name: string, seed = 1): Service {
  const found = startServices(rngOf(seed)).get(name);
  if (found === undefined) throw new Error(`expected a service ${name}`);
  return found;
}

describe('lin-kv', () => {
  it('compares values, and reports why a cas failed', () => {
    const store = service('lin-kv');
    const cas = { type: 'cas', key: 'x', from: { b: 1, a: [2] }, to: 3 };
    expect(store('n1', cas)).toMatchObject({ type: 'error', code: 20 });
    store('n1', write('x', { a: [2], b: 1 }));
    expect(store('n2', cas)).toEqual({ type: 'cas_ok' });
    expect(store('n2', cas)).toMatchObject({ type: 'error', code: 22 });
    expect(store('n1', read('x'))).toEqual({ type: 'read_ok', value: 3 });
    expect(store('n1', { ...cas, key: 'y', create_if_not_exists: true })).toEqual({
      type: 'cas_ok',
    });
  });
});

it('lin-tso never gives a timestamp twice', () => {
  const oracle = service('lin-tso');
  const stamps = Array.from({ length: 5 }, () => oracle('n1', { type: 'ts' }).ts);
  expect(stamps).toEqual([0, 1, 2, 3, 4]);
});

it('lww-kv loses some acknowledged writes, and eventually converges', () => {
  const store = service('lww-kv');
  const answers = Array.from({ length: 50 }, (_, value) => {
    store('n1', write('x', value));
    return store('n1', read('x')).value === value;
  });
  expect(new Set(answers)).toEqual(new Set([true, false]));
  const last = Array.from({ length: 100 }, () => store('n1', read('x')).value).slice(-20);
  expect(new Set(last).size).toBe(1);
});

/** A reference implementation that copies the whole state. */
function slowSequential(seed: number): Service {
  const rng = rngOf(seed);
  const states: ReadonlyMap<string, Json>[] = [new Map()];
  const seen = new Map<string, number>();
  return (client, request) => {
    const key = JSON.stringify(request.key);
    const newest = states.length - 1;
    const state = rng.int(Math.max(seen.get(client) ?? 0, newest - statesKept + 1), newest);
    const old = states[state]?.get(key);
    const stale = evaluateRequest(request, old);
    if (stale.write === undefined || stale.write === old) {
      seen.set(client, state);
      return stale.reply;
    }
    const { reply, write: value } = evaluateRequest(request, states[newest]?.get(key));
    if (value !== undefined) states.push(new Map([...(states[newest] ?? []), [key, value]]));
    seen.set(client, states.length - 1);
    return reply;
  };
}

describe('seq-kv', () => {
  const keys = fc.integer({ min: 0, max: 2 });
  const values = fc.integer({ min: 0, max: 3 });
  const request = fc.oneof(
    fc.record({ type: fc.constant('read'), key: keys }),
    fc.record({ type: fc.constant('write'), key: keys, value: values }),
    fc.record({ type: fc.constant('cas'), key: keys, from: values, to: values }),
  );

  it('agrees with the reference implementation', async () => {
    const asked = fc.array(fc.tuple(fc.constantFrom('n1', 'n2', 'n3'), request), {
      maxLength: 200,
    });
    await fc.assert(
      fc.property(fc.integer(), asked, (seed, requests) => {
        const store = sequentialStore(rngOf(seed));
        const slow = slowSequential(seed);
        for (const [client, each] of requests) {
          expect(store(client, each)).toEqual(slow(client, each));
        }
      }),
      { seed: 7, numRuns: 100 },
    );
  });

  it('shows a client its own writes, and other clients stale values', () => {
    const store = service('seq-kv');
    const answers = Array.from({ length: 50 }, (_, value) => {
      store('n1', write('x', value));
      expect(store('n1', read('x')).value).toBe(value);
      return store('n2', read('x')).value === value;
    });
    expect(new Set(answers)).toEqual(new Set([true, false]));
  });
});
