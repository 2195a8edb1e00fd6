import { expect, it } from 'vitest';
import type { Op, OpEvent, Outcome } from '../core/history/event.ts';
import type { Json } from '../core/json.ts';
import type { SentUpdate, SmokeClient } from '../core/workload/smoke-test.ts';
import { createLockTest } from './lock-smoke-test.ts';

/** Creates a client that gets these tokens in turn, or is refused at null. Each operation outlasts a lease. */
function createClient(tokens: Json[]): SmokeClient {
  const events: OpEvent[] = [];
  const send = (op: Op): Promise<Outcome> => {
    const value = op.op === 'acquire' ? (tokens.shift() ?? null) : true;
    for (const phase of ['invoke', value === null ? 'fail' : 'ok'])
      events.push({ ...op, phase, timeNs: events.length * 1e9 } as OpEvent);
    return Promise.resolve(
      value === null ? { phase: 'fail', reason: 'mismatch', error: '' } : { phase: 'ok', value },
    );
  };
  return { events, send, sendAsRival: send };
}

it.each([
  [7, 8, 'visible'],
  [7, 7, 'missing'],
  ['9007199254740992', '9007199254740993', 'visible'],
  ['9007199254740993', '9007199254740993', 'missing'],
  ['9007199254740993', '9007199254740992', 'missing'],
])('an expired grant with token %s, followed by %s, is %s', async (first, second, expected) => {
  const sections = { locks: [0], workers: 1, leaseMs: 1000, isFenced: true };
  const { visibility } = createLockTest(sections, { renews: false });
  const client = createClient([first, null, second]);
  const grant = (await visibility?.sendUpdate(client, [client])) as SentUpdate;
  expect(await grant.lookUp(client)).toBe(expected);
});
