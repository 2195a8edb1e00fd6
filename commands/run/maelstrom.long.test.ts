import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { maelstromWorkloads } from '../../workloads/maelstrom/index.ts';
import { runWithoutReports } from '../testing/run-without-reports.ts';
import { expectVerdictsToAgree } from '../testing/verdict-agreement.ts';

const store = createSuiteDirectory();

const root = resolve(import.meta.dirname, '../..');
const node = join(root, 'systems/maelstrom/testing/node.ts');
const calm = { nodes: 3, nemesis: 'none', ops: 150, concurrency: 3, seed: 1 } as const;

// If nodes do not communicate, readers wait 10 s for convergence. Running concurrently shares that
// wait.
describe.concurrent('Maelstrom’s workloads', () => {
  it.each(maelstromWorkloads.map(({ name }) => name))(
    '%s distinguishes nodes that communicate from nodes that do not',
    async (workload) => {
      const system = (manner: string): string =>
        `maelstrom:${process.execPath} ${node} ${manner} ${workload}`;
      const right = await runWithoutReports({
        ...calm,
        workload,
        system: system('primary'),
        store,
      });
      expect(right.valid, right.reason).toBe('valid');
      const wrong = await runWithoutReports({ ...calm, workload, system: system('alone'), store });
      expect(wrong.valid).toBe(workload === 'echo' ? 'valid' : 'invalid');
      for (const finished of [right, wrong]) await expectVerdictsToAgree(finished.run);
    },
  );

  it.each([
    ['', 'valid'],
    [' once', 'invalid'],
  ])(
    'partitions distinguish the example from its buggy variant: broadcast.js%s',
    async (flag, valid) => {
      const program = join(root, 'examples/maelstrom/broadcast.js');
      const finished = await runWithoutReports({
        workload: 'broadcast',
        system: `maelstrom:${process.execPath} ${program}${flag}`,
        store,
        seed: 1,
        time: '8s',
        nemesisInterval: '2s',
      });
      expect(finished.valid).toBe(valid);
    },
  );
});
