import { describe, expect, it } from 'vitest';
import type { Op, OpEvent } from '../core/history/event.ts';
import { rngOf } from '../core/math/rng.ts';
import { queue } from './queue.ts';

const options = { keys: 5, opsPerKey: Infinity, readRatio: 0.5, concurrency: 1, isRealTime: true };

/** Draws operations one at a time, and completes each with the response of `respond`. */
function generate(count: number, respond: (op: Op) => Pick<OpEvent, 'phase' | 'value'>): Op[] {
  const rng = rngOf(7);
  let generator = queue.generator(options);
  return Array.from({ length: count }, (_, index) => {
    const next = generator.next({ timeNs: 0, free: [0], workers: 1, rng });
    if (next.kind !== 'op') throw new Error(`expected an operation, got ${next.kind}`);
    const { op } = next.draw;
    generator = next.then.update({ index, timeNs: 0, process: 0, ...op, ...respond(op) });
    return op;
  });
}

/** Counts how often 400 operations find the short queue empty, if it holds `backlog` elements at first. */
function countEmptyDequeues(backlog: number): number {
  let length = backlog;
  let empty = 0;
  generate(400, ({ op, key, value }) => {
    if (key !== 0) return { phase: 'ok', value };
    const isEmpty = op === 'dequeue' && length === 0;
    if (isEmpty) empty++;
    else length += op === 'enqueue' ? 1 : -1;
    return { phase: 'ok', value: isEmpty ? null : 1 };
  });
  return empty;
}

function measureEnqueueShare(ops: readonly Op[]): number {
  return ops.filter(({ op }) => op === 'enqueue').length / ops.length;
}

describe('on a real cluster', () => {
  it('consumers clear a backlog of 200 elements in the short queue within 400 operations', () => {
    expect(countEmptyDequeues(200)).toBeGreaterThan(0);
  });

  it('enqueues continue if the short queue never runs empty', () => {
    const ops = generate(1000, () => ({ phase: 'ok', value: 1 }));
    expect(measureEnqueueShare(ops)).toBeGreaterThan(0.05);
  });

  it('consumers stop catching up when dequeues fail, because each one may excuse a loss', () => {
    let responses = 0;
    const ops = generate(1000, () => ({ phase: ++responses < 100 ? 'ok' : 'info', value: 1 }));
    expect(measureEnqueueShare(ops.slice(100))).toBeGreaterThan(0.45);
  });
});
