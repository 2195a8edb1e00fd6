// The reference is a register that loses nothing and repeats nothing. Its updates are atomic, and
// only its reads lag, so any stronger name than "stale read" would be a false claim.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { OpEvent } from '../../../core/history/event.ts';
import { historyOf } from '../../../core/history/history.ts';
import { type Rng, rngOf } from '../../../core/math/rng.ts';
import { tries } from '../../../core/testing/tries.ts';
import { createBundledModel } from '../../models/index.ts';
import type { LinearizabilityEvidence } from '../evidence.ts';
import { linearizable } from '../linearizable.ts';

const nodes = ['n1', 'n2', 'n3'];

type Event = Omit<OpEvent, 'index' | 'timeNs'>;

class LaggingRegister {
  readonly log: (number | null)[] = [null];
  /** The position in the log that each node has reached. */
  readonly #applied = new Map<string | undefined, number>();
  readonly #rng: Rng;

  constructor(rng: Rng) {
    this.#rng = rng;
  }

  /** Executes a request, and returns its completion. */
  apply(request: Event): Event {
    if (request.op === 'read') {
      const lag = this.#rng.int(0, 2);
      const at = Math.max(this.#applied.get(request.node) ?? 0, this.log.length - 1 - lag);
      this.#applied.set(request.node, at);
      return { ...request, phase: 'ok', value: this.log[at]! };
    }
    const [from, to] = (
      request.op === 'cas' ? request.value : [this.log.at(-1), request.value]
    ) as [number | null, number];
    if (from !== this.log.at(-1)) return { ...request, phase: 'fail', reason: 'mismatch' };
    this.log.push(to);
    return { ...request, phase: 'ok' };
  }
}

/** Interleaves the steps of concurrent requests, and ends with a final read on every node. */
function generateEvents(rng: Rng): OpEvent[] {
  const register = new LaggingRegister(rng);
  const events: Event[] = [];
  function* runRequest(process: number): Generator<void> {
    const op = rng.pick(['read', 'read', 'write', 'cas']);
    const value = { write: process, cas: [register.log.at(-1)!, process] }[op] ?? null;
    const request: Event = { process, node: rng.pick(nodes), phase: 'invoke', op, value };
    const timesOut = rng.float() < 0.1;
    events.push(request);
    if (timesOut) events.push({ ...request, phase: 'info' });
    yield;
    const completion = register.apply(request);
    yield;
    const isLate = rng.float() < 0.2;
    if (!timesOut) events.push({ ...completion, ...(isLate && { timedOutNs: 0 }) });
  }
  const count = rng.int(6, 14);
  const running = new Set<Generator<void>>();
  for (let process = 0; process < count || running.size > 0;) {
    if (process < count && (running.size === 0 || rng.float() < 0.4))
      running.add(runRequest(process++));
    const next = rng.pick([...running]);
    if (next.next().done === true) running.delete(next);
  }
  for (const [at, node] of nodes.entries()) {
    const read = { process: count + at, node, op: 'read', stage: 'recovery' } as const;
    events.push({ ...read, phase: 'invoke', value: null });
    events.push({ ...read, phase: 'ok', value: register.log.at(-1)! });
  }
  return events.map((event, index) => ({ ...event, index, timeNs: index }));
}

it('names no loss and no duplicate if only the reads lag', async () => {
  const checker = linearizable(createBundledModel('cas-register'));
  let named = 0;
  await fc.assert(
    fc.property(fc.noShrink(fc.noBias(fc.nat())), async (seed) => {
      const { details } = await checker.check(historyOf(generateEvents(rngOf(seed))));
      const { failures = [] } = details as Partial<LinearizabilityEvidence>;
      for (const { anomaly, summary } of failures) {
        expect(['stale read', 'not linearizable'], summary).toContain(anomaly);
        if (anomaly === 'stale read') named++;
      }
    }),
    { numRuns: tries(20_000) },
  );
  expect(named).toBeGreaterThan(tries(2000));
});
