import { describe, expect, it } from 'vitest';
import { withSleep } from '../../core/time/clock.ts';
import type { Cluster } from '../../core/cluster/cluster.ts';
import type { Json } from '../../core/json.ts';
import { rngOf } from '../../core/math/rng.ts';
import type { System } from '../../core/system/system.ts';
import { createTraits } from '../../core/system/defaults.ts';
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
  const { operations, mayHoldOldKeys, ...options } = {
    operations: ['read', 'write'],
    mayHoldOldKeys: true,
    ...changes,
  };
  const system = {
    name: 'shop',
    driver: { operations, connect },
    traits: createTraits({ mayHoldOldKeys }),
  };
  const { firstKey } = await findUnusedKeys({
    system: system as unknown as System,
    cluster: { nodes: [{ id: 'n1' }, { id: 'n2' }] } as unknown as Cluster,
    settings: {},
    timeoutMs: 1000,
    clock,
    concurrency: 4,
    rng: rngOf(1, 'keys'),
    ...options,
  });
  return firstKey;
}

const drawn = await found(new Map());

describe('the first key of a run', () => {
  it('has ten digits, and depends on the session', async () => {
    const other = await found(new Map(), { rng: rngOf(2, 'keys') });
    expect(`${drawn} ${other}`).toMatch(/^1\d{9} 1\d{9}$/);
    expect(other).not.toBe(drawn);
  });

  it.each<Json>(['red', 0, '', []])('avoids a row that holds %j', async (value) => {
    expect(await found(new Map([[drawn + 37, value]]))).not.toBe(drawn);
  });

  it('is the same if every unused key reads as 0', async () => {
    expect(await found({ get: () => 0 })).toBe(drawn);
  });

  it('avoids a row among all the keys that the caller will use', async () => {
    const rows = new Map([[drawn + 777, 'red']]);
    expect(await found(rows)).toBe(drawn);
    expect(await found(rows, { count: 1000 })).not.toBe(drawn);
  });

  it('avoids rows that cannot be read', async () => {
    const get = (key: number): Json => {
      if (key >= drawn + 3 && key <= drawn + 50) throw new Error('no such field');
      return null;
    };
    expect(await found({ get })).not.toBe(drawn);
  });

  it('is the same if the service is briefly down during the search', async () => {
    expect(await found(withOutage(10_000))).toBe(drawn);
  });

  it('is the same if one read in five fails by chance', async () => {
    const rng = rngOf(1, 'failures');
    let reads = 0;
    const get = (): Json => {
      if (++reads > 1 && rng.float() < 0.2) throw new Error('no quorum');
      return null;
    };
    expect(await found({ get })).toBe(drawn);
  });

  it('does not exist if the service stays down, which the error says', async () => {
    const search = found(withOutage(Infinity));
    await expect(search).rejects.toThrow('served none for 15 s');
    await expect(search).rejects.toBeInstanceOf(OutageError);
  });

  it('avoids an earlier run if only written keys can be read', async () => {
    const get = (key: number): Json => {
      if (key !== drawn + 1) throw new Error('no such key');
      return 7;
    };
    expect(await found({ get })).toBeGreaterThanOrEqual(1e9);
    expect(await found({ get })).not.toBe(drawn);
  });

  it('is high also if the system has no read', async () => {
    expect(await found(new Map(), { operations: ['book'] })).toBe(drawn);
  });

  it('is 0 if no data outlives the nodes', async () => {
    expect(await found(new Map([[1, 7]]), { mayHoldOldKeys: false })).toBe(0);
  });

  it('is 0 in a simulation, unless `setup` has written there', async () => {
    expect(await found(new Map(), { isSimulated: true })).toBe(0);
    expect(await found(new Map([[1, 7]]), { isSimulated: true })).toBe(drawn);
  });

  it('does not exist if every key is in use', async () => {
    const full = { get: () => 1 } as unknown as ReadonlyMap<number, Json>;
    await expect(found(full)).rejects.toThrow(
      'If shop keeps the data of earlier runs, empty it in `setup`',
    );
  });
});
