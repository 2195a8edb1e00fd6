import { expect, it } from 'vitest';
import { defaultEnvironment } from '../worlds/simulator/environment.ts';
import { createCustomSystem } from '../systems/custom/create-system.ts';
import { redis } from '../systems/databases/roles.ts';
import { planBundled } from '../commands/testing/plans.ts';
import { planner } from './plan.ts';

function adapt(db: ReturnType<typeof redis>, plan = planBundled({}, 'local')) {
  const roles = { db, web: { nodes: 1, command: 'shop' } };
  const client = { read: () => null, write: () => undefined };
  const system = createCustomSystem({ name: 'shop', roles, client }, { directory: '.' }, null);
  return planner.finishPlan(plan, system, {});
}

it('the workload api refuses a database that dtest does not start', () => {
  expect(adapt(redis()).concurrency).toBe(1);
  expect(() => adapt(redis({ url: 'redis://127.0.0.1:1' }))).toThrow(
    'remove `url` from the role db',
  );
});

it('a seed of the workload api keeps its race detector', () => {
  const conditions = { ...defaultEnvironment, detectsRaces: true } as const;
  const plan = adapt(redis(), { ...planBundled({}), conditions });
  expect(plan.conditions?.detectsRaces).toBe(true);
});
