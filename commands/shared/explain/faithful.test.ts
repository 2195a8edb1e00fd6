import { hash } from 'node:crypto';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkers, sectionOf } from '../../../checkers/index.ts';
import { linearizable } from '../../../checkers/linearizability/index.ts';
import { createBundledModel } from '../../../checkers/models/index.ts';
import { sessions } from '../../../checkers/sessions.ts';
import { generatorsByModel } from '../../../checkers/testing/generators.ts';
import { randomHistory } from '../../../checkers/testing/random-history.ts';
import { readViolation } from '../../../checkers/testing/violations.ts';
import type { Checker } from '../../../core/verdict/checker.ts';
import type { HistoryEvent, OpEvent } from '../../../core/history/event.ts';
import { historyOf } from '../../../core/history/history.ts';
import { rngOf } from '../../../core/math/rng.ts';
import type { Verdict } from '../../../core/verdict/verdict.ts';
import { tries } from '../../../core/testing/tries.ts';
import { explain } from '../../../reports/explanation/explain.ts';
import { expectFaithful } from './testing/expect-faithful.ts';
import { findCounterexample } from '../../../diagnosis/evidence/witness.ts';

/** Gives the events random times and nodes, and inserts faults at random places. */
function disturb(operations: readonly OpEvent[], seed: number): HistoryEvent[] {
  const rng = rngOf(seed, 'disturb');
  const nodes = ['n1', 'n2', 'n3'];
  const events: object[] = operations.map((event) => ({
    node: nodes[(event.process + seed) % nodes.length],
    ...event,
  }));
  for (let faultId = rng.int(0, 4); faultId > 0; faultId--) {
    const target = rng.pick(nodes);
    const fault = rng.pick(['kill', 'partition']);
    const seen = fault === 'kill' ? { running: [target] } : {};
    const value = { targets: [target], summary: `fault ${faultId} of ${target}`, seen };
    let at = 0;
    for (const phase of ['begin', 'active', 'heal', 'end']) {
      at = Math.min(events.length, at + rng.int(0, events.length / 2 + 1));
      events.splice(at++, 0, { process: 'nemesis', fault, faultId, phase, value });
    }
  }
  let timeNs = 0;
  return events.map((event, index) => {
    timeNs += rng.int(1, 500) * 1e6;
    return { ...event, index, timeNs } as HistoryEvent;
  });
}

/** Returns whether the history is invalid. */
async function expectFaithfulCheck(
  checker: Checker,
  events: readonly HistoryEvent[],
): Promise<boolean> {
  const history = historyOf(events);
  const explanation = explain({ history, results: { verdict: await checker.check(history, {}) } });
  if (explanation !== null) expectFaithful(explanation, events);
  return explanation !== null;
}

it('explains the evidence of a verdict whose invalid part only names a guarantee', async () => {
  const call = { process: 0, node: 'n1' };
  const operations = [
    { ...call, phase: 'invoke', op: 'write', value: 1 },
    { ...call, phase: 'ok', op: 'write', value: 1 },
    { ...call, phase: 'invoke', op: 'read', value: null },
    { ...call, phase: 'ok', op: 'read', value: null },
  ];
  const history = historyOf(disturb(operations as OpEvent[], 1));
  const verdict = await sessions().check(history, {});
  expect(verdict.parts).toContainEqual(expect.objectContaining({ valid: 'invalid' }));
  expect(explain({ history, results: { verdict } })?.steps).toContainEqual(
    expect.objectContaining({ label: 'read → null', isBlamed: true }),
  );
});

describe('the steps have what the headline names, and agree with the history and its faults', () => {
  it.each(Object.values(checkers))('for $name', async (entry) => {
    const logs = () => [{ node: 'n1', lines: ['panic: no leader'] }];
    const checker = entry.create({ model: 'register', logs });
    const operations = readViolation(sectionOf(entry));
    let invalid = 0;
    await fc.assert(
      fc.property(fc.nat(), async (seed) => {
        if (await expectFaithfulCheck(checker, disturb(operations, seed))) invalid++;
      }),
      { numRuns: 5 },
    );
    // The example of the session guarantees violates only one of them, and `stats` is never invalid.
    if (entry.section === undefined && entry.name !== 'stats') expect(invalid).toBe(5);
  });

  it.each(Object.entries(generatorsByModel))(
    'for random histories of a %s',
    async (name, generator) => {
      const model = createBundledModel(name);
      let invalid = 0;
      for (let seed = 0; seed < tries(30) || (invalid === 0 && seed < 100); seed++) {
        const shape = { seed, operations: 16, clients: 3, crashes: 0.15, mutations: 2, values: 6 };
        const events = disturb(randomHistory(model, generator, shape), seed);
        if (await expectFaithfulCheck(linearizable(model), events)) invalid++;
      }
      expect(invalid).toBeGreaterThan(0);
    },
  );
});

it.each(Object.values(checkers).filter(({ name, section }) => !section && name !== 'stats'))(
  'the witness of $name does not depend on the wording of its verdict',
  async (entry) => {
    const logs = () => [{ node: 'n1', lines: ['panic: no leader'] }];
    const history = historyOf(disturb(readViolation(sectionOf(entry)), 1));
    const original = await entry.create({ model: 'register', logs }).check(history, {});
    const reworded = JSON.parse(JSON.stringify(original), (field, value: unknown) =>
      field === 'summary' || field === 'words' ? hash('sha1', String(value)) : value,
    ) as Verdict;
    const select = (verdict: Verdict) => {
      const { witness, followed } = findCounterexample({ history, results: { verdict } })!;
      return { ...witness, summary: '', followed };
    };
    expect(select(reworded)).toEqual(select(original));
  },
);

it('an explanation follows the elements at which two reads diverge, and not their position', async () => {
  const transactions = [
    ...[2, 7, 9].map((element) => [['append', 'x', element]]),
    [['r', 'x', [2, 7, 9]]],
    [['r', 'x', [2, 9]]],
  ];
  const events = transactions.flatMap((value, process) =>
    ['invoke', 'ok'].map((phase) => ({ process, phase, op: 'txn', value }) as unknown as OpEvent),
  );
  const history = historyOf(disturb(events, 1));
  const verdict = await checkers['list-append']!.create({}).check(history, {});
  const { followed } = findCounterexample({ history, results: { verdict } })!;
  expect(followed.map(({ value }) => value)).toEqual([9, 7]);
});
