import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { UsageError } from '../../core/failure.ts';
import { describeVariedOptions } from './campaign-plan.ts';
import { createPlanner } from './combinations.ts';
import { type Axis, createAxis, createSettingAxis, expandCombinations } from './expand.ts';

const raft = createAxis('system', ['raft']);

async function plans(...axes: readonly Axis[]) {
  const { planners, skipped } = await expandCombinations(axes);
  return { planners, skipped, plans: planners.map((each) => each.planFor(7)) };
}

const register = createAxis('workload', ['register']);

describe('expandCombinations', () => {
  it('forms the Cartesian product, with the last axis varying fastest', async () => {
    const found = await plans(
      createAxis('system', ['raft', 'paxos']),
      register,
      createAxis('nemesis', ['kill', 'partition,pause'], ';'),
      createAxis('nodes', ['3', '5']),
    );
    expect(
      found.plans.map(({ system, nemesis, nodes }) => [system, nemesis.join(), nodes]),
    ).toEqual([
      ['raft', 'kill', 3],
      ['raft', 'kill', 5],
      ['raft', 'partition,pause', 3],
      ['raft', 'partition,pause', 5],
      ['paxos', 'kill', 3],
      ['paxos', 'kill', 5],
      ['paxos', 'partition,pause', 3],
      ['paxos', 'partition,pause', 5],
    ]);
    expect(found.plans.map(({ seed, world }) => [seed, world])).toEqual(
      found.plans.map(() => [7, 'sim']),
    );
  });

  it('gives each system its default workloads, unless one is specified', async () => {
    const found = await plans(createAxis('system', ['shards', 'quorum']));
    const expected = ['bank', 'txn-list-append', 'kv-cas', 'kv'];
    expect(found.plans.map(({ workload }) => workload)).toEqual(expected);
  });

  it('deletes keys of a custom protocol that supports it', async () => {
    const library = new URL('../../index.ts', import.meta.url).href;
    using directory = mkdtempDisposableSync(join(tmpdir(), 'dtest-deletes-'));
    const findWorkload = async (operations: readonly string[]) => {
      const file = join(directory.path, `${operations.join('-')}.protocol.ts`);
      const definition = `{ name: 'idle', operations: ${JSON.stringify(operations)}, init: () => ({}), step: () => [] }`;
      writeFileSync(
        file,
        `import { defineProtocol } from '${library}'; export default defineProtocol(${definition});`,
      );
      const [plan] = (await plans(createAxis('system', [file]), createAxis('nemesis', ['kill'])))
        .plans;
      // Without `status`, it has no leader to kill.
      expect(new Set(plan?.faults.map(({ variant }) => variant))).toEqual(
        new Set(['one', 'minority']),
      );
      return plan?.workload;
    };
    expect(await findWorkload(['read', 'write', 'cas'])).toBe('register');
    expect(await findWorkload(['read', 'write', 'cas', 'delete'])).toBe('kv-cas');
  });

  it('supports the default workloads of every bundled system', async () => {
    expect((await plans(createAxis('system', ['all']))).skipped).toBe(0);
  });

  it('skips an unsupported workload that `all` selected, but not one that was named', async () => {
    const found = await plans(raft, createAxis('workload', ['all']));
    expect(found.plans.map(({ workload }) => workload)).toContain('bank');
    expect(found.skipped).toBeGreaterThan(0);
    await expect(plans(raft, createAxis('workload', ['all', 'queue']))).rejects.toThrow('queue');
  });

  it('expands a setting with several values', async () => {
    const found = await plans(raft, register, createSettingAxis('reads=index,local'));
    expect(found.plans.map(({ settings }) => settings.reads)).toEqual(['index', 'local']);
    const combinations = found.planners.map(({ combination }) => combination);
    expect(combinations.map((each) => describeVariedOptions(each, combinations))).toEqual([
      'reads index',
      'reads local',
    ]);
  });

  it('creates the same plan from a combination read back from a file', async () => {
    const { planners } = await plans(
      raft,
      createAxis('rate', ['17']),
      createSettingAxis('reads=lease'),
    );
    const [planner] = planners;
    const saved = JSON.parse(JSON.stringify(planner?.combination)) as never;
    expect((await createPlanner(saved)).planFor(3)).toEqual(planner?.planFor(3));
  });

  it.each([
    ['an unknown system', [createAxis('system', ['raft', 'rafts'])], 'did you mean "raft"'],
    ['an unknown workload', [raft, createAxis('workload', ['regster'])], 'did you mean "register"'],
    [
      'an unknown fault',
      [raft, createAxis('nemesis', ['kill', 'kil'], ';')],
      'did you mean "kill"',
    ],
    [
      'an invalid number',
      [raft, createAxis('nodes', ['3', 'x'])],
      'expected --nodes to be an integer',
    ],
    [
      'a value that no system accepts',
      [raft, createSettingAxis('reads=index,never')],
      'to be one of',
    ],
  ])('rejects %s, even if the other values are valid', async (_, axes, words) => {
    await expect(expandCombinations(axes)).rejects.toThrow(words);
  });

  it('skips unsupported combinations if every value occurs in a supported one', async () => {
    const bugs = createAxis('bug', ['raft-follower-read', 'paxos-leader-local-read']);
    const {
      planners,
      skipped,
      plans: made,
    } = await plans(createAxis('system', ['raft', 'paxos']), register, bugs);
    expect([planners.length, skipped]).toEqual([2, 2]);
    expect(made.map(({ system, settings }) => [system, settings.bug])).toEqual([
      ['raft', 'raft-follower-read'],
      ['paxos', 'paxos-leader-local-read'],
    ]);
  });

  it('rejects too many combinations', async () => {
    const many = Array.from({ length: 40 }, (_, at) => String(at + 1));
    await expect(
      expandCombinations([createAxis('nodes', many), createAxis('keys', many)]),
    ).rejects.toThrow(UsageError);
  });
});

describe('createAxis', () => {
  it('expands all to every system, and removes duplicates', () => {
    expect(createAxis('system', ['all']).values).toEqual(expect.arrayContaining(['raft', 'paxos']));
    expect(
      createAxis('system', ['raft', 'all', 'raft']).values.filter((each) => each === 'raft'),
    ).toHaveLength(1);
  });

  it.each([[[]], [['']], [['raft', '']], [['raft', '', 'paxos']]])('rejects %j', (values) => {
    expect(() => createAxis('system', values)).toThrow(
      'expected --system to be values between ","',
    );
  });
});
