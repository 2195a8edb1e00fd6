import { describe, expect, it } from 'vitest';
import { brief } from '../../checkers/testing/brief.ts';
import type { Keyed } from './keyed.ts';
import { normalizeEvents } from './normalize-events.ts';

const keysAndValues = (text: string, keyed: Keyed): unknown[] =>
  [...normalizeEvents(brief(text), { keyed })].map((event) => [
    'key' in event ? event.key : null,
    event.value,
  ]);

const paired =
  '0 invoke write [7,1] \n 0 ok write [7,1] \n 1 invoke read [7,null] \n 1 ok read [7,1]';

describe('keys in values', () => {
  it('splits pairs if a read is invoked with only its key', () => {
    const expected = [
      [7, 1],
      [7, 1],
      [7, null],
      [7, 1],
    ];
    expect(keysAndValues(paired, 'auto')).toEqual(expected);
    expect(keysAndValues(paired, 'yes')).toEqual(expected);
  });

  it.each([
    ['nobody asked for nothing but a key', '0 invoke cas [1,2] \n 0 ok cas [1,2]'],
    ['something was called without a pair', `${paired} \n 2 invoke read`],
    ['something returned another key', `${paired} \n 2 invoke read [1,null] \n 2 ok read [2,3]`],
    ['something returned no pair', `${paired} \n 2 invoke read [1,null] \n 2 ok read [1,2,3]`],
    ['the first of the pair is no key', '0 invoke txn [["r",1,null],["r",2,null]]'],
  ])('leaves values unchanged if %s', (_, text) => {
    expect([...normalizeEvents(brief(text), { keyed: 'auto' })]).toEqual(brief(text));
  });

  it.each(['auto', 'yes'] as const)('accepts results that all omit their key, with %s', (keyed) => {
    const reads = ['[1,2]', '[1,2,3]'].map((set) => `1 invoke read [7,null] \n 1 ok read ${set}`);
    const [, first, , second] = keysAndValues(reads.join('\n'), keyed);
    expect(first).toEqual([7, [1, 2]]);
    expect(second).toEqual([7, [1, 2, 3]]);
  });

  it('leaves events with a key unchanged', () => {
    const events = brief(paired).map((event) => ({ ...event, key: 'k' }));
    expect([...normalizeEvents(events, { keyed: 'auto' })]).toEqual(events);
    expect([...normalizeEvents(events, { keyed: 'yes' })]).toEqual(events);
  });

  it('leaves all events unchanged with --keyed no', () => {
    expect([...normalizeEvents(brief(paired), { keyed: 'no' })]).toEqual(brief(paired));
  });

  it('gives a completion without a value the key of its invocation', () => {
    expect(
      keysAndValues(`${paired} \n 2 invoke read [7,null] \n 2 info read`, 'auto').at(-1),
    ).toEqual([7, null]);
  });

  it('names the event that is not a pair', () => {
    expect(() => keysAndValues('0 invoke read [1,null] \n 1 invoke read', 'yes')).toThrow(
      'expected a [key value] pair at event 1, as --keyed yes says; got null',
    );
    const late = Array.from({ length: 6000 }, () => '0 invoke read [1,null] \n 0 ok read [1,2]');
    expect(() => keysAndValues(`${late.join('\n')} \n 1 invoke read 5`, 'auto')).toThrow(
      'at event 12000, as the first events have them; --keyed no takes all values as they are; got 5',
    );
  });

  it('closes its source when the consumer stops', () => {
    let closed = false;
    const events = function* () {
      try {
        for (;;) yield* brief(paired);
      } finally {
        closed = true;
      }
    };
    for (const _event of normalizeEvents(events(), { keyed: 'auto' })) break;
    expect(closed).toBe(true);
  });
});
