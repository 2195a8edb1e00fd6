import { expect, it } from 'vitest';
import type { Outcome } from '../../../core/history/event.ts';
import { withReconnection } from './reconnect.ts';

const outcomes: Readonly<Record<string, Outcome>> = {
  ok: { phase: 'ok', value: 1 },
  refused: { phase: 'fail', reason: 'refused', error: 'not connected' },
  mismatch: { phase: 'fail', reason: 'mismatch', error: 'another value' },
};

it.each([
  ['write refused, read refused, write refused, write ok', 2],
  ['write refused, write refused, write ok, write refused, write ok', 1],
  ['cas mismatch, cas mismatch, cas mismatch, cas mismatch', 1],
  ['acquire ok, write refused, write refused, write refused, write ok', 1],
  ['acquire ok, write refused, write refused, release refused, write ok', 2],
])('%s, at intervals of 600 ms, uses %i connections', async (steps, expected) => {
  let nowNs = 0;
  const counts = { opened: 0, closed: 0 };
  const client = await withReconnection(
    () => {
      counts.opened++;
      return Promise.resolve({
        invoke: ({ value }) => Promise.resolve(outcomes[value as string]!),
        [Symbol.asyncDispose]: () => {
          counts.closed++;
          return Promise.resolve();
        },
      });
    },
    { nowNs: () => nowNs },
  );
  for (const [op = '', value = ''] of steps.split(', ').map((step) => step.split(' '))) {
    nowNs += 6e8;
    await client.invoke({ op, key: 'k', value });
  }
  await client[Symbol.asyncDispose]();
  expect(counts).toEqual({ opened: expected, closed: expected });
});
