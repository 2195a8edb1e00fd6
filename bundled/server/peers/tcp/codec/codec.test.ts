import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodeUntrusted, encodePayload } from '../../../../../core/wire/frame-payload.ts';
import { decodeMessage } from './decode.ts';
import { MessageEncoder } from './encode.ts';
import { maxCachedShapes, tags } from './format.ts';

const encoder = new MessageEncoder();

/** Few names and words, so that shapes and strings repeat, also at different depths. */
const word = fc.constantFrom('a', 'b', '7', '', 'é', 'x'.repeat(32), 'x'.repeat(33));

const plain = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    word,
    fc.constantFrom(null, undefined, true, false, 2 ** 32 - 1, 2 ** 32, -1),
    fc.double().filter((value) => !Object.is(value, -0)),
    fc.nat(),
    fc.string({ unit: 'binary', maxLength: 50, size: 'max' }),
    fc.array(tie('value'), { maxLength: 8 }),
    fc.array(fc.record({ a: word, b: tie('value') }, { noNullPrototype: true }), { maxLength: 4 }),
    fc.dictionary(word, tie('value'), { maxKeys: 3 }),
  ),
})).value;

function expectRoundTrip(value: unknown): void {
  expect(decodeMessage(encoder.encode(value))).toEqual(decodeUntrusted(encodePayload(value)));
}

const createFields = (count: number): [string, number][] =>
  Array.from({ length: count }, (_, at) => [`field${at}`, at]);

describe('the message format of the TCP transport', () => {
  it('delivers plain data unchanged', async () => {
    await fc.assert(
      fc.property(plain, (value) => {
        expect(decodeMessage(encoder.encode(value))).toEqual(value);
      }),
      { numRuns: 500 },
    );
  });

  it.each<[string, unknown]>([
    ['an object with many fields', Object.fromEntries(createFields(300))],
    ['many shapes', createFields(maxCachedShapes + 1).map(([name]) => ({ [name]: { a: name } }))],
    ['more bytes than its buffer', ['before', '€'.repeat(200_000), ...createFields(3)]],
    ['a Map', { map: new Map(createFields(2)) }],
    ['a field named __proto__', JSON.parse('{"__proto__":{"x":1}}')],
  ])('delivers %s as MessagePack does', (_, value) => {
    expectRoundTrip(value);
    expectRoundTrip(value);
  });

  it('sends a shape and a repeated string once', () => {
    const sizeOf = (count: number): number =>
      encoder.encode(Array.from({ length: count }, () => ({ proposer: 'n1' }))).length;
    expect(sizeOf(11) - sizeOf(1)).toBe(20);
  });

  it('leaves an encoded message unchanged by the next one', () => {
    const first = encoder.encode('first');
    encoder.encode('second');
    expect(decodeMessage(Uint8Array.from(first))).toBe('first');
  });

  it('rejects a message that is truncated or followed by extra bytes', async () => {
    await fc.assert(
      fc.property(plain, fc.nat(), (value, at) => {
        const bytes = encoder.encode(value);
        expect(() => decodeMessage(bytes.subarray(0, at % bytes.length))).toThrow(/^expected/);
        expect(() => decodeMessage(Buffer.concat([bytes, Buffer.of(0)]))).toThrow(/^expected/);
      }),
    );
  });

  const define = (json: string): number[] => [tags.newShape, ...encoder.encode(json)];

  it.each<[string, readonly number[]]>([
    ['more items than bytes', [tags.array, 255, 255, 255, 255, tags.null]],
    ['a shape that was not defined', [tags.firstShape]],
    ['an unused tag', [tags.firstShape - 1]],
    ['a repetition outside an object', [tags.repeat]],
    ['a repetition of nothing', [...define('["a"]'), tags.repeat]],
    ['names that are not strings', [...define('[1]'), tags.null]],
    [
      'deep nesting',
      Array.from({ length: 100 }, () => [tags.array, 1, 0, 0, 0])
        .flat()
        .concat(0),
    ],
    ['a MessagePack extension', [tags.other, 6, 0, 0, 0, 0xc7, 3, 0x78, 0xa1, 0x61, 0]],
  ])('rejects %s', (_, bytes) => {
    expect(() => decodeMessage(Uint8Array.from(bytes))).toThrow(/^expected .* got /);
  });
});
