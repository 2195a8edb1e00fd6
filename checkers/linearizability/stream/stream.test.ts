import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isThorough, tries } from '../../../core/testing/tries.ts';
import type { CheckContext } from '../../../core/verdict/checker.ts';
import type { HistoryEvent, OpEvent } from '../../../core/history/event.ts';
import { historyOf } from '../../../core/history/history.ts';
import { createBundledModel, models } from '../../models/index.ts';
import { brief } from '../../testing/brief.ts';
import { generateHistory } from '../../testing/generators.ts';
import type { HistoryShape } from '../../testing/random-history.ts';
import { isLinearizable } from '../../testing/brute-force.ts';
import type { LinearizabilityEvidence } from '../evidence.ts';
import { type FailedCas } from '../partition.ts';
import { linearizable } from '../linearizable.ts';

interface How extends CheckContext {
  readonly failedCas?: FailedCas;
}

/**
 * Checks a history event by event. `detectedAt` is the event at which the verdict became invalid.
 */
function streamed(name: string, events: readonly HistoryEvent[], how: How = {}) {
  const { failedCas = 'drop', ...context } = how;
  const stream = linearizable(createBundledModel(name), { failedCas }).stream?.(context);
  if (stream === undefined) throw new Error('expected linearizable to stream');
  let detectedAt: number | null = null;
  for (const event of events) {
    if (stream.next(event) !== null) detectedAt ??= event.index;
  }
  const verdict = stream.end();
  return { verdict, detectedAt, evidence: verdict.details as unknown as LinearizabilityEvidence };
}

const shapes = fc.record({
  seed: fc.integer({ min: 0, max: 2 ** 31 }),
  operations: fc.integer({ min: 0, max: 8 }),
  clients: fc.integer({ min: 1, max: 5 }),
  crashes: fc.constantFrom(0, 0.1, 0.4),
  mutations: fc.integer({ min: 0, max: 3 }),
  values: fc.integer({ min: 0, max: 3 }),
});

describe.each(Object.keys(models))('%s, streamed', (name) => {
  it('gets the verdict of exhaustive search', async () => {
    await fc.assert(
      fc.property(
        shapes,
        fc.constantFrom('drop' as const, 'assert' as const),
        (shape, failedCas) => {
          const events = generateHistory(name, shape);
          const expected = isLinearizable(historyOf(events), createBundledModel(name), failedCas);
          const { verdict } = streamed(name, events, { failedCas });
          expect(verdict.valid).toBe(expected ? 'valid' : 'invalid');
        },
      ),
      { numRuns: tries(400) },
    );
  });
});

/** Random histories on three keys, interleaved. Each has more values than a search keeps. */
function longEvents(seed: number, shape: Partial<HistoryShape>): OpEvent[] {
  const all = [0, 1, 2].map((key) =>
    generateHistory('cas-register', {
      seed: seed + key,
      operations: 700,
      clients: 4,
      crashes: 0.005,
      mutations: 0,
      values: 0,
      ...shape,
    }).map((event) => ({ ...event, key, process: event.process + 1000 * key })),
  );
  const longest = Math.max(...all.map(({ length }) => length));
  return Array.from({ length: longest }, (_, at) => all.map((events) => events[at]))
    .flat()
    .filter((event) => event !== undefined)
    .map((event, index) => ({ ...event, index }));
}

describe('a stream', () => {
  it('agrees with `check` on long histories in which most values are forgotten', async () => {
    const seen = new Set<string>();
    for (let seed = 0; seed < 12; seed++) {
      const events = longEvents(seed * 10, { mutations: seed % 2, values: seed % 3 === 0 ? 3 : 0 });
      const { valid } = await linearizable(createBundledModel('cas-register')).check(
        historyOf(events),
      );
      expect(streamed('cas-register', events).verdict.valid).toBe(valid);
      seen.add(valid);
    }
    expect(seen).toEqual(new Set(['valid', 'invalid']));
  });

  it('detects a violation as soon as all earlier operations have completed', () => {
    const { detectedAt, evidence, verdict } = streamed(
      'register',
      brief(`
        0 invoke write 1
        0 ok write 1
        1 invoke write 2
        1 ok write 2
        3 invoke write 3
        2 invoke read
        2 ok read 1
        3 ok write 3
        4 invoke read
        4 ok read 3
      `),
    );
    expect(detectedAt).toBe(7);
    expect(verdict.summary).toBe(
      'not linearizable: the system returned a result that cannot be linearized: ' +
        'read → 1 ended at event 6, but before that the state had to be 2',
    );
    const [failure] = evidence.failures;
    expect(failure?.operations.map(({ label }) => label)).toEqual(['write 3', 'read → 1']);
    expect(failure).toMatchObject({ stuck: [1], window: { fromNs: 5, toNs: 6 }, omitted: 2 });
  });

  it('keeps only the states of keys without open operations', () => {
    const events = Array.from(
      { length: 3000 },
      (_, at) =>
        [
          {
            index: 4 * at,
            timeNs: 0,
            process: 0,
            phase: 'invoke',
            op: 'write',
            key: at % 1000,
            value: at,
          },
          {
            index: 4 * at + 1,
            timeNs: 0,
            process: 0,
            phase: 'ok',
            op: 'write',
            key: at % 1000,
            value: at,
          },
          {
            index: 4 * at + 2,
            timeNs: 0,
            process: 1,
            phase: 'invoke',
            op: 'read',
            key: at % 1000,
            value: null,
          },
          {
            index: 4 * at + 3,
            timeNs: 0,
            process: 1,
            phase: 'ok',
            op: 'read',
            key: at % 1000,
            value: at,
          },
        ] as OpEvent[],
    ).flat();
    expect(streamed('register', events).verdict.summary).toBe(
      'all 6,000 operations on 1,000 keys are linearizable as register',
    );
    const stale = events.with(-1, { ...events.at(-1)!, value: 1 });
    expect(streamed('register', stale).verdict.summary).toMatch(
      /key 999: .* the state had to be 2999$/,
    );
  });

  it.runIf(isThorough)(
    'treats an operation as indeterminate if it blocks too many events, and reports that',
    () => {
      const waiting = brief('9 invoke write 7');
      const others = Array.from(
        { length: 110_000 },
        (_, at) =>
          [
            { index: 2 * at + 1, timeNs: 0, process: 0, phase: 'invoke', op: 'write', value: at },
            { index: 2 * at + 2, timeNs: 0, process: 0, phase: 'ok', op: 'write', value: at },
          ] as OpEvent[],
      ).flat();
      const events = [...waiting, ...others];
      const { verdict } = streamed('register', events);
      expect(verdict.valid).toBe('unknown');
      expect(verdict.summary).toContain('had to wait');
      const stale = brief('1 invoke read \n 1 ok read 3').map((event) => ({
        ...event,
        index: event.index + 300_000,
      }));
      expect(streamed('register', [...events, ...stale]).verdict.valid).toBe('invalid');
    },
  );

  it('is unknown at the end of its budget, and names the key', () => {
    const enqueues = Array.from({ length: 12 }, (_, at) => at);
    const events = brief(
      [
        ...enqueues.map((at) => `${at} invoke enqueue ${at}`),
        ...enqueues.map((at) => `${at} ok enqueue ${at}`),
        '0 invoke dequeue \n 0 ok dequeue 99',
      ].join('\n'),
    );
    const { verdict, evidence } = streamed('fifo-queue', events, { maxSteps: 1000 });
    expect(verdict.valid).toBe('unknown');
    expect(verdict.summary).toMatch(/^1000 steps and .* were not enough for the history$/);
    expect(evidence.unknownKeys).toEqual(['the whole history']);
  });

  it('is unknown for operations that the model does not know', () => {
    const { verdict } = streamed('register', brief('0 invoke enqueue 1 \n 0 ok enqueue 1'));
    expect(verdict.summary).toMatch(/^not checked: expected operations of the model register/);
  });
});
