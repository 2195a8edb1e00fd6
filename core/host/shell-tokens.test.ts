import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { shellQuote } from './shell-quote.ts';
import { type ShellDialect, tokenizeShell } from './shell-tokens.ts';

const dialect: ShellDialect = { unquoted: /[^\s'"\\|;<>&]/, unescape: (character) => character };

it('reads back any words that were quoted for a shell', async () => {
  const property = fc.property(fc.array(fc.string()), (words) => {
    const tokens = tokenizeShell(words.map(shellQuote).join(' '), dialect);
    expect(tokens).toMatchObject(words.map((value) => ({ kind: 'word', value })));
  });
  await fc.assert(property, { seed: 1 });
});

it('tells words, operators and unbalanced quotes apart', () => {
  expect(tokenizeShell(String.raw`-a="b \"&"&& '`, dialect)).toMatchObject([
    { kind: 'word', index: 0, value: '-a=b "&' },
    { kind: 'operator', index: 10, text: '&&' },
    { kind: 'unbalanced', index: 13 },
  ]);
});
