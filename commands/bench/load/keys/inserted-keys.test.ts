import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { InsertedKeys, createKeyCounters } from './inserted-keys.ts';

it('the keys that may be read are exactly those below the first unacknowledged insert', async () => {
  const step = fc.record({
    thread: fc.nat(2),
    action: fc.constantFrom('take', 'ok', 'fail'),
    choice: fc.nat(),
  });
  const property = fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
    const memory = createKeyCounters(2, 3);
    const threads = [0, 1, 2].map((thread) => ({
      keys: new InsertedKeys(memory, thread),
      open: [] as number[],
    }));
    const stored = new Set([0, 1]);
    for (const { thread, action, choice } of steps) {
      const { keys, open } = threads[thread]!;
      if (action === 'take' || open.length === 0) {
        const key = keys.take();
        expect([...stored, ...threads.flatMap((each) => each.open)]).not.toContain(key);
        open.push(key);
      } else {
        const [key] = open.splice(choice % open.length, 1);
        keys.finish(key!, action === 'ok');
        if (action === 'ok') stored.add(key!);
      }
      let firstAbsent = 0;
      while (stored.has(firstAbsent)) firstAbsent++;
      expect(threads.map((each) => each.keys.count())).toEqual([
        firstAbsent,
        firstAbsent,
        firstAbsent,
      ]);
    }
  });
  await fc.assert(property);
});
