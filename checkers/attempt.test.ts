import { describe, expect, it } from 'vitest';
import { historyOf } from '../core/history/history.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { compose } from './compose.ts';
import { linearizable } from './linearizability/index.ts';
import { defineModel } from './models/define-model.ts';
import { sequential } from './sequential.ts';
import { brief } from './testing/brief.ts';

const wordless = (): string => {
  throw new Error('no words');
};

/** Register models that throw when asked to describe an operation or a state. */
const models = {
  describeOperation: registerWith({ describeOperation: wordless }),
  describeState: registerWith({ describeState: wordless }),
};

function registerWith(words: object) {
  return defineModel<unknown>({
    name: 'wordless',
    operations: ['read', 'write'],
    init: null,
    step: (state, { op, input, output, phase }) => {
      if (op === 'write') return [input];
      return phase !== 'ok' || state === output ? [state] : [];
    },
    ...words,
  }).create();
}

const stale = historyOf(
  brief(`
    0 invoke write 1
    0 ok write 1
    0 invoke write 2
    0 ok write 2
    0 invoke read
    0 ok read 1
  `),
);

describe.each(Object.entries(models))('if %s throws', (_, model) => {
  const reason = 'the evidence could not be computed: no words';

  it('a violation in a whole history is still found', async () => {
    const verdict = await linearizable(model).check(stale);
    expect(verdict.valid).toBe('invalid');
    expect(verdict.summary).toContain(reason);
    expect(verdict.details).toMatchObject({ failures: [], problems: [expect.any(String)] });
  });

  it('a streaming check still finds a violation', () => {
    const stream = linearizable(model).stream?.();
    let found: Verdict | null = null;
    for (const event of stale.events()) found = stream?.next(event) ?? found;
    expect(found?.valid).toBe('invalid');
    expect(found?.summary).toContain(reason);
    expect(stream?.end()).toBe(found);
  });

  it('a violation is still found by one of several checkers', async () => {
    const verdict = await compose({ register: linearizable(model) }).check(stale);
    expect(verdict.valid).toBe('invalid');
  });

  it('a sequential consistency violation is still found', async () => {
    const verdict = await sequential(model).check(stale);
    expect(verdict.valid).toBe('invalid');
    expect(verdict.summary).toMatch(/^not sequentially consistent: /);
  });

  it('a search that gives up still reports where it stopped', async () => {
    const verdict = await linearizable(model, { algorithm: 'search' }).check(stale, {
      maxSteps: 1,
    });
    expect(verdict.valid).toBe('unknown');
    expect(verdict.summary).toMatch(/1 steps of search were not enough/);
  });
});
