import { describe, expect, it } from 'vitest';
import type { NetworkBehavior } from '../../core/simulation/environment.ts';
import { rngOf } from '../../core/math/rng.ts';
import { defaultEnvironment } from './environment.ts';
import { type Links, createLinks } from './links.ts';
import { type Simulation, createSimulation } from './virtual-time.ts';

interface Arrival {
  readonly number: number;
  readonly afterMs: number;
}

interface Line {
  readonly time: Simulation;
  readonly network: Links;
  readonly arrived: Arrival[];
  /** Sends this many messages, 1 ms apart, numbered from 0. */
  send(count: number): Promise<void>;
}

function line(conditions: Partial<NetworkBehavior> = {}, seed = 1): Line {
  const time = createSimulation();
  const network = createLinks(time, { ...defaultEnvironment.network, ...conditions }, rngOf(seed));
  const arrived: Arrival[] = [];
  return {
    time,
    network,
    arrived,
    async send(count) {
      for (let number = 0; number < count; number++) {
        const sentNs = time.nowNs();
        const arrive = (): number =>
          arrived.push({ number, afterMs: (time.nowNs() - sentNs) / 1e6 });
        network.send('n1', 'n2', () => void arrive());
        await time.clock.sleep(1);
      }
      await time.clock.sleep(2000);
    },
  };
}

async function after(count: number, each: Line): Promise<readonly Arrival[]> {
  await each.time.run(() => each.send(count));
  return each.arrived;
}

const numbers = (arrived: readonly Arrival[]): number[] => arrived.map(({ number }) => number);
const cut = [{ from: 'n1', to: 'n2' }];

describe('links', () => {
  it('are ordered, lossless and within the configured delay by default', async () => {
    const arrived = await after(2000, line({ delayMs: [2, 9] }));
    expect(numbers(arrived)).toEqual(Array.from({ length: 2000 }, (_, at) => at));
    for (const { afterMs } of arrived) expect(afterMs).toBeGreaterThanOrEqual(2);
    // A message may wait only for its predecessor.
    for (const { afterMs } of arrived) expect(afterMs).toBeLessThanOrEqual(9);
    const mean = arrived.reduce((sum, { afterMs }) => sum + afterMs, 0) / arrived.length;
    expect(mean).toBeGreaterThan(5.5);
  });

  it('lose and duplicate the configured fractions of messages', async () => {
    const each = line({ loss: 0.2, duplication: 0.1 });
    const arrived = await after(5000, each);
    const distinct = new Set(numbers(arrived));
    expect(distinct.size / 5000).toBeCloseTo(0.8, 1);
    expect((arrived.length - distinct.size) / distinct.size).toBeCloseTo(0.1, 1);
    expect(each.network.counts).toMatchObject({ sent: 5000, lost: 5000 - distinct.size, cut: 0 });
  });

  it('reorder the configured fraction of messages, and keep the others in order', async () => {
    const arrived = await after(3000, line({ reordering: 0.1, slowMs: [50, 100] }));
    const slow = arrived.filter(({ afterMs }) => afterMs >= 50);
    expect(slow.length / 3000).toBeCloseTo(0.1, 1);
    const others = numbers(arrived.filter(({ afterMs }) => afterMs < 50));
    expect(others).toEqual([...others].sort((one, other) => one - other));
    expect(numbers(arrived)).not.toEqual([...numbers(arrived)].sort((a, b) => a - b));
  });

  it('drop messages sent over a cut link, including those in flight', async () => {
    const each = line({ delayMs: [5, 5] });
    each.time.after(100e6, () => each.network.cut(cut));
    each.time.after(200e6, () => each.network.cut([]));
    const arrived = numbers(await after(300, each));
    expect(arrived).toEqual(
      [...Array(300).keys()].filter((number) => number < 95 || number >= 200),
    );
    expect(each.network.counts.cut).toBe(105);
  });

  it('can hold messages on a cut link and deliver them in order', async () => {
    const each = line({ delayMs: [5, 5], holds: true });
    each.time.after(100e6, () => each.network.cut(cut));
    each.time.after(200e6, () => each.network.cut([]));
    const arrived = await after(300, each);
    expect(numbers(arrived)).toEqual([...Array(300).keys()]);
    expect(arrived[100]?.afterMs).toBeGreaterThan(100);
  });

  it('can be cut in one direction only', async () => {
    const { time, network } = line();
    const heard: string[] = [];
    await time.run(async () => {
      network.cut(cut);
      network.send('n1', 'n2', () => heard.push('n2'));
      network.send('n2', 'n1', () => heard.push('n1'));
      await time.clock.sleep(100);
    });
    expect(heard).toEqual(['n1']);
  });

  it('apply impairments on top of the base conditions until they are removed', async () => {
    const each = line({ loss: 0.1 });
    each.network.impair([{ from: 'n1', to: 'n2', loss: 0.5, duplication: 0, slowMs: 0 }]);
    expect((await after(4000, each)).length / 4000).toBeCloseTo(0.45, 1);
    each.network.impair([]);
    each.arrived.length = 0;
    expect((await after(4000, each)).length / 4000).toBeCloseTo(0.9, 1);
  });

  it('have independent random streams', async () => {
    const alone = await after(500, line({ loss: 0.3, reordering: 0.3 }));
    const busy = line({ loss: 0.3, reordering: 0.3 });
    for (let at = 0; at < 100; at++) busy.network.send('n2', 'n1', () => undefined);
    expect(await after(500, busy)).toEqual(alone);
  });

  it('delay messages increasingly, in order, under a backlog', async () => {
    const each = line();
    const impairments = { loss: 0, duplication: 0, slowMs: 0, backlog: 2 };
    each.network.impair([{ from: 'n1', to: 'n2', ...impairments }]);
    const arrivals = await after(100, each);
    expect(arrivals.map(({ number }) => number)).toEqual(
      Array.from({ length: 100 }, (_, at) => at),
    );
    for (const { number, afterMs } of arrivals) {
      expect(afterMs).toBeGreaterThanOrEqual(2 * number);
      expect(afterMs).toBeLessThan(2 * number + 2);
    }
  });

  it('start scheduled impairments on time, unless they were replaced', async () => {
    const lossAfter = (afterMs: number) => ({
      from: 'n1',
      to: 'n2',
      loss: 1,
      duplication: 0,
      slowMs: 0,
      afterMs,
    });
    const each = line();
    each.network.impair([lossAfter(50)]);
    expect(await after(100, each)).toHaveLength(50);
    const other = line();
    other.network.impair([lossAfter(50)]);
    other.network.impair([]);
    expect(await after(100, other)).toHaveLength(100);
  });
});
