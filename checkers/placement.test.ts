import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { OpEvent } from '../core/history/event.ts';
import { historyOf } from '../core/history/history.ts';
import type { Json } from '../core/json.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { methods } from '../bundled/protocols/placement/methods.ts';
import { slotNames, slotOf } from '../bundled/protocols/ring/slots.ts';
import { placement } from './placement.ts';

type Answer = readonly [key: number, value: Json];

function check(answers: readonly Answer[]): Verdict {
  const events = answers.flatMap(([key, value], at): OpEvent[] => {
    const common = { process: 0, op: 'locate', key, timeNs: at };
    return [
      { ...common, index: 2 * at, phase: 'invoke', value: null },
      { ...common, index: 2 * at + 1, phase: 'ok', value },
    ];
  });
  return placement.check(historyOf(events)) as Verdict;
}

const layout = (members: string[], ownerOf: (key: number) => string | undefined): Answer[] =>
  Array.from({ length: 300 }, (_, key) => [key, { owner: ownerOf(key) ?? null, members }]);

const modulo = (members: string[]) => layout(members, (key) => members[key % members.length]);
const three = ['a', 'b', 'c'];
const four = ['a', 'b', 'c', 'd'];

describe('the placement checker', () => {
  it.each(Object.entries(methods))('accepts %s, whichever members leave', async (name, method) => {
    const clusters = fc.integer({ min: 1, max: 30 }).chain((length) => {
      const nodes = Array.from({ length }, (_, at) => `n${at + 1}`);
      return fc.tuple(fc.constant(nodes), fc.shuffledSubarray(nodes, { minLength: 1 }));
    });
    const isAccepted = fc.property(clusters, ([nodes, left]) => {
      const { valid, summary, details } = check(
        [nodes, left].flatMap((members) => {
          const owners = method(slotNames, { nodes, members, points: 256 });
          return layout(members, (key) => owners[slotOf(String(key))]);
        }),
      );
      expect(valid, summary).toBe('valid');
      if (name !== 'bounded') expect(details).toMatchObject({ needless: 0 });
    });
    await fc.assert(isAccepted, { seed: 1, numRuns: 25 });
  });

  it.each([
    ['150 of 225 keys moved between members that stayed', [...modulo(four), ...modulo(three)]],
    ['a owned 300 of 300 keys', layout(four, () => 'a')],
    ['said that no node owns key 0', layout(three, () => undefined)],
    ['said that d owns key 3', layout(three, (key) => four[key % 4])],
    ['c owns key 0, but', [...modulo(three), ...modulo(three.toReversed())]],
  ])('reports a violation if %s', (words, answers) => {
    const { valid, summary } = check(answers);
    expect([valid, summary]).toEqual(['invalid', expect.stringContaining(words)]);
  });

  it('does not check malformed responses', () => {
    const { valid, summary } = check([[1, 'n3']]);
    expect([valid, summary]).toEqual(['unknown', expect.stringContaining('expected locate')]);
  });
});
