import { describe, expect, it } from 'vitest';
import { withSleep } from '../../core/time/clock.ts';
import type { Cluster } from '../../core/cluster/cluster.ts';
import type { Json } from '../../core/json.ts';
import type { System } from '../../core/system/system.ts';
import { OutageError, findUnusedKeys } from './unused-keys.ts';

let nowMs = 0;
/** Time passes only while the search waits. */
const clock = withSleep({
  nowNs: () => nowMs * 1e6,
  after(delayMs, act) {
    const atMs = nowMs + delayMs;
    setImmediate(() => {
      nowMs = Math.max(nowMs, atMs);
      act();
    });
    return () => undefined;
  },
});

/** An empty service that fails for a while after its fifth read. */
function withOutage(durationMs: number): Pick<ReadonlyMap<number, Json>, 'get'> {
  let reads = 0;
  const endMs = nowMs + durationMs;
  return {
    get() {
      if (++reads > 5 && nowMs < endMs) throw new Error('502 Bad Gateway');
      return null;
    },
  };
}

/** One node serves the data of earlier runs; the node before it rejects every read. */
async function found(
  values: Pick<ReadonlyMap<number, Json>, 'get'>,
  changes: object = {},
): Promise<number> {
  const connect = (node: { readonly id: string }): Promise<object> =>
    Promise.resolve({
      invoke: ({ key }: { readonly key: number }) =>
        Promise.resolve(
          node.id === 'n1'
            ? { phase: 'fail', reason: 'refused', error: 'ask n2' }
            : { phase: 'ok', value: values.get(key) ?? null },
        ),
      [Symbol.asyncDispose]: () => Promise.resolve(),
    });
  const { operations, mayHoldOldKeys } = {
    operations: ['read', 'write'],
    mayHoldOldKeys: true,
    ...changes,
  };
  const system = { name: 'shop', driver: { operations, connect }, traits: { mayHoldOldKeys } };
  const { firstKey } = await findUnusedKeys({
    system: system as unknown as System,
    cluster: { nodes: [{ id: 'n1' }, { id: 'n2' }] } as unknown as Cluster,
    settings: {},
    timeoutMs: 1000,
    clock,
    concurrency: 4,
  });
  return firstKey;
}

const runs = (count: number): ReadonlyMap<number, Json> =>
  new Map(Array.from({ length: count }, (_, run) => [run * 100_000 + (run % 3), 7]));

describe('the first key of a run', () => {
  it.each([0, 1, 2, 3, 7, 8, 100])('follows the keys of %i earlier runs', async (count) => {
    expect(await found(runs(count))).toBe(count * 100_000);
  });

  it.each([
    [3, 50, 100_000],
    [8, 50, 100_000],
    [400, 9000, 100_000],
    [0, 250_000, 300_000],
  ])('follows existing rows %i to %i', async (from, to, first) => {
    const rows = Array.from({ length: to - from + 1 }, (_, at) => [from + at, 'red'] as const);
    expect(await found(new Map(rows))).toBe(first);
  });

  it('follows rows that cannot be read', async () => {
    const get = (key: number): Json => {
      if (key >= 3 && key <= 50) throw new Error('no such field');
      return null;
    };
    expect(await found({ get })).toBe(100_000);
  });

  it('is the same if the service is briefly down during the search', async () => {
    expect(await found(withOutage(10_000))).toBe(0);
  });

  it('does not exist if the service stays down, which the error says', async () => {
    const search = found(withOutage(Infinity));
    await expect(search).rejects.toThrow('served none for 15 s');
    await expect(search).rejects.toBeInstanceOf(OutageError);
  });

  it('is a high key after earlier runs, if only written keys can be read', async () => {
    const far = 1_638_400_000;
    const after = (runs: number) => (key: number) => {
      if (key < far || key >= far + runs * 100_000) throw new Error('no such key');
      return 7;
    };
    expect(await found({ get: after(0) })).toBe(far);
    expect(await found({ get: after(3) })).toBe(far + 300_000);
  });

  it('is 0 if no data outlives the nodes, or the system has no read', async () => {
    expect(await found(runs(3), { mayHoldOldKeys: false })).toBe(0);
    expect(await found(runs(3), { operations: ['book'] })).toBe(0);
  });

  it('does not exist if every key is in use', async () => {
    const full = { get: () => 1 } as unknown as ReadonlyMap<number, Json>;
    await expect(found(full)).rejects.toThrow(
      'If shop keeps the data of earlier runs, empty it in `setup`',
    );
  });
});
