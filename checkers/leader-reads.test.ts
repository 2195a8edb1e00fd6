import { expect, it } from 'vitest';
import type { OpEvent } from '../core/history/event.ts';
import { historyOf } from '../core/history/history.ts';
import { checkers } from './index.ts';
import { checkLeaderReads } from './leader-reads.ts';

type Step = Pick<OpEvent, 'op' | 'value' | 'isFromLeader' | 'final'>;

/** Checks these operations after writes of 1 and 2, one at a time. */
async function check(...steps: Step[]) {
  const writes = [1, 2].map((value): Step => ({ op: 'write', value }));
  const events = [...writes, ...steps].flatMap(({ isFromLeader, ...step }, process) => [
    { ...step, process, key: 0, phase: 'invoke' as const },
    { ...step, process, key: 0, phase: 'ok' as const, ...(isFromLeader && { isFromLeader }) },
  ]);
  const history = historyOf(events.map((event, index) => ({ ...event, index, timeNs: index })));
  const strict = checkers.linearizable!.create({ model: 'cas-register' });
  const lenient = checkers['convergent-register']!.create({ settleMs: 0 });
  return (await checkLeaderReads(strict, lenient).check(history)).valid;
}

const finalRead: Step = { op: 'read', value: 2, final: true };

it.each<[string, Step[], string]>([
  ['a stale read of a follower', [{ op: 'read', value: 1 }, finalRead], 'valid'],
  [
    'a stale read of a leader',
    [{ op: 'read', value: 1, isFromLeader: true }, finalRead],
    'invalid',
  ],
  ['a fresh read of a leader', [{ op: 'read', value: 2, isFromLeader: true }, finalRead], 'valid'],
  ['a value of a follower that nobody wrote', [{ op: 'read', value: 9 }, finalRead], 'invalid'],
  ['a lost write', [{ ...finalRead, value: 1 }], 'invalid'],
])('%s is judged as such', async (_, steps, expected) => {
  expect(await check(...steps)).toBe(expected);
});
