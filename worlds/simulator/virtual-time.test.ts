import { describe, expect, it } from 'vitest';
import { createSimulation } from './virtual-time.ts';

describe('virtual time', () => {
  it('advances from event to event, and keeps simultaneous events in order', async () => {
    const time = createSimulation();
    const seen: [string, number][] = [];
    const note = (name: string) => () => void seen.push([name, time.nowNs()]);
    await time.run(async () => {
      time.after(30, note('late'));
      time.after(10, note('first'));
      time.after(10, note('second'));
      await time.clock.sleep(1);
    });
    expect(seen).toEqual([
      ['first', 10],
      ['second', 10],
      ['late', 30],
    ]);
  });

  it('calls an observer at its interval, without an event', async () => {
    const time = createSimulation();
    const seenMs: number[] = [];
    const stop = time.observe(25, () => void seenMs.push(time.nowNs() / 1e6));
    await time.run(async () => {
      for (let step = 1; step <= 10; step++) {
        await time.clock.sleep(10);
        if (step === 7) stop();
      }
    });
    expect(seenMs).toEqual([30, 60]);
    expect(time.events()).toBe(10);
  });

  it('does not advance until all promise chains have run', async () => {
    const time = createSimulation();
    const seen: number[] = [];
    await time.run(async () => {
      time.after(1000, () => undefined);
      for (let turn = 0; turn < 500; turn++) await Promise.resolve();
      seen.push(time.nowNs());
      await time.clock.sleep(2);
      for (let turn = 0; turn < 500; turn++) await Promise.resolve();
      seen.push(time.nowNs());
    });
    expect(seen).toEqual([0, 2e6]);
  });

  it.each([
    ['that stirs', { isStirring: true }, 10],
    ['of a simulation that believes none', { isStirring: false, isUnoptimized: true }, 10],
    ['that only says so, when the next one has been', { isStirring: false }, 20],
  ])('lets promises run after a quiet event %s', async (_, { isStirring, ...options }, atNs) => {
    const time = createSimulation(options);
    await time.run(async () => {
      const { promise, resolve } = Promise.withResolvers<string>();
      time.quietly.after(10, () => {
        if (isStirring) time.markPromisesPending();
        resolve('done');
      });
      time.after(20, () => undefined);
      await promise;
      expect(time.nowNs()).toBe(atNs);
    });
  });

  it('never wakes a sleeper early', async () => {
    const time = createSimulation();
    await time.run(async () => {
      await time.clock.sleep(0.000_000_4);
      expect(time.nowNs()).toBe(1);
    });
  });

  it('wakes a sleeper immediately when its signal aborts', async () => {
    const time = createSimulation();
    await time.run(async () => {
      const enough = new AbortController();
      time.after(5, () => enough.abort());
      await time.clock.sleep(1e6, enough.signal);
      expect(time.nowNs()).toBe(5);
    });
  });

  it('skips canceled events, and runs soon() actions before advancing', async () => {
    const time = createSimulation();
    const seen: string[] = [];
    await time.run(async () => {
      const callOff = time.timer(1, () => seen.push('never'));
      callOff();
      time.after(2, () => {
        time.soon(() => time.soon(() => seen.push(`soon at ${time.nowNs()}`)));
        time.after(0, () => seen.push('after that'));
      });
      await time.clock.sleep(1);
    });
    expect(seen).toEqual(['soon at 2', 'after that']);
  });

  it('fails if the work waits for something outside virtual time', async () => {
    const forever = new Promise<void>(() => undefined);
    await expect(createSimulation().run(() => forever)).rejects.toThrow('cannot go on');
  });

  it('propagates a failure of the work', async () => {
    const failing = () => Promise.reject(new Error('no luck'));
    await expect(createSimulation().run(failing)).rejects.toThrow('no luck');
  });

  it('runs a soon() action from a promise before any later event', async () => {
    const doneAtNs = async (bystander: boolean): Promise<number> => {
      const time = createSimulation();
      const done = time.run(
        () =>
          new Promise<number>((resolve) => {
            if (bystander) time.after(2e6, () => undefined);
            time.after(3e6, () => undefined);
            void time.clock.sleep(1).then(() => time.soon(() => resolve(time.nowNs())));
          }),
      );
      return done;
    };
    expect([await doneAtNs(false), await doneAtNs(true)]).toEqual([1e6, 1e6]);
  });
});
