import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Reply, Step } from '../../../core/protocol/protocol.ts';
import { applyCommand, emptyMachine } from '../kv/index.ts';
import { shardMachine } from './machine.ts';
import {
  type PrepareAction,
  type PartAction,
  type TransactionOutcome,
  createPart,
} from './part.ts';
import { splitByShard } from './split-by-shard.ts';

const set = (key: string, value: string): Step => ({ op: 'set', key, value });
const promise = (id: string, others: readonly number[] = []): PrepareAction => ({
  kind: 'prepare',
  id,
  home: 0,
  others,
});

/** A shard that applies commands in sequence. */
function shard() {
  const machine = shardMachine.empty();
  let index = 0;
  const tell = (role: PartAction, steps: readonly Step[] = []): Reply =>
    shardMachine.apply(machine, ++index, createPart(role, steps));
  const told = (...all: readonly TransactionOutcome[]): Reply => tell({ kind: 'end', told: all });
  return { machine, tell, told, read: (key: string) => shardMachine.read(machine, key) };
}

const ok = (...value: readonly (string | number | null)[]): Reply => ({ kind: 'ok', value });

describe('a shard', () => {
  it('locks the keys of a prepared transaction until it is resolved', () => {
    const { tell, told, read } = shard();
    expect(tell(promise('t'), [set('x', 'new')])).toEqual(ok('prepared', null));
    expect(read('x')).toEqual(ok('locked'));
    expect(tell({ kind: 'alone' }, [set('x', 'other')])).toEqual(ok('locked'));
    expect(tell(promise('u'), [{ op: 'get', key: 'x' }])).toEqual(ok('locked'));
    expect(told(['t', 'commit'])).toEqual(ok('ended', 'committed'));
    expect(read('x')).toEqual(ok('read', 'new', 4));
  });

  it('lets several transactions read a key, and blocks writers', () => {
    const { tell, told } = shard();
    const read: Step = { op: 'get', key: 'x' };
    expect(tell(promise('t'), [read])).toEqual(ok('prepared', null));
    expect(tell(promise('u'), [read])).toEqual(ok('prepared', null));
    told(['t', 'abort']);
    expect(tell({ kind: 'alone' }, [set('x', 'new')])).toEqual(ok('locked'));
    told(['u', 'abort']);
    expect(tell({ kind: 'alone' }, [set('x', 'new')])).toEqual(ok('done', null));
  });

  it('keeps a commit record on the home shard until all shards have the outcome', () => {
    const { tell, told } = shard();
    tell(promise('t', [1]), [set('x', 'new')]);
    expect(tell({ kind: 'commit', id: 't' })).toEqual(ok('committed'));
    expect(told(['t', 'abort'])).toEqual(ok('ended', 'committed'));
    told(['t', 'forget']);
    expect(tell({ kind: 'commit', id: 't' })).toEqual(ok('gone'));
  });

  it('does not commit a transaction after an inquiry has aborted it', () => {
    const { tell, told, read } = shard();
    tell(promise('t', [1]), [set('x', 'new')]);
    expect(told(['t', 'abort'])).toEqual(ok('ended', 'aborted'));
    expect(tell({ kind: 'commit', id: 't' })).toEqual(ok('gone'));
    expect(read('x')).toEqual(ok('read', null, 0));
  });

  it('rejects a write to a key that changed since it was read', () => {
    const { tell } = shard();
    tell({ kind: 'alone' }, [set('x', 'old')]);
    expect(tell({ kind: 'alone', versions: [0] }, [set('x', 'new')])).toEqual(ok('changed'));
    expect(tell({ kind: 'alone', versions: [1] }, [set('x', 'new')])).toEqual(ok('done', null));
  });

  it('restores its state from a snapshot, including prepared transactions', () => {
    const { machine, tell } = shard();
    tell({ kind: 'alone' }, [set('x', 'é'), set('y', '1')]);
    tell(promise('t', [1, 2]), [set('x', 'new'), { op: 'get', key: 'y' }]);
    const bytes = shardMachine.takeSnapshot(machine);
    expect(shardMachine.restoreSnapshot(bytes)).toEqual(machine);
  });
});

describe('two-phase commit over three shards', () => {
  const key = fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f');
  const step: fc.Arbitrary<Step> = fc.oneof(
    fc.record({ op: fc.constant('get' as const), key }),
    fc.record({ op: fc.constant('append' as const), key, value: fc.constantFrom('x', 'y') }),
    fc.record({ op: fc.constant('del' as const), key }),
    fc.record({ op: fc.constant('add' as const), key, amount: fc.constantFrom(-1, 2) }),
  );
  const transaction = fc.array(step, { minLength: 1, maxLength: 5 });

  it('gives the same results and state as a single machine that runs each transaction atomically', async () => {
    await fc.assert(
      fc.property(fc.array(transaction, { maxLength: 12 }), (transactions) => {
        const shards = [shard(), shard(), shard()];
        const whole = emptyMachine();
        for (const [at, steps] of transactions.entries()) {
          const id = String(at);
          const parts = splitByShard(steps, shards.length);
          const answers = parts.map((part) => shards[part.shard]!.tell(promise(id), part.steps));
          const isAgreed = answers.every(({ kind }) => kind === 'ok');
          const expected = applyCommand(whole, at, { op: 'txn', steps });
          expect(isAgreed).toBe(expected.kind === 'ok');
          const values: unknown[] = [];
          for (const [which, { stepIndexes }] of parts.entries()) {
            const answer = answers[which];
            const [, ...output] = answer?.kind === 'ok' ? (answer.value as readonly unknown[]) : [];
            for (const [nth, place] of stepIndexes.entries()) values[place] = output[nth];
          }
          if (expected.kind === 'ok') expect(values).toEqual(expected.value);
          for (const each of shards) each.told([id, isAgreed ? 'commit' : 'abort']);
        }
        const all = shards.flatMap(({ machine }) => [...machine.values]);
        expect(new Map(all)).toEqual(whole.values);
        expect(shards.map(({ machine }) => machine.locks.size)).toEqual([0, 0, 0]);
      }),
    );
  });
});
