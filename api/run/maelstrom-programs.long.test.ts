import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { UsageError, replay, run } from '../../index.ts';

const store = createSuiteDirectory();

const node = resolve(import.meta.dirname, '../../systems/maelstrom/testing/node.ts');
const system = (manner: string): string => `maelstrom:${process.execPath} ${node} ${manner}`;
// A replay lasts for the planned time of the run.
const calm = { nodes: 3, nemesis: 'none', ops: 150, time: '10s', concurrency: 3, seed: 1 } as const;

describe('a Maelstrom program', () => {
  it.each(['broadcast', 'lin-kv'])('that is correct passes %s', async (workload) => {
    const { valid, reason } = await run({ ...calm, workload, system: system('primary'), store });
    expect(valid, reason).toBe('valid');
  });

  it('is invalid if its nodes do not communicate, also when replayed', async () => {
    const wrong = await run({ ...calm, workload: 'lin-kv', system: system('alone'), store });
    expect(wrong.valid).toBe('invalid');
    const again = await replay({ run: wrong.run.path, store });
    expect(again.valid).toBe('invalid');
  });

  it('is read on every node by default, also if there are more than ten', async () => {
    const options = { workload: 'g-counter', nodes: 11, nemesis: 'none', ops: 30, store };
    const {
      valid,
      reason,
      run: saved,
    } = await run({ ...options, system: system('primary g-counter') });
    expect([valid, saved.plan.concurrency], reason).toEqual(['valid', 11]);
  });

  it('may call a service before it joins', async () => {
    const { valid, reason } = await run({
      ...calm,
      workload: 'echo',
      system: system('asking'),
      store,
    });
    expect(valid, reason).toBe('valid');
  });

  it('is affected by partitions and pauses, and survives them', async () => {
    const {
      valid,
      run: { results },
    } = await run({
      workload: 'lin-kv',
      system: system('primary'),
      nodes: 3,
      seed: 3,
      store,
      time: '3s',
      nemesis: 'partition,pause',
      nemesisInterval: '1s',
      timeout: '300ms',
    });
    expect(valid).toBe('valid');
    expect(results.faults.find(({ fault }) => fault === 'partition')?.bit).toBeGreaterThan(0);
    expect(results.stats.messages).toBeGreaterThan(0);
  });

  it.each([
    ['refusing', /answered `init` with .*not today.*expected .*init_ok/],
    ['banner', /printed `listening`, which is not JSON: .*logs belong on standard error/],
  ])('that starts incorrectly (%s) gets an error with what was expected', async (manner, words) => {
    const refused = run({ ...calm, workload: 'echo', system: system(manner), store });
    await expect(refused.catch((error: unknown) => (error as Error).cause)).resolves.toMatchObject({
      message: expect.stringMatching(words) as string,
    });
  });

  it('that exits by itself is invalid, with its last log lines', async () => {
    const { valid, reason } = await run({
      ...calm,
      workload: 'echo',
      system: system('ending'),
      store,
    });
    expect(valid).toBe('invalid');
    expect(reason).toMatch(/stays-up did not hold on n\d .*exited with code 1.*the tenth request/s);
  });

  it.each([
    ['without a command', 'maelstrom:', 'echo', 'expected the command that starts a node'],
    ['with a workload of others', 'maelstrom:x', 'register', 'which has echo, unique-ids'],
  ])('%s is rejected before anything starts', async (_, given, workload, words) => {
    const refused = run({ ...calm, workload, system: given, store });
    await expect(refused).rejects.toThrow(UsageError);
    await expect(refused).rejects.toThrow(words);
  });
});
