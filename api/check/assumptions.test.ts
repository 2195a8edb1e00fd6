import fc from 'fast-check';
import { expect, it } from 'vitest';
import { checkers } from '../../checkers/index.ts';
import type { HistoryEvent, OpEvent } from '../../core/event.ts';
import { historyOf } from '../../core/history.ts';
import { mayDependOnAssumption } from './assumptions.ts';
import { inferFirstValues, insertInitialWrites } from './first-values.ts';
import { reinterpretEvents } from './reinterpreted-events.ts';

/** Each step invokes or completes an operation of one of three clients. */
const step = fc.record({
  client: fc.nat(2),
  op: fc.constantFrom('read', 'read', 'write', 'cas'),
  key: fc.constantFrom('a', 'a', 'b'),
  written: fc.nat(1),
  seen: fc.constantFrom(null, null, 0, 1),
  outcome: fc.constantFrom('ok', 'ok', 'ok', 'fail', 'info'),
});

type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;

function toEvents(steps: readonly Step[]): readonly OpEvent[] {
  const open = new Map<number, OpEvent>();
  return steps.map(({ client, op, key, written, seen, outcome }, index): OpEvent => {
    const position = { index, timeNs: index };
    const invocation = open.get(client);
    if (invocation === undefined) {
      const value = op === 'read' ? null : op === 'write' ? written : [1 - written, written];
      const event: OpEvent = { ...position, process: index, phase: 'invoke', op, key, value };
      open.set(client, event);
      return event;
    }
    open.delete(client);
    const value = invocation.op === 'read' ? seen : invocation.value;
    return { ...invocation, ...position, phase: outcome, value };
  });
}

it('finds every history that is invalid only because of its initial value or reads of nil', async () => {
  const reached = { nilReads: 0, initialValue: 0, excluded: 0 };
  const histories = fc.array(step, { minLength: 6, maxLength: 16 }).map(toEvents);
  await fc.assert(
    fc.asyncProperty(histories, fc.constantFrom(undefined, undefined, 0), async (events, init) => {
      const options = { model: 'cas-register', ...(init === undefined ? {} : { init }) };
      const checker = checkers.linearizable?.create(options);
      const isValid = async (some: Iterable<HistoryEvent>): Promise<boolean> =>
        (await checker?.check(historyOf([...some])))?.valid === 'valid';
      if (await isValid(events)) return;
      const mayDepend = mayDependOnAssumption(events, init);
      if (!mayDepend) reached.excluded++;
      if (await isValid(reinterpretEvents(events, {}, 'unknown'))) {
        reached.nilReads++;
        expect(mayDepend).toBe(true);
      }
      const first = inferFirstValues(historyOf(events));
      if (init === undefined && (await isValid(insertInitialWrites(events, first)))) {
        reached.initialValue++;
        expect(mayDepend).toBe(true);
      }
    }),
    { numRuns: 1000, seed: 1 },
  );
  expect(Math.min(...Object.values(reached))).toBeGreaterThan(20);
});
