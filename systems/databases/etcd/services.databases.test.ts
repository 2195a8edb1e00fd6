import { expect, it } from 'vitest';
import { isInstalled } from '../../../core/testing/programs.ts';
import { type EntryStep, allEntries } from '../../../core/history/entries.ts';
import type { Json } from '../../../core/json.ts';
import { eventually } from '../../../core/testing/eventually.ts';
import { systems } from '../../index.ts';
import { withOrderedMaps } from '../../ordered-maps.ts';
import { foreignCluster } from '../../testing/local-cluster.ts';

const isMissing = !isInstalled('etcd');
const etcd = systems.etcd!;

it.skipIf(isMissing)('etcd serves transactions, watches and locks', async () => {
  const own = { locks: 'service', lockWaitMs: '20000', compaction: 'deletions' };
  const connect: typeof etcd.driver.connect = (node, options) =>
    etcd.driver.connect(node, { ...options, settings: { ...options.settings, ...own } });
  await using cluster = await foreignCluster({ ...etcd, driver: { ...etcd.driver, connect } }, 1);
  await using client = await cluster.client(await cluster.leader());
  const ask = async (op: string, value: Json): Promise<Json> => {
    const outcome = await client.invoke({ op, key: 'k', value });
    return outcome.phase === 'ok' ? outcome.value : outcome.phase;
  };

  for (const element of [7, 8]) await ask('txn', [['append', 1, element]]);
  expect(await ask('txn', [['r', 1, null]])).toEqual([['r', 1, [7, 8]]]);

  let revision = 0;
  for (const value of ['a', 'b']) {
    await ask('change', value);
    const told = await eventually(
      'a change',
      async () => ((await ask('watch', revision)) as [number, Json][])[0],
    );
    expect(told[1]).toBe(value);
    [revision] = told;
  }

  const deletion = await ask('delete-watched', null);
  expect(await ask('delete-watched', null)).toBeNull();
  expect(
    await eventually('a deletion', async () => ((await ask('watch', revision)) as Json[])[0]),
  ).toEqual([deletion, null]);

  // The client compacts at a deletion whose revision is a multiple of 8. A put changes the parity.
  let compacted = Number(deletion);
  while (compacted % 8 !== 0) {
    if (compacted % 2 === 1) await ask('change', `odd ${compacted}`);
    await ask('change', compacted);
    compacted = Number(await ask('delete-watched', null));
  }
  const report = await eventually('a compaction', async () => {
    const result = await ask('watch', 0);
    return Array.isArray(result) ? undefined : result;
  });
  expect(report).toEqual({ compactedThrough: compacted - 1 });

  const leaseMs = 600_000;
  const first = await ask('acquire', { leaseMs });
  expect(await ask('renew-lease', { token: first, leaseMs })).toBe(true);
  expect(await ask('release', first)).toBe(first);
  const token = await ask('acquire', { leaseMs });
  expect(await ask('guarded-write', { token })).toEqual({ token });
  expect(await ask('guarded-write', { token: first })).toBe('fail');
});

it.skipIf(isMissing)('etcd scans and deletes ranges, and deletes within transactions', async () => {
  await using cluster = await foreignCluster(withOrderedMaps(etcd), 1);
  await using client = await cluster.client(await cluster.leader());
  const ask = async (op: string, value: Json, key = 1): Promise<Json> => {
    const outcome = await client.invoke({ op, key, value });
    return outcome.phase === 'ok' ? JSON.stringify(outcome.value) : outcome.error;
  };

  for (const key of [1, 10]) {
    for (const name of ['d', 'a', 'c', 'b']) await ask('put-entry', [name, key], key);
  }
  await ask('delete-range', { first: 'b', last: 'c' });
  expect(await ask('scan', allEntries)).toBe('[["a",1],["d",1]]');
  expect(await ask('scan', { first: 'b', last: 'c' }, 10)).toBe('[["b",10],["c",10]]');

  const steps = '[["r","a",1],["w","a",2],["r","a",2],["d","a",null],["r","a",null],["w","e",3]]';
  const request = (JSON.parse(steps) as EntryStep[]).map(([action, name, value]) => [
    action,
    name,
    action === 'w' ? value : null,
  ]);
  expect(await ask('txn-with-deletes', request)).toBe(steps);
  expect(await ask('scan', allEntries)).toBe('[["d",1],["e",3]]');
});
