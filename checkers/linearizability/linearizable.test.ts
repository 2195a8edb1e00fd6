import { describe, expect, it } from 'vitest';
import type { CheckContext } from '../../core/verdict/checker.ts';
import type { HistoryEvent, OpEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import type { Model } from '../models/model.ts';
import { createBundledModel } from '../models/index.ts';
import { generatorsByModel } from '../testing/generators.ts';
import { type HistoryShape, randomHistory } from '../testing/random-history.ts';
import { brief } from '../testing/brief.ts';
import type { Algorithm } from './algorithm.ts';
import { type LinearizabilityEvidence, linearizable } from './index.ts';

const registers = createBundledModel('cas-register');

const check = async (
  model: Model,
  events: readonly HistoryEvent[],
  { algorithm = 'auto', ...context }: CheckContext & { readonly algorithm?: Algorithm } = {},
) => {
  const verdict = await linearizable(model, { algorithm }).check(historyOf(events), context);
  return { verdict, evidence: verdict.details as unknown as LinearizabilityEvidence };
};

const staleRead = brief(`
  0 invoke write 1
  0 ok write 1
  1 invoke write 2
  1 ok write 2
  2 invoke read
  2 ok read 1
`);

const shape: HistoryShape = {
  seed: 0,
  operations: 30,
  clients: 3,
  crashes: 0.1,
  mutations: 0,
  values: 3,
};

/** Many random histories in one, each on a separate key. */
function manyKeys(name: string, keys: number, of: Partial<HistoryShape>): OpEvent[] {
  const generator = generatorsByModel[name];
  if (generator === undefined) throw new Error(`no questions for ${name}`);
  const all = Array.from({ length: keys }, (_, key) =>
    randomHistory(createBundledModel(name), generator, { ...shape, ...of, seed: key }).map(
      (event) => ({
        ...event,
        key,
        process: event.process + key * 1000,
      }),
    ),
  );
  return all.flat().map((event, index) => ({ ...event, index }));
}

/** A history that takes some search: overlapping clients write a few values many times. */
const hard = randomHistory(registers, generatorsByModel['cas-register']!, {
  ...shape,
  operations: 200,
  clients: 8,
  crashes: 0.05,
  mutations: 1,
});

/** A model whose state is the order of all writes, and which allows no read. */
const endless: Model<string> = {
  name: 'endless',
  summary: 'remembers the order of everything',
  operations: ['read', 'write'],
  init: '',
  step: (state, { op, input }) => (op === 'read' ? [] : [`${state} ${JSON.stringify(input)}`]),
  stateKey: (state) => state,
  partition: () => null,
  describeOperation: ({ op }) => op,
  describeState: (state) => state,
};

/** Sixteen concurrent writes have too many orders to try. */
const manyOrders = brief(
  [
    ...Array.from({ length: 16 }, (_, at) => `${at} invoke write ${at}`),
    ...Array.from({ length: 16 }, (_, at) => `${at} ok write ${at}`),
    '0 invoke read',
    '0 ok read 1',
  ].join('\n'),
);

describe('linearizable', () => {
  it('accepts the empty history', async () => {
    expect((await check(registers, [])).verdict.valid).toBe('valid');
  });

  it('names the write that a stale read missed', async () => {
    const { verdict, evidence } = await check(registers, staleRead);
    expect(verdict.valid).toBe('invalid');
    expect(verdict.summary).toBe(
      'not linearizable: stale read or lost write: read → 1 began at event 4, ' +
        'but write 2 by process 1 had been acknowledged at event 3',
    );
    expect(evidence.failures).toHaveLength(1);
    expect(evidence.failures[0]).toMatchObject({
      key: null,
      model: 'cas-register',
      window: { fromNs: 4, toNs: 5 },
      linearization: [
        { operation: 0, state: '1' },
        { operation: 1, state: '2' },
      ],
      stuck: [2],
      omitted: 0,
    });
    expect(evidence.failures[0]?.operations.map(({ label }) => label)).toEqual([
      'write 1',
      'write 2',
      'read → 1',
    ]);
  });

  it('names nodes and times if the history has them', async () => {
    const timed = staleRead.map((event) => ({ ...event, timeNs: event.index * 5e8, node: 'n3' }));
    const { verdict } = await check(registers, timed);
    expect(verdict.summary).toBe(
      'not linearizable: stale read or lost write on n3: read → 1 began at 2.0000 s, ' +
        'but write 2 on n3 had been acknowledged 500 ms before',
    );
  });

  it('shows only the operations that the violation needs', async () => {
    const before = brief(`
      5 invoke write 7
      5 ok write 7
      6 invoke read
      6 ok read 7
    `);
    const after = brief(`
      5 invoke write 8
      5 ok write 8
    `);
    const events = [...before, ...staleRead, ...after].map((event, index) => ({ ...event, index }));
    const { evidence } = await check(registers, events);
    expect(evidence.failures[0]?.operations.map(({ label }) => label)).toEqual([
      'write 1',
      'write 2',
      'read → 1',
    ]);
  });

  it('names the failing key, and no other', async () => {
    const good = brief('0 invoke write 1 \n 0 ok write 1').map((each) => ({
      ...each,
      key: 'good',
    }));
    const bad = staleRead.map((event) => ({ ...event, key: 'bad', index: event.index + 2 }));
    const { verdict, evidence } = await check(registers, [...good, ...bad]);
    expect(verdict.summary).toMatch(/^not linearizable: key bad: stale read or lost write/);
    expect(evidence).toMatchObject({ partitions: 2, operations: 4, unknownKeys: [] });
    expect(evidence.failures.map(({ key }) => key)).toEqual(['bad']);
  });

  it('reports how many partitions each algorithm checked', async () => {
    const unique = staleRead.map((event) => ({ ...event, key: 'unique' }));
    const twice = brief(`
      5 invoke write 1
      5 ok write 1
      5 invoke write 1
      5 ok write 1
      5 invoke read
      5 ok read 1
    `).map((event) => ({ ...event, key: 'twice' }));
    const events = [...unique, ...twice].map((event, index) => ({ ...event, index }));
    const { evidence } = await check(registers, events);
    expect(evidence.algorithms).toMatchObject({ 'unique-register': 1 });
    const { evidence: searched } = await check(registers, events, { algorithm: 'porcupine' });
    expect(searched.algorithms).toEqual({ porcupine: 2 });
  });

  it('starts from the given initial value', async () => {
    const events = brief('0 invoke read \n 0 ok read 88');
    expect((await check(registers, events)).verdict.valid).toBe('invalid');
    const from88 = createBundledModel('cas-register', { init: 88 });
    expect((await check(from88, events)).verdict.valid).toBe('valid');
  });

  it('treats a failed cas as an assertion only on request', async () => {
    const history = historyOf(
      brief(`
        0 invoke write 1
        0 ok write 1
        1 invoke cas [1,2]
        1 fail cas [1,2]
      `),
    );
    expect((await linearizable(registers).check(history)).valid).toBe('valid');
    const asserting = linearizable(registers, { failedCas: 'assert' });
    expect((await asserting.check(history)).valid).toBe('invalid');
  });

  it('lists the operations of the model if the history has others', async () => {
    const { verdict } = await check(registers, brief('0 invoke enqueue 1 \n 0 ok enqueue 1'));
    expect(verdict.valid).toBe('unknown');
    expect(verdict.summary).toContain('read, write, cas');
    expect(verdict.summary).toContain('"enqueue" at event 0');
  });

  it('shows at most sixty operations and counts the others', async () => {
    const acquire = (process: number): string =>
      `${process} invoke acquire\n${process} ok acquire\n`;
    const release = (process: number): string =>
      `${process} invoke release\n${process} ok release\n`;
    const turns = Array.from({ length: 50 }, (_, at) => acquire(at) + release(at)).join('');
    const events = brief(turns + acquire(100) + acquire(101));
    const { evidence } = await check(createBundledModel('mutex'), events);
    const failure = evidence.failures[0];
    expect(failure?.operations).toHaveLength(60);
    expect(failure?.omitted).toBe(42);
    expect(failure?.stuck).toEqual([59]);
  });
});

describe('budgets', () => {
  it('gives up after `maxSteps` and reports where it stopped', async () => {
    const { verdict, evidence } = await check(registers, hard, { maxSteps: 100 });
    expect(verdict.valid).toBe('unknown');
    expect(verdict.summary).toMatch(
      /^no verdict on 1 of 1 .*: 100 steps of search were not enough for the 156 operations of the history, 10 of them indeterminate; the search stopped at/,
    );
    expect(evidence.unknownKeys).toEqual(['the whole history']);
  });

  it('stops at the time limit and reports it', async () => {
    const { verdict } = await check(endless, manyOrders, { timeoutMs: 50, maxSteps: Infinity });
    expect(verdict.valid).toBe('unknown');
    expect(verdict.summary).toContain('the time limit of 50 ms ran out');
  });

  it('stops if it is canceled', async () => {
    const controller = new AbortController();
    const checking = check(endless, manyOrders, {
      signal: controller.signal,
      maxSteps: Infinity,
    });
    controller.abort();
    expect((await checking).verdict.summary).toContain('canceled');
  });

  it('gives a hard partition the steps that the easy ones did not use', async () => {
    const easy = manyKeys('cas-register', 20, { operations: 5 });
    const difficult = hard.map((event) => ({
      ...event,
      key: 'hard',
      process: event.process + 1e6,
    }));
    const events = [...easy, ...difficult].map((event, index) => ({ ...event, index }));
    const alone = await check(registers, hard);
    const steps = alone.evidence.steps;
    const { verdict } = await check(registers, events, { maxSteps: steps * 3 });
    expect(verdict.valid).toBe(alone.verdict.valid);
    expect(verdict.valid).not.toBe('unknown');
  });
});

describe('threads', () => {
  it('do not affect the verdict or the step count', async () => {
    const events = manyKeys('fifo-queue', 5, {
      operations: 40,
      clients: 6,
      mutations: 1,
      values: 0,
    });
    const queue = createBundledModel('fifo-queue');
    const context = { algorithm: 'search', maxSteps: 2_000_000 } as const;
    const alone = await check(queue, events, { ...context, threads: 0 });
    // Some keys must need a long search, or the threads would have nothing to do.
    expect(alone.evidence.steps).toBeGreaterThan(100_000);
    for (const threads of [1, 2, 3]) {
      const together = await check(queue, events, { ...context, threads });
      expect(together.verdict).toEqual(alone.verdict);
    }
  });

  it('stop immediately at the time limit', async () => {
    // No order explains the dequeue, so the search tries every order of the sixteen enqueues.
    const all = Array.from({ length: 16 }, (_, at) => at);
    const enqueues = (phase: string): string =>
      all.map((at) => `${at} ${phase} enqueue ${at}`).join('\n');
    const one = brief(
      `${enqueues('invoke')} \n ${enqueues('ok')} \n 0 invoke dequeue \n 0 ok dequeue 99`,
    );
    const events = [0, 1, 2, 3]
      .flatMap((key) => one.map((each) => ({ ...each, key, process: each.process + key * 100 })))
      .map((each, index) => ({ ...each, index }));
    const { verdict } = await check(createBundledModel('fifo-queue'), events, {
      algorithm: 'search',
      threads: 2,
      timeoutMs: 500,
      maxSteps: Infinity,
    });
    expect(verdict.valid).toBe('unknown');
    expect(verdict.summary).toContain('the time limit of 500 ms ran out');
  });

  it('are not used for a model that workers cannot recreate', async () => {
    const events = [...manyOrders, ...manyOrders].map((event, index) => ({ ...event, index }));
    const { verdict } = await check(endless, events, { threads: 2, maxSteps: 1000 });
    expect(verdict.summary).toMatch(/1000 steps of search were not enough/);
  });
});

describe('input that the model rejects', () => {
  it('is not checked, and the verdict says why', async () => {
    const { verdict } = await check(registers, brief('0 invoke cas 5 \n 0 ok cas 5'));
    expect(verdict.valid).toBe('unknown');
    expect(verdict.summary).toBe(
      'not checked: expected the input of cas to be a pair such as [1, 2], got 5',
    );
  });
});
