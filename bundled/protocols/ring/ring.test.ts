import { describe, expect, it } from 'vitest';
import type { Request } from '../../../core/protocol/protocol.ts';
import { ring } from './ring.ts';
import { maxSlotBytes } from './slots.ts';

describe('the consistent hashing store', () => {
  it('rejects writes to a full slot until keys are deleted', () => {
    const alone = { self: 'n1', nodes: ['n1'], seed: 1, nowMs: 0, settings: {} };
    const state = ring.init({ ...alone, durable: { records: [] } });
    const large: Request = { op: 'append', key: 'k', value: 'x'.repeat(maxSlotBytes) };
    for (const request of [large, large, { op: 'del', key: 'k' } as const, large]) {
      ring.step(state, { kind: 'request', id: 1, request }, 0);
    }
    const effects = ring.step(state, { kind: 'tick' }, 0);
    const kinds = effects.map((each) => (each.kind === 'reply' ? each.reply.kind : each.kind));
    expect(kinds).toEqual(['persist', 'ok', 'refused', 'ok', 'ok']);
  });

  it.each([
    [{ kind: 'taken', slot: 1, epoch: 1 }, true],
    [{ kind: 'taken', slot: -1, epoch: 1 }, false],
    [{ kind: 'handover', slot: 1, epoch: 1 }, false],
    [{ kind: 'forward', life: 1, number: 1, request: { op: 'txn', steps: [] } }, false],
    [{ kind: 'answer', life: 1, number: 1, reply: 'ok' }, false],
  ])('validates the batch item %j as %s', (item, isMessage) => {
    const roster = { version: 0, by: '', members: ['n1'] };
    expect(ring.isMessage({ life: 1, floor: 0, roster, said: [item] })).toBe(isMessage);
  });
});
