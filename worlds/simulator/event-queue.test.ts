import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type QueuedEvent, createEventQueue } from './event-queue.ts';

const steps = fc.array(
  fc.record({
    kind: fc.constantFrom('add', 'timer', 'timer', 'timer', 'cancel', 'take'),
    value: fc.nat(40),
  }),
  { maxLength: 300, size: 'max' },
);

describe('the event queue', () => {
  it('agrees with a stably sorted array, also if a timer is canceled late or twice', async () => {
    await fc.assert(
      fc.property(steps, (all) => {
        const queue = createEventQueue();
        const timers: QueuedEvent[] = [];
        let reference: { timeNs: number; act: () => void }[] = [];
        const take = (): void => {
          reference.sort((one, other) => one.timeNs - other.timeNs);
          expect(queue.take()?.act).toBe(reference.shift()?.act);
        };
        for (const { kind, value } of all) {
          const act = (): void => undefined;
          if (kind === 'take') take();
          else if (kind === 'cancel') {
            const timer = timers.at(-value);
            if (timer !== undefined) queue.cancel(timer);
            reference = reference.filter((each) => each.act !== timer?.act);
          } else {
            if (kind === 'add') queue.add(value, act, false);
            else timers.push(queue.addTimer(value, act, false));
            reference.push({ timeNs: value, act });
          }
        }
        expect(queue.size()).toBe(reference.length);
        while (reference.length > 0) take();
        expect(queue.take()).toBeUndefined();
      }),
    );
  });
});
