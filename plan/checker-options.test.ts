import { expect, it } from 'vitest';
import type { Plan } from '../core/run/run.ts';
import type { SystemDefinition } from '../systems/custom/definition.ts';
import smallKv from '../systems/custom/testing/kv.system.ts';
import { smallPlan } from '../commands/campaign/testing/small-plan.ts';
import { parseArguments } from './options/arguments.ts';
import { findSystem } from './registry/find-system.ts';
import { getBundledParts, resolveParts } from './registry/parts.ts';
import { planCommand } from '../commands/testing/plans.ts';
import { formatRunCommand } from './command-line.ts';
import { runOptions } from './options.ts';
import { createPlan } from './plan.ts';
import { simulate } from '../commands/shared/evaluate/simulate.ts';

async function planCustom(
  checkerOptions: NonNullable<SystemDefinition['checkerOptions']>,
  args: readonly string[] = [],
): Promise<Plan> {
  const parts = resolveParts('register', await findSystem({ ...smallKv, checkerOptions }));
  return createPlan(parts, 'local', parseArguments(runOptions, args));
}

it('stale reads pass only if they are allowed, and the verdict states the guarantee', async () => {
  const args = ['--reads', 'local', '--nemesis', 'partition', '--invariants', 'off'];
  const strict = await simulate(smallPlan(1, ...args));
  const weak = await simulate(smallPlan(1, ...args, '--stale-reads', 'allow'));
  expect([strict.results.valid, weak.results.valid]).toEqual(['invalid', 'valid']);
  expect(weak.results.reason).toContain('guarantee checked: stale reads allowed, no lost writes');
});

it.each([
  ['register', '--stale-reads allow', { staleReads: 'allow', settleMs: 120_000 }],
  ['set', '--stale-reads allow --settle 1500ms', { staleReads: 'allow', settleMs: 1500 }],
  ['lock', '--lease none --reentrant', { lease: 'none', reentrant: true }],
  ['txn-rw-register', '--assume linearizable-keys', { assume: ['linearizable-keys'] }],
  ['bank', '--negative-balances allow --total 7', { negativeBalances: 'allow', total: 7 }],
])('%s %s is saved in the plan and in its command', (workload, commandLine, expected) => {
  const plan = planCommand(`${workload} ${commandLine}`);
  expect(plan.checkerOptions).toEqual(expected);
  const command = formatRunCommand(plan, getBundledParts(workload, 'raft').system);
  expect(planCommand(command.replace('dtest run ', '')).checkerOptions).toEqual(expected);
});

it.each([
  ['append', '--stale-reads allow', '"append" (--settle, --failed-cas, --init), got --stale-reads'],
  ['unique-ids', '--delivery at-least-once', '(--settle), got --delivery'],
  ['txn-list-append', '--consistency mostly', 'mostly'],
  ['register', '--stale-reads allow --settle soon', '--settle'],
  ['register', '--stale-reads allow --settle none', '--settle'],
])('%s %s is rejected before the run', (workload, commandLine, message) => {
  expect(() => planCommand(`${workload} ${commandLine}`)).toThrow(message);
});

it('a system states its guarantee, and flags override it', async () => {
  const declared = { staleReads: 'allow', settle: '2s' };
  expect((await planCustom(declared)).checkerOptions).toEqual({
    staleReads: 'allow',
    settleMs: 2000,
  });
  const strict = await planCustom(declared, ['--stale-reads', 'forbid']);
  expect(strict.checkerOptions?.staleReads).toBe('forbid');
});

it('the guarantee of a system may depend on its settings', async () => {
  const declare = ({ settings }: { readonly settings: Plan['settings'] }) =>
    settings.reads === 'own' ? { staleReads: 'allow' } : undefined;
  expect((await planCustom(declare)).checkerOptions).toBeUndefined();
  expect((await planCustom(declare, ['--set', 'reads=own'])).checkerOptions?.staleReads).toBe(
    'allow',
  );
});

it('a workload takes the part of a declared guarantee that it has', async () => {
  const plan = await planCustom({ delivery: 'at-most-once', staleReads: 'regular' });
  expect(plan.checkerOptions).toEqual({ staleReads: 'regular' });
});

it.each([{ staleRead: 'allow' }, { staleReads: true }])(
  'a system that declares %o is rejected before the run',
  async (declared) => {
    await expect(planCustom(declared)).rejects.toThrow('`checkerOptions` of the system small-kv');
  },
);

it.each(['register', 'counter', 'set', 'txn-rw-register'])(
  'a valid run of %s verifies updates from around every fault',
  async (workload) => {
    const flags = '--time 8s --rate 40 --nemesis partition --nemesis-interval 2s --seed 1';
    const { results } = await simulate(planCommand(`${workload} ${flags}`));
    expect(results.reason).toMatch(/confirmed \d+ updates made near the \d+ faults/);
    expect(JSON.stringify(results.verdict)).toContain('"verifiedUpdates":{"total":');
  },
);
