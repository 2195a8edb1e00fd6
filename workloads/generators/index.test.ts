import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Op, OpEvent } from '../../core/history/event.ts';
import type { OpGenerator } from '../../core/workload/generator.ts';
import { rngOf } from '../../core/math/rng.ts';
import { generators } from './index.ts';

const { eachWorker, endless, limit, mix, phases, sequence, sleep, stateful, timeLimit, untilOk } =
  generators;
const workers = 3;
const op = (name: string, value = 0): Op => ({ op: name, value });

/**
 * Lets workers ask and complete in a random order, one step per millisecond, until each was told
 * `done`. A third of the operations are indeterminate. Throws if that never happens.
 */
function perform(first: OpGenerator, seed: number): OpEvent[] {
  const rng = rngOf(seed);
  const events: OpEvent[] = [];
  let generator = first;
  let active = Array.from({ length: workers }, (_, worker) => ({
    process: worker,
    op: undefined as Op | undefined,
  }));
  for (let step = 0; active.length > 0; step++) {
    if (step > 5000) throw new Error('the generator did not end');
    const timeNs = step * 1e6;
    const client = rng.pick(active);
    const record = (phase: OpEvent['phase'], sent: Op): void => {
      const event = { index: events.length, timeNs, process: client.process, phase, ...sent };
      events.push(event);
      generator = generator.update(event);
    };
    if (client.op !== undefined) {
      const phase = rng.pick(['ok', 'ok', 'info'] as const);
      record(phase, client.op);
      client.op = undefined;
      if (phase === 'info') client.process += workers;
      continue;
    }
    const next = generator.next({ timeNs, free: [client.process % workers], workers, rng });
    if (next.kind === 'done') active = active.filter((each) => each !== client);
    else generator = next.then;
    if (next.kind === 'op') record('invoke', (client.op = next.draw.op));
  }
  return events;
}

async function forAllOrders(
  generator: OpGenerator,
  check: (events: readonly OpEvent[]) => void,
): Promise<void> {
  await fc.assert(fc.property(fc.nat(), (seed) => check(perform(generator, seed))));
}

const invocations = (events: readonly OpEvent[]) =>
  events.filter(({ phase }) => phase === 'invoke');

describe('in any order of completions', () => {
  it('a phase begins only when all operations of the previous one have completed', async () => {
    const parts = ['a', 'b', 'c'].map((name) =>
      limit(
        4,
        endless(() => op(name)),
      ),
    );
    await forAllOrders(phases(parts), (events) => {
      expect(events.map((event) => event.op).join('')).toMatch(/^a{8}b{8}c{8}$/);
    });
  });

  it('each worker goes through its own copy of a generator, and all learn of the end', async () => {
    const own = phases([untilOk(op('read', 1)), untilOk(op('read', 2))]);
    await forAllOrders(eachWorker(own), (events) => {
      const successes = events.filter(({ phase }) => phase === 'ok');
      const byWorker = Map.groupBy(successes, ({ process }) => process % workers).values();
      expect([...byWorker].map((each) => each.map(({ value }) => value))).toEqual([
        [1, 2],
        [1, 2],
        [1, 2],
      ]);
    });
  });

  it('a stateful generator learns each outcome with the worker that had it', async () => {
    const oneAtATime = stateful({
      init: { holder: null as number | null, done: 0 },
      next: ({ holder, done }, { worker }) => {
        if (done === 5) return 'done';
        return holder === null ? { op: op('step', done), state: { holder: worker, done } } : 'wait';
      },
      update: (state, { phase }, worker) =>
        worker === state.holder
          ? { holder: null, done: state.done + Number(phase === 'ok') }
          : state,
    });
    await forAllOrders(oneAtATime, (events) => {
      expect(events.filter(({ phase }) => phase === 'ok').map(({ value }) => value)).toEqual([
        0, 1, 2, 3, 4,
      ]);
    });
  });

  it('a sleep and a time limit count from the start of their phase', async () => {
    const generator = phases([
      sequence([op('a')]),
      sleep(50),
      timeLimit(
        30,
        endless(() => op('b')),
      ),
    ]);
    await forAllOrders(generator, (events) => {
      const times = invocations(events)
        .slice(1)
        .map(({ timeNs }) => timeNs / 1e6);
      expect(times[0]).toBeGreaterThan(50);
      expect(times.at(-1)! - times[0]!).toBeLessThan(30);
    });
  });

  it('a mix keeps a separate state for a generator that is listed twice', async () => {
    const two = sequence([op('a', 1), op('a', 2)]);
    await forAllOrders(mix([two, two, sleep(20)]), (events) => {
      expect(
        invocations(events)
          .map(({ value }) => value)
          .sort(),
      ).toEqual([1, 1, 2, 2]);
    });
  });
});
