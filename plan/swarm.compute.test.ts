import { describe, expect, it } from 'vitest';
import { type PlanChoices, planBundled, planCommand } from '../commands/testing/plans.ts';
import { formatRunCommand, listRunArguments } from './command-line.ts';
import { parseArguments } from './options/arguments.ts';
import { progressBoundMs } from '../runner/verdict/liveness.ts';
import { getBundledParts } from './registry/parts.ts';
import { createPlan } from './plan.ts';
import { defaultRunOptions, runOptions } from './options.ts';
import { systems } from '../systems/index.ts';

const raft = getBundledParts('register', 'raft');

const plan = (seed: number, more: PlanChoices = {}) =>
  planBundled({ nemesis: 'all', swarm: 'on', seed, ...more });

const seeds = Array.from({ length: 60 }, (_, seed) => seed);
/** Enough for several seeds of each profile of a wide swarm. */
const manySeeds = Array.from({ length: 200 }, (_, seed) => seed);

describe('a swarm', () => {
  it('keeps a setting that the workload needs, unless the user changes it', () => {
    const forward = (workload: string, more: PlanChoices = {}) =>
      new Set(
        seeds.map(
          (seed) =>
            planBundled({ workload, system: 'chain', swarm: 'wide', seed, ...more }).settings
              .forward,
        ),
      );
    expect(forward('register')).toEqual(new Set(['on', 'off']));
    expect(forward('lock')).toEqual(new Set(['on']));
    expect(forward('lock', { forward: 'off' })).toEqual(new Set(['off']));
  });

  it('checks a weaker mode at its own level, unless the user chose the mode or the level', () => {
    const shards = { workload: 'txn-list-append', system: 'shards', swarm: 'wide' } as const;
    const modes = (more: PlanChoices) => {
      const drawn = seeds.map((seed) => {
        const { settings, checkerOptions } = planBundled({ ...shards, seed, ...more });
        return `${settings.isolation} as ${(checkerOptions?.consistency ?? 'default') as string}`;
      });
      return [...new Set(drawn)].sort();
    };
    expect(modes({})).toEqual([
      'snapshot as strong-snapshot-isolation',
      'strict-serializable as default',
    ]);
    expect(modes({ set: ['isolation=snapshot'] })).toEqual(['snapshot as default']);
    expect(modes({ consistency: 'serializable' })).toEqual(['strict-serializable as serializable']);
  });

  it('makes the same choices for the same seed, and others for other seeds', () => {
    expect(plan(7)).toEqual(plan(7));
    expect(new Set(seeds.map((seed) => plan(seed).nemesis.join())).size).toBeGreaterThan(40);
  });

  it('tries every cluster size, every setting with swarm values, and every fault', () => {
    const plans = seeds.map((seed) => plan(seed));
    expect(new Set(plans.map(({ nodes }) => nodes))).toEqual(new Set([3, 4, 5]));
    for (const { name, swarm = [] } of systems.raft?.settings ?? []) {
      const values = new Set(plans.map(({ settings }) => settings[name]));
      for (const value of swarm) expect(values).toContain(value);
    }
    const injected = new Set(plans.flatMap(({ faults }) => faults.map(({ kind }) => kind)));
    expect([...injected].sort()).toEqual([...new Set(kindsOfAll())].sort());
  });

  it('varies the client load only if it is wide', () => {
    const loads = (swarm: 'on' | 'wide') => {
      const drawn = seeds.map((seed) => plan(seed, { swarm }));
      return (['rate', 'concurrency', 'keys', 'readRatio'] as const).map(
        (name) => new Set(drawn.map((each) => each[name])).size,
      );
    };
    expect(loads('wide')).toEqual([5, 4, 3, 4]);
    expect(loads('on')).toEqual([1, 1, 1, 1]);
  });

  it('uses ambushes and spare machines only if it is wide', () => {
    const drawn = (swarm: 'on' | 'wide') => {
      const plans = seeds.map((seed) => plan(seed, { swarm }));
      return [
        plans.some(({ faults }) => faults.some(({ kind }) => kind === 'ambush')),
        plans.some(({ settings }) => settings.members !== 'all'),
      ];
    };
    expect(drawn('wide')).toEqual([true, true]);
    expect(drawn('on')).toEqual([false, false]);
  });

  it('combines all tight settings in some seeds, and uses only link faults in others', () => {
    const plans = manySeeds.map((seed) => plan(seed, { swarm: 'wide' }));
    const hasty = plans.filter(
      ({ concurrency, keys, settings }) =>
        concurrency === 30 && keys === 1 && settings.electionMs === '100',
    );
    const tight = hasty.filter(({ settings }) => settings.maxBatch === '1');
    const split = hasty.filter(({ nemesis }) =>
      /^((partition|flaky):[\w-]+,?){1,2}$/.test(nemesis.join()),
    );
    expect(tight.length).toBeGreaterThan(5);
    expect(split.length).toBeGreaterThan(5);
  });

  it('lets a minority of five members fall behind, over slow links and in small batches', () => {
    const plans = manySeeds.map((seed) => plan(seed, { swarm: 'wide' }));
    const lagging = plans.filter(
      ({ nemesis }) => nemesis.length === 2 && nemesis.join().includes(':minority'),
    );
    const fitting = lagging.filter(
      ({ nodes, settings, conditions }) =>
        nodes === 5 &&
        settings.members === 'all' &&
        settings.maxBatch === '1' &&
        conditions?.network.delayMs[1] === 20,
    );
    expect(fitting.length).toBeGreaterThan(2);
  });

  it('has short bursts, minimal redundancy, stalling clients, leases and sessions', () => {
    const plans = seeds.map((seed) => plan(seed, { swarm: 'wide' }));
    const bursts = plans.filter(({ rate }) => rate >= 300);
    expect(bursts.length).toBeGreaterThan(2);
    for (const { ops } of bursts) expect(ops).toBeGreaterThan(0);
    const features = { keepEntries: '0', clientStallMs: '1500', reads: 'lease', sessions: 'on' };
    for (const [name, value] of Object.entries(features)) {
      expect(plans.map(({ settings }) => settings[name])).toContain(value);
    }
  });

  it('takes frequent snapshots in some seeds that change the members', () => {
    const plans = seeds.map((seed) => plan(seed, { swarm: 'wide' }));
    const frequent = plans.filter(({ settings }) => settings.snapshotEntries === '2');
    expect(frequent.length).toBeGreaterThan(0);
    for (const { settings } of frequent) expect(settings.members).toBe('n1,n2,n3');
  });

  it('gives a system with more round trips longer timeouts on slow links', () => {
    const shortest = (system: string): number => {
      const timeoutsMs = seeds
        .map((seed) => planBundled({ workload: 'register', system, swarm: 'wide', seed }))
        .filter(({ conditions }) => conditions?.network.delayMs[1] === 20)
        .map(({ timeoutMs }) => timeoutMs);
      return Math.min(...timeoutsMs);
    };
    expect(shortest('shards')).toBeGreaterThanOrEqual(500);
    expect(shortest('ring')).toBeLessThan(500);
  });

  it('reaches limits, and interrupts restarts, transfers and membership changes', () => {
    const commands = manySeeds.map((seed) =>
      formatRunCommand(plan(seed, { swarm: 'wide' }), raft.system),
    );
    for (const pattern of [
      /maxPending=2/,
      /maxBatchBytes=50/,
      /kill:all.*snapshotEntries=[125] /,
      /--nodes 1 /,
      /power:in-the-act,transfer/,
      /membership:halfway/,
      /--nemesis partition:isolate-leader,ambush:sync /,
    ]) {
      expect(commands).toContainEqual(expect.stringMatching(pattern));
    }
  });

  it('keeps several nodes if the user names faults or settings', () => {
    for (const more of [{ nemesis: 'partition' }, { set: ['members=n1,n2'] }]) {
      for (const seed of manySeeds) {
        expect(plan(seed, { swarm: 'wide', ...more }).nodes).toBeGreaterThan(2);
      }
    }
  });

  it.each([
    ['kv', 'quorum'],
    ['dht', 'chord'],
  ])('plans no fault for a leader in %s on %s, with a command that reproduces it', (...names) => {
    const parts = getBundledParts(...names);
    for (const seed of seeds) {
      const options = { ...defaultRunOptions, nemesis: 'all', swarm: 'wide', seed } as const;
      const drawn = createPlan(parts, 'sim', options);
      const variants = drawn.faults.map(({ variant }) => variant);
      expect(variants.join()).not.toMatch(/leader|election|hung-disk|bare-majority/);
      const [, ...args] = listRunArguments(drawn, parts.system);
      expect(createPlan(parts, 'sim', parseArguments(runOptions, args))).toEqual(drawn);
    }
  });

  it('gives a hash table dozens of nodes, but only in the simulator', () => {
    const chord = { workload: 'dht', system: 'chord', swarm: 'wide' } as const;
    const most = (world: 'sim' | 'local') =>
      Math.max(...seeds.map((seed) => planBundled({ ...chord, seed }, world).nodes));
    expect([most('sim'), most('local')]).toEqual([40, 5]);
  });

  it('does not override what the user set', () => {
    for (const seed of seeds) {
      const given = plan(seed, {
        nodes: 7,
        concurrency: 10,
        rate: 0,
        timeout: '3s',
        nemesisInterval: '4s',
        set: ['maxBatch=9'],
      });
      expect(given).toMatchObject({
        nodes: 7,
        concurrency: 10,
        rate: 0,
        timeoutMs: 3000,
        nemesisIntervalMs: 4000,
      });
      expect(given.settings.maxBatch).toBe('9');
      expect(plan(seed, { nemesis: 'partition,kill' }).nemesis).toEqual(['partition', 'kill']);
    }
  });

  it('reproduces a run with a timeout spread of 300 ms', () => {
    const usual = plan(1, { swarm: 'off', set: ['electionMs=900'] });
    expect(usual.settings.electionSpreadMs).toBe('900');
    expect(formatRunCommand(usual, raft.system)).not.toContain('electionSpreadMs');
    const narrow = { ...usual, settings: { ...usual.settings, electionSpreadMs: '300' } };
    expect(formatRunCommand(narrow, raft.system)).toContain('--set electionSpreadMs=300');
  });

  it("never injects a fault that violates the system's assumptions", () => {
    for (const seed of seeds) {
      const { nemesis, settings } = plan(seed);
      const kinds = nemesis.map((name) => name.split(':')[0]);
      expect(kinds).not.toContain('wipe');
      expect(kinds).not.toContain('corrupt');
      if (settings.reads === 'lease') expect(kinds).not.toContain('clock');
    }
  });

  it('is recorded in the plan, so that the reproducing command needs no swarm', () => {
    for (const seed of seeds) {
      const drawn = plan(seed);
      const commandLine = listRunArguments(drawn, raft.system).join(' ');
      expect(commandLine).not.toContain('swarm');
      expect(planCommand(commandLine)).toEqual(drawn);
    }
  });
});

function kindsOfAll(): readonly string[] {
  return plan(1, { swarm: 'off' }).nemesis.map((name) => name.split(':')[0] ?? '');
}

describe('liveness mode', () => {
  it('uses only faults that spare a majority, on lossless links', () => {
    for (const seed of seeds) {
      const { faults, conditions } = plan(seed, { mode: 'liveness', swarm: 'off' });
      expect(conditions?.network).toMatchObject({ loss: 0, reordering: 0 });
      expect(faults.length).toBeGreaterThan(0);
      for (const { kind, variant } of faults) {
        expect(['partition', 'kill', 'pause', 'power']).toContain(kind);
        expect(variant).not.toBe('all');
      }
    }
  });

  it('by default has faults that last longer than the bound on recovery', () => {
    const long = { mode: 'liveness', time: '1m' } as const;
    for (const seed of seeds) {
      const { faults, nemesisIntervalMs, ...drawn } = plan(seed, long);
      expect(nemesisIntervalMs).toBe(3 * progressBoundMs(drawn));
      const longest = Math.max(...faults.map(({ durationMs }) => durationMs));
      expect(longest).toBeGreaterThan(progressBoundMs(drawn));
    }
    const told = plan(1, { ...long, nemesisInterval: '400ms' });
    expect(told.nemesisIntervalMs).toBe(400);
  });

  it('rejects faults that affect a majority, and real-time worlds', () => {
    const refusing = (more: PlanChoices) => () => plan(1, { mode: 'liveness', ...more });
    expect(refusing({ nemesis: 'power:all' })).toThrow('can hit a majority');
    expect(() => planBundled({ mode: 'liveness' }, 'local')).toThrow('virtual time');
  });
});
