import { expect, it } from 'vitest';
import { createCustomSystem } from '../systems/custom/create-system.ts';
import { redis } from '../systems/databases/roles.ts';
import { planBundled } from '../commands/testing/plans.ts';
import { planner } from './plan.ts';

function adapt(db: ReturnType<typeof redis>) {
  const roles = { db, web: { nodes: 1, command: 'shop' } };
  const client = { read: () => null, write: () => undefined };
  const system = createCustomSystem({ name: 'shop', roles, client }, { directory: '.' }, null);
  return planner.finishPlan(planBundled({}, 'local'), system, {});
}

it('the workload api refuses a database that dtest does not start', () => {
  expect(adapt(redis()).concurrency).toBe(1);
  expect(() => adapt(redis({ url: 'redis://127.0.0.1:1' }))).toThrow(
    'remove `url` from the role db',
  );
});
