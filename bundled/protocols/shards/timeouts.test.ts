import { expect, it } from 'vitest';
import type { Input, Reply, Step } from '../../../core/protocol/protocol.ts';
import type { GroupsMessage } from './groups.ts';
import { shardOf } from './shard-of.ts';
import { shards } from './shards.ts';

const requestAtMs = 5000;

/** Sends a transaction to a single node that leads two shards, and returns its reply. */
function transact(steps: readonly Step[], syncMs: number): Reply | undefined {
  const state = shards.init({
    self: 'n1',
    nodes: ['n1'],
    durable: { records: [] },
    seed: 1,
    nowMs: 0,
    settings: { shards: '2', isolation: 'snapshot', resendMs: '20' },
  });
  const durableAtMs: number[] = [];
  for (let nowMs = 0; nowMs < 60_000; nowMs++) {
    const inputs: Input<GroupsMessage>[] = [{ kind: 'tick' }];
    const number = durableAtMs.lastIndexOf(nowMs) + 1;
    if (number > 0) inputs.push({ kind: 'persisted', number });
    if (nowMs === requestAtMs)
      inputs.push({ kind: 'request', id: 1, request: { op: 'txn', steps } });
    for (const effect of inputs.flatMap((input) => shards.step(state, input, nowMs))) {
      if (effect.kind === 'reply') return effect.reply;
      if (effect.kind !== 'send') durableAtMs.push(nowMs + syncMs);
    }
  }
  return undefined;
}

it.each([5, 30, 100])('commits a transaction with fast reads if a sync takes %i ms', (syncMs) => {
  const keys = Array.from({ length: 20 }, (_, at) => `key-${at}`);
  const written = [0, 1].map((shard) => keys.find((key) => shardOf(key, 2) === shard));
  expect(written).not.toContain(undefined);
  const steps = keys.map((key): Step =>
    written.includes(key) ? { op: 'set', key, value: '1' } : { op: 'get', key },
  );
  expect(transact(steps, syncMs)).toMatchObject({ kind: 'ok' });
});
