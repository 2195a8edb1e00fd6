import { expect, it } from 'vitest';
import type { OpEvent } from '../core/history/event.ts';
import { historyOf } from '../core/history/history.ts';
import type { Json } from '../core/json.ts';
import { leaderElection } from './leader-election.ts';

/** Returns a history of one final read per process. */
function createHistory(reads: readonly (readonly [node: string | undefined, value: Json])[]) {
  const events = reads.flatMap(([node, value], process) => {
    const common = { process, op: 'leader', ...(node === undefined ? {} : { node }) };
    return [
      { ...common, phase: 'invoke', value: null },
      { ...common, phase: 'ok', value, final: true },
    ];
  });
  return historyOf(events.map((event, index) => ({ ...event, index, timeNs: index }) as OpEvent));
}

it.each<[string, string, Parameters<typeof createHistory>[0]]>([
  [
    'valid',
    'two clients of one leader',
    [
      ['a', [{ term: 0 }]],
      ['a', [{ term: 0 }]],
      ['b', []],
    ],
  ],
  [
    'invalid',
    'two leaders',
    [
      ['a', [{ term: 1 }]],
      ['b', [{ term: 2 }]],
    ],
  ],
  [
    'unknown',
    'claims without a node',
    [
      [undefined, [{ term: 1 }]],
      [undefined, [{ term: 1 }]],
    ],
  ],
  [
    'unknown',
    'a result in another form',
    [
      ['a', [{ term: 1 }]],
      ['b', true],
    ],
  ],
])('marked final reads are %s with %s', async (expected, _, reads) => {
  expect((await leaderElection.check(createHistory(reads))).valid).toBe(expected);
});
