import { expect, it } from 'vitest';
import { realClock } from '../../../worlds/shared/real-clock.ts';
import type { Node } from '../../../core/cluster/cluster.ts';
import type { Op, Outcome } from '../../../core/history/event.ts';
import { nullSystem } from './null/null-system.ts';
import { withTranslatingClients } from './translating-client.ts';
import { createValueCodec } from './values.ts';

const value = createValueCodec(20).textOf(41);

it.each([
  [{ keyPrefix: 'run-' }, { key: 'run-0', value }],
  [
    { firstKey: 500, hasIntegerValues: true },
    { key: 500, value: 42 },
  ],
  [
    { keyPrefix: 'run-', hasIntegerValues: true },
    { key: 'run-0', value: 42 },
  ],
])('with %j, a client sends %j and translates the response back', async (job, expected) => {
  const sent: Op[] = [];
  const echo = {
    invoke(op: Op): Promise<Outcome> {
      sent.push(op);
      return Promise.resolve({ phase: 'ok', value: op.value });
    },
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
  const driver = { ...nullSystem.driver, connect: () => Promise.resolve(echo) };
  const system = withTranslatingClients({ ...nullSystem, driver }, { ...job, valueBytes: 20 });
  const options = { settings: {}, timeoutMs: 1000, clock: realClock };
  const client = await system.driver.connect({} as Node, options);
  expect(await client.invoke({ op: 'write', key: 'k0', value })).toEqual({ phase: 'ok', value });
  expect(sent).toMatchObject([expected]);
});
