import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { OpEvent } from '../core/history/event.ts';
import { historyOf } from '../core/history/history.ts';
import type { Json } from '../core/json.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { atRest, dht } from './dht.ts';

type Did = readonly [node: string, op: string, key: number, value: Json, answer?: Json];

/** Sequential operations. Those without a result never return. */
function historyFrom(all: readonly Did[]): OpEvent[] {
  const events: OpEvent[] = [];
  for (const [process, [node, op, key, value, answer]] of all.entries()) {
    const common = { process, node, op, key };
    const add = (phase: OpEvent['phase'], what: Json): void => {
      events.push({
        index: events.length,
        timeNs: events.length * 1e6,
        ...common,
        phase,
        value: what,
      });
    };
    add('invoke', value);
    if (answer !== undefined) add('ok', answer);
  }
  return events;
}

const check = (all: readonly Did[], nodes?: number): Verdict =>
  dht(nodes === undefined ? {} : { nodes }).check(historyOf(historyFrom(all))) as Verdict;

const owned = (owner: string, distance: number, ownDistance: number, hops = 1): Json => ({
  owner,
  hops,
  distance,
  ownDistance,
});
const put: Did = ['n1', 'put', 7, 1, 1];

describe('the DHT checker', () => {
  it('allows misses during churn, and reports the hop counts after recovery', () => {
    const verdict = check([
      put,
      ['n2', 'get', 7, null, null],
      ['n1', 'lookup', 7, null, owned('n9', 5, 4)],
      ['n2', 'get', 7, atRest, 1],
      ['n1', 'lookup', 7, atRest, owned('n3', 5, 6, 2)],
    ]);
    expect(verdict).toMatchObject({
      valid: 'valid',
      summary: '1 nodes found all 1 acknowledged keys; steps to owners: 2 × 1 (mean 2.0)',
    });
  });

  it.each<[string, readonly Did[], string]>([
    ['a key that is lost', [put, ['n2', 'get', 7, atRest, null]], 'n2 got null of key 7'],
    ['a value from nowhere', [put, ['n2', 'get', 7, null, 5]], 'which was never put there'],
    [
      'a value of another key',
      [put, ['n2', 'put', 8, 2, 2], ['n2', 'get', 7, null, 2]],
      'which was never put there',
    ],
    [
      'nodes that differ',
      [put, ['n1', 'put', 7, 2, 2], ['n1', 'get', 7, atRest, 1], ['n2', 'get', 7, atRest, 2]],
      'n1 had got 1',
    ],
    [
      'two owners',
      [
        put,
        ['n1', 'lookup', 7, atRest, owned('n1', 5, 5)],
        ['n2', 'lookup', 7, atRest, owned('n2', 5, 5)],
      ],
      'n1 had named n1',
    ],
    [
      'an owner to which another node is nearer',
      [put, ['n1', 'lookup', 7, atRest, owned('n3', 5, 4)]],
      'n1 is nearer to it',
    ],
  ])('detects %s', (_, all, words) => {
    const verdict = check(all);
    expect(verdict.valid).toBe('invalid');
    expect(verdict.summary).toContain(words);
  });

  it('does not require an indeterminate put to take effect', () => {
    const open: Did = ['n1', 'put', 7, 2];
    const reads: Did[] = [1, 2, 1].map((value) => ['n2', 'get', 7, atRest, value]);
    expect(check([put, open, ...reads]).valid).toBe('valid');
    expect(check([open, ['n2', 'get', 7, atRest, null]]).valid).toBe('unknown');
  });

  it('detects hop counts that exceed the logarithm of the cluster size', () => {
    const lookups = (hops: number): Did[] =>
      Array.from({ length: 20 }, () => ['n1', 'lookup', 7, atRest, owned('n3', 5, 6, hops)]);
    const found: Did = ['n2', 'get', 7, atRest, 1];
    expect(check([put, found, ...lookups(5)], 16).valid).toBe('valid');
    expect(check([put, found, ...lookups(6)], 16).summary).toContain('6.0 steps in the mean');
    expect(check([put, found, ...lookups(6)]).valid).toBe('valid');
  });

  it('agrees with comparing each get with all puts', async () => {
    const key = fc.nat(1);
    const value = fc.nat(3);
    const anyDid = fc.oneof(
      fc.tuple(key, value).map(([k, v]): Did => ['n1', 'put', k, v, v]),
      fc
        .tuple(key, fc.option(value), fc.constantFrom(null, atRest))
        .map(([k, v, mark]): Did => ['n2', 'get', k, mark, v]),
    );
    const isWrong = (all: readonly Did[], [, op, own, mark, answer]: Did, at: number): boolean => {
      if (op !== 'get') return false;
      const puts = all.filter(([, each, k]) => each === 'put' && k === own);
      const before = all
        .slice(0, at)
        .some(([, each, k, v]) => each === 'put' && k === own && v === answer);
      if (answer !== null && !before) return true;
      if (mark !== atRest) return false;
      if (answer === null) return puts.length > 0;
      return all.some(
        ([, each, k, m, v]) =>
          each === 'get' && k === own && m === atRest && v !== null && v !== answer,
      );
    };
    await fc.assert(
      fc.property(fc.array(anyDid, { maxLength: 12 }), (all) => {
        const expected = all.some((did, at) => isWrong(all, did, at));
        expect(check(all).valid === 'invalid').toBe(expected);
      }),
      { numRuns: 1000 },
    );
  });
});
