import { describe, expect, it } from 'vitest';
import { type CheckerDefinition, defineChecker } from '../checkers/define-checker.ts';
import type { Checker } from '../core/verdict/checker.ts';
import type { OpEvent } from '../core/history/event.ts';
import { historyOf } from '../core/history/history.ts';
import type { Json } from '../core/json.ts';
import { rngOf } from '../core/math/rng.ts';
import type { WorkloadDefinition } from '../core/workload/workload.ts';
import { assertGeneratorsWork, createCustomWorkload } from './custom-workload.ts';
import { generators } from './generators/index.ts';
import { standardWorkloads as workloads } from './index.ts';

const options = { keys: 2, opsPerKey: 50, readRatio: 0.5, concurrency: 2 };
const base = { name: 'sums', operations: { write: 1, read: null }, reads: ['read'] };

type Step = readonly [op: string, key: number, result: Json | undefined, node?: string];

/** A step with a node is a final read, and one without a result fails. */
function check(fields: Partial<WorkloadDefinition>, steps: readonly Step[] = []) {
  const events = steps.flatMap(([op, key, result, node], at): OpEvent[] => {
    const common = { process: at, op, key, ...(node && { node, stage: 'recovery' as const }) };
    const value = op === 'read' ? null : (result ?? null);
    const phase = result === undefined ? 'fail' : 'ok';
    return [
      { ...common, index: 2 * at, timeNs: 2 * at, phase: 'invoke', value },
      { ...common, index: 2 * at + 1, timeNs: 2 * at + 1, phase, value: result ?? null },
    ];
  });
  return createCustomWorkload({ ...base, ...fields })
    .checker(options)
    .check(historyOf(events));
}

const constant = (valid: boolean, isEventual = false): Checker =>
  defineChecker({
    name: `always-${valid}`,
    isEventual,
    check: () => ({ valid, summary: 'as ever' }),
  });

describe('a custom checker', () => {
  it.each<[string, () => unknown]>([
    ['throws', () => JSON.parse('{') as unknown],
    ['rejects', () => Promise.reject(new Error('no'))],
    ['returns nothing', () => undefined],
    ['returns true', () => true],
    ['returns an array of problems', () => []],
    ['has another word for valid', () => ({ valid: 'yes', summary: '' })],
    ['has no summary', () => ({ valid: 'valid' })],
  ])('that %s is never valid', async (_, result) => {
    const definition = { name: 'odd', check: result } as CheckerDefinition;
    for (const checker of [defineChecker(definition), definition as unknown as Checker]) {
      const { valid, summary } = await check({ checker: [constant(true), checker] });
      expect([valid, summary]).toEqual([
        'unknown',
        expect.stringContaining('the checker odd failed'),
      ]);
    }
  });

  it('must hold together with the model and the bundled checkers', async () => {
    const right: Step[] = [
      ['write', 0, 1],
      ['read', 0, 1],
    ];
    const stale: Step[] = [
      ['write', 0, 1],
      ['read', 0, null],
    ];
    const verdicts = await Promise.all([
      check({ model: 'register', checker: constant(true) }, right),
      check({ model: 'register', checker: constant(false) }, right),
      check({ model: 'register', checker: constant(true) }, stale),
      check({ model: 'register', checker: ['sequential', constant(true)] }, stale),
    ]);
    expect(verdicts.map(({ valid }) => valid)).toEqual(['valid', 'invalid', 'invalid', 'valid']);
  });

  it('makes a run wait only if it is eventual, and only for its own violations', async () => {
    const mayHoldLater = async (fields: Partial<WorkloadDefinition>, steps?: readonly Step[]) =>
      createCustomWorkload({ ...base, ...fields })
        .guarantee?.(options)
        .mayHoldLater?.(await check(fields, steps));
    const composed = { model: 'register', checker: constant(false, true) };
    expect(await mayHoldLater({ checker: constant(false) })).toBeUndefined();
    expect(await mayHoldLater(composed, [['write', 0, 1]])).toBe(true);
    expect(await mayHoldLater(composed, [['read', 0, 7]])).toBe(false);
  });
});

describe('finalState', () => {
  const finalState: WorkloadDefinition['finalState'] = ({ results }) => {
    const sum = results.reduce((total, { value }) => total + Number(value), 0);
    return sum === 10 || `the sum is ${sum}`;
  };
  const onFirst: Step[] = [
    ['read', 0, 4, 'n1'],
    ['read', 1, 6, 'n1'],
  ];

  it.each<[string, string, readonly Step[]]>([
    [
      'valid',
      'correct on n1, n2',
      [...onFirst, ['read', 0, 4, 'n2'], ['read', 1, undefined, 'n2']],
    ],
    ['invalid', 'wrong final state on n2: the sum is 9', [['read', 0, 3, 'n2'], ...onFirst]],
    ['valid', 'correct on n1', [['read', 0, 3, 'n1'], ...onFirst]],
    ['unknown', 'read of key 2 succeeded on no node', [...onFirst, ['read', 2, undefined, 'n1']]],
    ['valid', 'correct on n1', [['read', 0, 3, 'n2'], ['write', 0, 4], ...onFirst]],
    ['unknown', 'no operation of the final phase succeeded', [['read', 0, 10]]],
  ])('is %s: %s', async (valid, summary, steps) => {
    expect(await check({ finalState }, steps)).toMatchObject({
      valid,
      summary: expect.stringContaining(summary) as string,
    });
  });

  it('is not valid if it returns nothing', async () => {
    expect((await check({ finalState: () => undefined as never }, onFirst)).valid).toBe('unknown');
  });
});

describe('a workload definition', () => {
  it.each(Object.values(workloads))('may have the fields of the bundled $name', (workload) => {
    const { dialect: _dialect, checkerSpec: _spec, hasCustomGenerator: _, ...fields } = workload;
    const context = () => ({ timeNs: 0, free: [0], workers: 2, rng: rngOf(1) });
    const [own, copy] = [workload, createCustomWorkload(fields)].map((each) => {
      const next = each.generator(options).next(context());
      return [each.checker(options).name, next.kind === 'op' && next.draw.op];
    });
    expect(copy).toEqual(own);
  });

  const named = { operations: ['read'], checker: 'stats' };
  it.each([
    ['an array of their names and a `generator`', named],
    ['`checker` of the workload sums to be', { checker: { name: 'x' } }],
    ['`checker` of the workload sums to be', { checker: [] }],
    ['expected a checker (', { checker: ['stats', 'nonsense'] }],
    ['checkers with different names', { checker: ['stats', 'stats'] }],
    ['`checker` to return a checker, got { valid }', { checker: () => ({ valid: true }) }],
    ['to be a function that returns a generator', { ...named, generator: generators.sleep(1) }],
    ['to return a generator, such as', { ...named, generator: () => [{ op: 'read' }] }],
    [
      'one of its `operations` (read), got "scan"',
      { ...named, generator: () => generators.untilOk({ op: 'scan', value: null }) },
    ],
    [
      '`finalGenerator` of the workload sums to return',
      { checker: 'stats', finalGenerator: () => [] },
    ],
    ['`reads` or a `finalGenerator`', { reads: [], finalState: () => true }],
  ])('is refused: %s', (message, fields) => {
    expect(() => {
      const workload = createCustomWorkload({ ...base, ...fields } as WorkloadDefinition);
      workload.checker(options);
      assertGeneratorsWork(workload, options);
    }).toThrow(message);
  });
});
