import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { isFaultEvent } from '../../core/history/event.ts';
import { collectFaultSpans } from '../../core/faults/fault-spans.ts';
import { type History, operationsOf } from '../../core/history/history.ts';
import { nodeIds } from '../../core/cluster/node-id.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import type { ScheduledFault } from '../../plan/fault-schedule.ts';
import { replay } from '../replay/replay.ts';
import { run } from '../run/run.ts';

export interface Span {
  readonly kind: string;
  readonly nodes: readonly string[];
  readonly fromMs: number;
  readonly toMs: number;
}

/** Draws kills, pauses and partitions within the first 4 s. The coarse times make many coincide. */
export function drawSpans(nodes: number): fc.Arbitrary<Span[]> {
  const span = fc
    .record({
      kind: fc.constantFrom('kill', 'pause', 'partition'),
      targets: fc.subarray([...nodeIds(nodes)], { minLength: 1, maxLength: nodes - 1 }),
      start: fc.integer({ min: 2, max: 9 }),
      length: fc.integer({ min: 1, max: 7 }),
    })
    .map(({ kind, targets, start, length }) => ({
      kind,
      nodes: targets,
      fromMs: 250 * start,
      toMs: 250 * (start + length),
    }));
  return fc
    .array(span, { minLength: 3, maxLength: 6 })
    .map((spans) => spans.toSorted((a, b) => a.fromMs - b.fromMs));
}

export function toSchedule(spans: readonly Span[]): ScheduledFault[] {
  return spans.map(({ kind, nodes, fromMs, toMs }) => ({
    fault: kind === 'partition' ? 'partition:majority' : kind,
    nodes,
    at: `${fromMs}ms`,
    for: `${toMs - fromMs}ms`,
  }));
}

export function readSpans(history: History): Span[] {
  return collectFaultSpans([...history.events()].filter(isFaultEvent)).map((span) => ({
    kind: span.begin.fault,
    nodes: [...span.targets],
    fromMs: (span.active?.timeNs ?? NaN) / 1e6,
    toMs: (span.heal?.timeNs ?? NaN) / 1e6,
  }));
}

/** Checks the faults by their effects: a Raft node serves nothing while it is stopped or in a minority. */
export function expectNoService(history: History, clusterSize: number): void {
  const succeeded = operationsOf(history).filter(({ complete }) => complete?.phase === 'ok');
  for (const { kind, nodes, fromMs, toMs } of readSpans(history)) {
    const isMajority = kind === 'partition' && 2 * nodes.length > clusterSize;
    const served = succeeded.filter(
      ({ invoke, complete }) =>
        nodes.includes(invoke.node ?? '') !== isMajority &&
        invoke.timeNs > 1e6 * fromMs &&
        (complete?.timeNs ?? Infinity) < 1e6 * toMs,
    );
    expect(served, `${kind} of ${nodes.join()} at ${fromMs} ms`).toEqual([]);
  }
}

/** What no machine may change: the targets and the order of the faults, and which of them overlap. */
function omitTimes(spans: readonly Span[]): unknown[] {
  return spans.map(({ kind, nodes, fromMs }, at) => ({
    kind,
    nodes,
    overlaps: spans.slice(0, at).map(({ toMs }) => toMs > fromMs),
  }));
}

/** Defines tests that run and replay drawn schedules on real nodes. */
export async function testSchedules(world: 'local' | 'docker', count: number): Promise<void> {
  const store = createSuiteDirectory();
  const cases = (await fc.sample(drawSpans(3), { numRuns: count, seed: 5 })).map((spans) => ({
    spans,
  }));
  it.each(cases)('a run and its replay have the faults of schedule %#', async ({ spans }) => {
    const options = { world, store, nodes: 3, rate: 30, time: '5s', timeout: '500ms', seed: 1 };
    const first = await run({ ...options, nemesis: toSchedule(spans) });
    const { runs } = await replay({ run: first.path, store });
    expect(runs).toHaveLength(1);
    for (const {
      run: { history },
      valid,
      reason,
    } of [first, ...runs]) {
      expect(omitTimes(readSpans(history))).toEqual(omitTimes(spans));
      expectNoService(history, 3);
      // A partition of nodes that are down has no effect, which makes a run unknown.
      expect(valid, reason).not.toBe('invalid');
    }
  });
}
