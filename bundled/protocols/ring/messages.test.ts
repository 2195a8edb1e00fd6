import { it } from 'vitest';
import { emptyMachine, takeSnapshot } from '../kv/index.ts';
import { expectAnyOrderHandled } from '../testing/messages.ts';
import type { BatchItem } from './messages.ts';
import { ring } from './ring.ts';

it('a node of a ring handles every kind of message in any order', async () => {
  const items: Record<BatchItem['kind'], BatchItem> = {
    forward: { kind: 'forward', life: 1, number: 1, request: { op: 'get', key: 'k' } },
    answer: { kind: 'answer', life: 1, number: 1, reply: null },
    handover: { kind: 'handover', slot: 2, epoch: 1, keys: takeSnapshot(emptyMachine()) },
    taken: { kind: 'taken', slot: 2, epoch: 1 },
  };
  const roster = { version: 1, by: 'n2', members: ['n1', 'n2'] };
  await expectAnyOrderHandled(
    ring,
    Object.values(items).map((item) => ({ life: 1, floor: 0, roster, said: [item] })),
  );
});
