import { describe, expect, it } from 'vitest';
import { linearizable } from '../../../checkers/linearizability/index.ts';
import { createBundledModel } from '../../../checkers/models/index.ts';
import type { Request } from '../../../core/protocol.ts';
import { rngOf } from '../../../core/rng.ts';
import { type RequestGenerator, keys } from '../testing/clients.ts';
import { runTrial } from '../testing/trial.ts';
import { ringInvariants } from './invariants.ts';
import { type RingProtocol, ring } from './ring.ts';
import { maxSlotBytes } from './slots.ts';
import { ringStore } from './store.ts';

const draw: RequestGenerator = (rng, { fresh, seen }) => {
  const key = rng.pick(keys);
  const kind = rng.float();
  if (kind < 0.5) return { op: 'get', key };
  return kind < 0.7
    ? { op: 'cas', key, from: seen.get(key) ?? null, to: fresh }
    : { op: 'set', key, value: fresh };
};

/** Occasionally gives one node a new membership, independently of the others. */
function churning(base: RingProtocol, seed: number): RingProtocol {
  const rng = rngOf(seed, 'churn');
  let nextMs = 0;
  return {
    ...base,
    step(state, input, nowMs) {
      if (input.kind === 'request' && input.request.op === 'set' && nowMs >= nextMs) {
        nextMs = nowMs + rng.int(0, 300);
        const nodes = rng.shuffle(state.nodes).slice(rng.int(0, 2));
        base.step(state, { kind: 'request', id: 0, request: { op: 'members', nodes } }, nowMs);
      }
      return base.step(state, input, nowMs);
    },
  };
}

function trialOf(protocol: RingProtocol, seed: number) {
  return runTrial(seed, {
    protocol: churning(protocol, seed),
    settings: { heartbeatMs: '30', points: '16' },
    invariants: ringInvariants,
    draw,
    checker: linearizable(createBundledModel('kv')),
  });
}

describe('the consistent hashing store', () => {
  it('is linearizable under all faults while nodes disagree about the membership', async () => {
    const reports = await Promise.all(Array.from({ length: 15 }, (_, seed) => trialOf(ring, seed)));
    expect(reports.flatMap(({ wrong }) => wrong ?? [])).toEqual([]);
    expect(reports.reduce((sum, { ok }) => sum + ok, 0)).toBeGreaterThan(2000);
    for (const name of ['slotsTaken', 'resends', 'retries']) {
      const total = reports.reduce((sum, { counters }) => sum + (counters[name] ?? 0), 0);
      expect(total, name).toBeGreaterThan(100);
    }
  });

  it.each(['ring-serve-before-transfer', 'ring-handover-twice', 'ring-sloppy-quorum'])(
    'fails the same trials with %s',
    async (name) => {
      const wrong = ringStore.bugs.find((bug) => bug.name === name)!.protocol() as RingProtocol;
      let seed = 0;
      while (seed < 50 && (await trialOf(wrong, seed)).wrong === null) seed++;
      expect(seed).toBeLessThan(50);
    },
  );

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
