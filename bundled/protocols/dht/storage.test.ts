import { expect, it } from 'vitest';
import { chord } from '../chord/chord.ts';
import { createDht } from './distribute.ts';
import { markReplicated, storeIfNewer } from './storage.ts';

it('a duplicated write does not cancel replication to the other replicas', () => {
  const dht = createDht({ ...chord, standing: () => 'settled' as const });
  const place = { self: 'n1', nodes: ['n1', 'n2', 'n3'], settings: {} };
  const state = dht.init({ ...place, seed: 1, nowMs: 0, durable: { records: [] } });
  const message = {
    kind: 'keep',
    id: 1,
    key: 'k',
    cell: { count: 1, writer: 'n2', value: 'v' },
  } as const;
  for (const nowMs of [1, 2]) dht.step(state, { kind: 'message', from: 'n2', message }, nowMs);
  expect(state.held.get('k')?.isPlaced).toBe(false);
});

it.each([
  ['settled', 60_000],
  ['out', 5000],
] as const)('a node that is %s replicates a key again after %d ms', (standing, delayMs) => {
  const overlay = { ...chord, standing: () => standing };
  const place = { self: 'n1', nodes: ['n1', 'n2', 'n3'], settings: {} };
  const state = createDht(overlay).init({ ...place, seed: 1, nowMs: 0, durable: { records: [] } });
  const context = { state, overlay, nowMs: 0, effects: [] };
  storeIfNewer(context, 'k', { count: 1, writer: 'n2', value: 'v' });
  markReplicated(context, 'k');
  expect(state.held.get('k')?.placeAtMs).toBe(delayMs);
});
