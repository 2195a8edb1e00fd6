import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { listBugs } from '../../diagnosis/bugs/run-bugs.ts';
import { type RunOptions, UsageError, replay, run } from '../../index.ts';
import { runWithoutReports } from '../testing/run-without-reports.ts';

const store = createSuiteDirectory();

const node = resolve(import.meta.dirname, '../../systems/maelstrom/testing/node.ts');
const system = (manner: string): string => `maelstrom:${process.execPath} ${node} ${manner}`;
// A replay lasts for the planned time of the run.
const calm = { nodes: 3, nemesis: 'none', ops: 150, time: '10s', concurrency: 3, seed: 1 } as const;

function runProgram(workload: string, manner: string, options: RunOptions = {}) {
  return runWithoutReports({ ...calm, workload, system: system(manner), store, ...options });
}

describe('a Maelstrom program', () => {
  it('is invalid if its nodes do not communicate, also when replayed', async () => {
    const wrong = await runProgram('lin-kv', 'alone');
    expect(wrong.valid).toBe('invalid');
    const again = await replay({ run: wrong.run.path, store });
    expect(again.valid).toBe('invalid');
  });

  it('is read on every node by default, also if there are more than ten', async () => {
    const options = { nodes: 11, ops: 30, concurrency: undefined };
    const result = await runProgram('g-counter', 'primary g-counter', options);
    expect([result.valid, result.run.plan.concurrency], result.reason).toEqual(['valid', 11]);
  });

  it('may call a service before it joins', async () => {
    const { valid, reason } = await runProgram('echo', 'asking');
    expect(valid, reason).toBe('valid');
  });

  it('is affected by partitions and pauses, and survives them', async () => {
    const { valid, faults, stats } = await runWithoutReports({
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
    expect(faults.find(({ fault }) => fault === 'partition')?.effective).toBeGreaterThan(0);
    expect(stats.messages).toBeGreaterThan(0);
  });

  it.each([
    ['refusing', /answered `init` with .*not today.*expected .*init_ok/],
    ['banner', /printed `listening`, which is not JSON: .*logs belong on standard error/],
  ])('that starts incorrectly (%s) gets an error with what was expected', async (manner, words) => {
    const refused = runProgram('echo', manner);
    await expect(refused.catch((error: unknown) => (error as Error).cause)).resolves.toMatchObject({
      message: expect.stringMatching(words) as string,
    });
  });

  it('that exits by itself has one bug, with its last log lines', async () => {
    const { valid, reason, run: saved } = await runProgram('echo', 'ending');
    expect(valid).toBe('invalid');
    expect(reason).toMatch(/^node crash: n\d exited with code 1.*the tenth request/s);
    expect(listBugs(saved.results).map(({ cause }) => cause?.violation.kind)).toEqual(['crash']);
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
