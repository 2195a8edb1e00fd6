import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createWorkspace } from '../testing/workspace.ts';

const system = join(import.meta.dirname, '../../examples/seats/seats.system.ts');
const { json } = createWorkspace({ hasReports: false });

interface Result {
  readonly valid: string;
  readonly reason: string;
  readonly path: string;
  readonly plan: { readonly workload: string };
  readonly faults: readonly { readonly fault: string; readonly effective: number }[];
}

const run = (...args: readonly string[]): Promise<Result> =>
  json('run -c 4 --timeout 30s --nemesis rush --nemesis-interval 1s -s', system, ...args);

it('a seat that is sold twice is detected by run, replay and check', async () => {
  // A busy machine completes too few operations in a fixed time for two bookings to race.
  const careless = await run(...'--ops 600 -t 5m --keys 1 --set booking=careless'.split(' '));
  expect([careless.valid, careless.plan.workload], careless.reason).toEqual(['invalid', 'booking']);
  const checked = await json<{ files: { model: string; verdict: { valid: string } }[] }>(
    'check',
    careless.path,
  );
  expect(checked.files[0]).toMatchObject({ model: 'seats', verdict: { valid: 'invalid' } });
  const replayed = await json<{ runs: Result[] }>('replay', careless.path);
  expect(replayed.runs[0]?.plan.workload).toBe('booking');
});

it('a correct box office is valid, and its custom fault counts as effective', async () => {
  const { valid, reason, faults } = await run('-t', '3s');
  expect(valid, reason).toBe('valid');
  expect(faults).toMatchObject([
    { fault: 'rush', effective: expect.toSatisfy((effective) => effective > 0) as number },
  ]);
});

it('dtest list shows the workloads and faults of a system file', async () => {
  const { workloads, faults } = await json<Record<string, { name: string }[]>>('list', system);
  expect([workloads?.[0]?.name, faults?.at(-1)?.name]).toEqual(['booking', 'rush']);
});
