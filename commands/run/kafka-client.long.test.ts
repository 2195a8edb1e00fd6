import { once } from 'node:events';
import { mkdtempDisposable } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { type Json, defineSystem, run } from '../../index.ts';
import { skipReportsInFile } from '../../reports/testing/skip-reports.ts';

skipReportsInFile();

const mapValues = (byLog: Json, map: (log: string, offset: number) => Json) =>
  Object.fromEntries(
    Object.entries(byLog as Record<string, number>).map(([log, offset]) => [log, map(log, offset)]),
  );

it.each([
  ['valid', 0],
  ['invalid', 1],
])('kafka is %s for a client whose polls skip %d messages', async (expected, skipped) => {
  await using store = await mkdtempDisposable(join(tmpdir(), 'dtest-kafka-'));
  await using server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const logs = new Map<string, Json[]>();
  const committed = new Map<string, number>();
  const system = defineSystem({
    name: 'logs',
    addresses: [`127.0.0.1:${(server.address() as AddressInfo).port}`],
    client: {
      send({ key, value }) {
        logs.set(key, [...(logs.get(key) ?? []), value]);
        return logs.get(key)!.length - 1;
      },
      poll: ({ value }) =>
        mapValues(value, (log, from) => [...(logs.get(log) ?? []).entries()].slice(from + skipped)),
      commit_offsets({ value }) {
        for (const [log, offset] of Object.entries(value as Record<string, number>))
          committed.set(log, offset);
      },
      list_committed_offsets: ({ value }) =>
        Object.fromEntries((value as string[]).map((log) => [log, committed.get(log) ?? 0])),
    },
  });
  const { valid, reason } = await run({
    system,
    workload: 'kafka',
    nemesis: 'none',
    ops: 400,
    store: store.path,
  });
  expect(valid, reason).toBe(expected);
  // The logs of an existing cluster's owner may have the same plain names.
  expect([...logs.keys(), ...committed.keys()].filter((log) => /^\d+$/.test(log))).toEqual([]);
});
