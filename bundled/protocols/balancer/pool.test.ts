import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type Health, updateHealth, healthy } from './health.ts';
import {
  type Backend,
  type Policy,
  getBackend,
  chooseBackend,
  policies,
  createPool,
} from './pool.ts';

const nodes = ['n1', 'n2', 'n3', 'n4'];
const out: Health = { isUp: false, against: 0 };

/**
 * Counts how often each backend is chosen, with a fixed concurrency and requests finishing in FIFO
 * order.
 */
function sharesOf(policy: Policy, atOnce: number): readonly number[] {
  const pool = createPool(nodes, policy, 'seed');
  const counts = new Map<string, number>();
  const inFlight: Backend[] = [];
  for (let number = 0; number < 4000; number++) {
    const chosen = chooseBackend(pool, `key ${number}`)!;
    counts.set(chosen.id, (counts.get(chosen.id) ?? 0) + 1);
    chosen.inFlight += 1;
    inFlight.push(chosen);
    if (inFlight.length > atOnce) inFlight.shift()!.inFlight -= 1;
  }
  return nodes.map((node) => (counts.get(node) ?? 0) / 4000);
}

describe('a pool', () => {
  it.each(policies)('distributes requests evenly with %s, whether idle or busy', (policy) => {
    for (const atOnce of [0, 1, 50]) {
      for (const share of sharesOf(policy, atOnce)) {
        expect(Math.abs(share - 0.25), `${atOnce} at once`).toBeLessThan(0.03);
      }
    }
  });

  it('skips backends that are down or draining while another is available', async () => {
    const health = fc.constantFrom(healthy, out);
    const state = fc.record({ health, isDraining: fc.boolean(), inFlight: fc.nat(3) });
    const states = fc.array(state, { minLength: 1, maxLength: 5 });
    const property = fc.property(
      states,
      fc.constantFrom(...policies),
      fc.string(),
      (all, policy, key) => {
        const pool = createPool(
          all.map((_, at) => `n${at}`),
          policy,
          'seed',
        );
        for (const [at, { id }] of pool.backends.entries())
          Object.assign(getBackend(pool, id), all[at]);
        // The expected candidates: up and not draining, otherwise up, otherwise all.
        const well = pool.backends.filter((backend) => backend.health.isUp);
        const staying = (well.length > 0 ? well : pool.backends).filter((each) => !each.isDraining);
        const best = staying.length > 0 ? staying : well.length > 0 ? well : pool.backends;
        for (let context = 0; context < 5; context++)
          expect(best).toContain(chooseBackend(pool, key));
      },
    );
    await fc.assert(property, { numRuns: 300 });
  });

  it('keeps a key on its backend when another backend fails, with the hash policy', () => {
    const pool = createPool(nodes, 'hash', 'seed');
    const keys = Array.from({ length: 200 }, (_, at) => `key ${at}`);
    const before = keys.map((key) => chooseBackend(pool, key)?.id);
    getBackend(pool, 'n2').health = out;
    for (const [at, key] of keys.entries()) {
      if (before[at] === 'n2') expect(chooseBackend(pool, key)?.id).not.toBe('n2');
      else expect(chooseBackend(pool, key)?.id).toBe(before[at]);
    }
  });
});

describe('health', () => {
  it('changes only after the configured number of consecutive contrary checks', async () => {
    const thresholds = { fall: 3, rise: 2 };
    const checks = fc.array(fc.boolean(), { maxLength: 40 });
    const property = fc.property(checks, (all) => {
      let health = healthy;
      let isUp = true;
      for (const [at, isWell] of all.entries()) {
        health = updateHealth(health, isWell, thresholds);
        const last = all.slice(0, at + 1).slice(isUp ? -thresholds.fall : -thresholds.rise);
        const isLong = last.length === (isUp ? thresholds.fall : thresholds.rise);
        if (isLong && last.every((each) => each !== isUp)) isUp = !isUp;
        expect(health.isUp).toBe(isUp);
      }
    });
    await fc.assert(property);
  });
});
