import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Json, JsonObject } from '../../core/json.ts';
import { invalidRun, staleRead } from '../testing/invalid-run.ts';
import { type Bar, type LaneItem, barHeight, layOut } from './layout.ts';
import { type Violation, listViolations } from '../../diagnosis/evidence/violations.ts';
import { restoreEvidence } from '../../commands/shared/readers/derive-evidence.ts';

function listIn(details: JsonObject): Violation[] {
  return listViolations(restoreEvidence({ checker: 'c', valid: 'invalid', summary: 's', details }));
}

describe('evidence', () => {
  it('is found in nested verdicts', () => {
    expect(listViolations(invalidRun({ ops: 10 }).results.verdict)).toMatchObject([
      { kind: 'failure', failure: staleRead },
    ]);
  });

  const broken: [string, JsonObject][] = [
    ['no operations', { ...staleRead, operations: [] }],
    ['an operation without a call', { ...staleRead, operations: [{ process: 1 }] }],
    ['a return before its call', withOperation({ callNs: 5e9, returnNs: 4e9 })],
    ['an unknown phase', withOperation({ phase: 'maybe' })],
    [
      'a step that is no operation',
      { ...staleRead, linearization: [{ operation: 99, state: '' }] },
    ],
    ['a fractional index', { ...staleRead, stuck: [0.5] }],
    ['a summary that is no text', { ...staleRead, summary: 3 }],
    ['no stuck list', { ...staleRead, stuck: null }],
  ];
  it.each(broken)('with %s is ignored', (_, value) => {
    expect(listIn({ failures: [value, staleRead] })).toMatchObject([{ failure: staleRead }]);
  });

  it('of invariants lists each violation, except malformed ones', () => {
    const brokenInvariant = { invariant: 'one leader', node: 'n1', timeNs: 5e9, summary: 'two' };
    const { node: _, ...everywhere } = brokenInvariant;
    const odd = { ...brokenInvariant, timeNs: '5 s' };
    expect(listIn({ breaches: [brokenInvariant, everywhere, odd] })).toMatchObject([
      { node: 'n1', brokenInvariant },
      { node: null, brokenInvariant: everywhere },
    ]);
  });

  it('of any shape at all is read without throwing', async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        const items = [value as Json];
        listIn({ failures: items, cycles: items, breaches: items, lost: { examples: items } });
      }),
    );
  });
});

function withOperation(change: JsonObject): JsonObject {
  const operations = staleRead.operations as readonly JsonObject[];
  return { ...staleRead, operations: [{ ...operations[0], ...change }, ...operations.slice(1)] };
}

const items: fc.Arbitrary<LaneItem[]> = fc.array(
  fc
    .record({
      lane: fc.constantFrom('process 1', 'process 2', 'n1'),
      fromNs: fc.integer({ min: 0, max: 1e9 }),
      lengthNs: fc.option(fc.oneof(fc.constant(0), fc.integer({ min: 1, max: 1e8 }))),
      label: fc.string({ unit: 'grapheme', maxLength: 60 }),
    })
    .map(({ lengthNs, ...item }) => ({
      ...item,
      toNs: lengthNs === null ? null : item.fromNs + lengthNs,
      style: 'operation' as const,
      number: null,
      caption: '',
      description: '',
    })),
  { minLength: 1, maxLength: 24 },
);

const end = (bar: Bar): number => bar.x + bar.width;

describe('a lane chart', () => {
  it('keeps the order of starts and ends exactly', async () => {
    await fc.assert(
      fc.property(items, (drawn) => {
        const { bars } = layOut(drawn);
        const pairs = bars.flatMap((one) => bars.map((other) => [one, other] as const));
        const wrong = pairs.filter(([one, other]) => {
          const { fromNs, toNs } = one.item;
          if (fromNs < other.item.fromNs && one.x >= other.x) return true;
          return toNs !== null && toNs > fromNs && toNs < other.item.fromNs && end(one) >= other.x;
        });
        expect(wrong).toEqual([]);
      }),
    );
  });

  it('stays within its frame, and lets no bar cover another', async () => {
    await fc.assert(
      fc.property(items, (drawn) => {
        const { bars, width, height } = layOut(drawn);
        const isCovered = (bar: Bar): boolean =>
          bars.some(
            (other) => other !== bar && other.y === bar.y && other.x <= bar.x && bar.x < end(other),
          );
        expect(bars).toHaveLength(drawn.length);
        expect(
          bars.filter((bar) => end(bar) > width || bar.y + barHeight > height || isCovered(bar)),
        ).toEqual([]);
      }),
    );
  });
});
