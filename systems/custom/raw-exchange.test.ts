import { execa } from 'execa';
import { expect, test } from 'vitest';
import { attachExchange, getLongResponse } from './raw-exchange.ts';

test('the long response of a recent exchange is known, and of an old one its excerpt', () => {
  const outcomes = Array.from({ length: 1000 }, (_, at) =>
    attachExchange(
      { phase: 'ok', value: at },
      { request: 'GET /', response: `${at}`.padEnd(60_000, 'x') },
    ),
  );
  expect(getLongResponse(outcomes.at(-100)!)).toBe('900'.padEnd(50_000, 'x'));
  expect(getLongResponse(outcomes[0]!)).toBe(`${'0'.padEnd(300, 'x')}…`);
});

test('the outcomes of a gigabyte of responses fit into a small heap', async () => {
  const program = `
    import { attachExchange } from ${JSON.stringify(import.meta.resolve('./raw-exchange.ts'))};
    const outcomes = Array.from({ length: 2000 }, () => {
      const response = JSON.stringify('x'.repeat(500_000));
      return attachExchange({ phase: 'info', reason: 'unclear', error: response }, { request: 'GET /', response });
    });
    console.log(outcomes.length);`;
  const flags = ['--max-old-space-size=100', '--input-type=module', '--eval', program];
  expect((await execa(process.execPath, flags)).stdout).toBe('2000');
});
