import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { simulate } from '../shared/evaluate/simulate.ts';
import { createRunRequest } from '../run/run.ts';
import { isLinux } from '../../core/host/platform.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { type RunOptions, campaign, merge } from '../../index.ts';

const cwd = join(import.meta.dirname, '../../worlds/simulator/go/testing/durable');
const store = createSuiteDirectory();
const system = join(store, 'durable.system.mts');

beforeAll(() => {
  writeFileSync(
    system,
    `import { defineSystem, http } from 'dtest';
    export default defineSystem({
      name: 'durable', go: '.', cwd: ${JSON.stringify(cwd)}, nodes: 1, fixedPorts: true,
      settings: { method: 'overwrite' },
      valueSizes: [], // The store keeps only 16 bytes of a value.
      command: ({ program, settings }) => [program, settings.method],
      client: http({ read: 'GET /{key}', write: 'PUT /{key}/{value}', cas: 'POST /{key}/{from}/{to}' }),
    });`,
  );
});

const losing = {
  workloads: 'rw',
  set: { method: 'unsynced' },
  nemesis: 'power:all',
  nemesisInterval: '600ms',
  time: '3s',
  rate: 50,
  store,
  workers: 1,
};

/** Returns the reason of the first of some seeds that is not valid, or `valid`. */
async function search(method: string, seeds: number, options: RunOptions): Promise<string> {
  const common = { system, world: 'sim', set: { method }, time: '6s', keys: 2, ...options };
  const { plan, parts } = await createRunRequest({ ...common, seed: 1 });
  for (let seed = 1; seed <= seeds; seed++) {
    const goroutines = { stallingLocks: 0.5, maxStallMs: 20 };
    const conditions = { ...plan.conditions!, goroutines };
    const { results } = await simulate({ ...plan, seed, conditions }, { parts });
    if (results.valid !== 'valid') return results.reason;
  }
  return 'valid';
}

describe.skipIf(!isLinux() || !isInstalled('go'))('a simulated Go program', () => {
  const faults = (nemesis: string) => ({ workload: 'rw', nemesis, nemesisInterval: '600ms' });

  it.each([
    ['overwrite', 'ambush:power,power:all'],
    ['append', 'ambush:power,power:all'],
    ['o-sync', 'ambush:power,power:all'],
    ['rename', 'ambush:power,power:all'],
    ['mmap', 'ambush:power,power:all'],
    ['overwrite', 'disk'],
    ['unsynced', 'ambush:kill,kill'],
  ])('that saves by %s survives %s', async (method, nemesis) => {
    expect(await search(method, 3, faults(nemesis))).toBe('valid');
  });

  it.each([
    ['unsynced', 'power:all'],
    ['rename-unsynced', 'power:all'],
    ['mmap-unsynced', 'power:all'],
    ['truncate', 'ambush:power'],
    ['ignore-error', 'disk:sync-error'],
  ])('that saves by %s loses a write under %s', async (method, nemesis) => {
    expect(await search(method, 30, faults(nemesis))).toContain('not linearizable');
  });

  it.each([
    ['disk:sync-error', true],
    ['disk:slow', false],
  ])('that outlasts %s is restarted and read again: %s', async (fault, isRestarted) => {
    const nemesis = [
      { at: '500ms', for: '200ms', fault: 'kill' },
      { at: '2s', for: '1s', fault },
    ];
    const options = { workload: 'rw', set: { method: 'ignore-error' }, time: '4s', seed: 1 };
    const { plan, parts } = await createRunRequest({ ...options, system, world: 'sim', nemesis });
    const events = [...(await simulate(plan, { parts })).execution.history.events()];
    const restart = events.findLastIndex(({ value }) =>
      JSON.stringify(value ?? '').includes('killed after a disk error'),
    );
    expect(restart > 0).toBe(isRestarted);
    expect(events.at(-1)).toMatchObject({ op: 'read', phase: 'ok' });
  });

  it('can be killed between a truncation and a write', async () => {
    const options = { ...faults('ambush:kill'), nemesisInterval: '300ms', time: '10s' };
    expect(await search('truncate', 10, options)).toContain('not linearizable');
  });

  it('that relies on ext4 fails by the rules of POSIX, and the failure says so', async () => {
    const path = join(store, 'posix.system.mts');
    writeFileSync(
      path,
      readFileSync(system, 'utf8').replace('nodes:', "fileSystem: 'posix', nodes:"),
    );
    const summary = await campaign({
      systems: path,
      workloads: 'rw',
      nemesis: 'power:all',
      seeds: '1..6',
      time: '4s',
      nemesisInterval: '600ms',
      failFast: true,
      store,
      workers: 1,
    });
    expect(summary.valid).toBe('invalid');
    const saved = summary.failures[0]!.examples[0]!.path!;
    expect(readFileSync(join(saved, 'summary.md'), 'utf8')).toContain('as only POSIX allows');
  });

  it.each([0, undefined])(
    'whose failure does not repeat has no verdict, with --save %s',
    async (save) => {
      const path = join(store, `random-${save}.system.mts`);
      const hook =
        "ready: (node) => node.request('PUT /other/' + Math.floor(1e9 * Math.random())), ";
      writeFileSync(path, readFileSync(system, 'utf8').replace('nodes:', `${hook}nodes:`));
      const options = { ...losing, systems: path, seeds: '1..2', save };
      const { valid, outcomes, unknowns } = await campaign(options);
      expect([valid, outcomes.invalid]).toEqual(['unknown', 0]);
      expect(JSON.stringify(unknowns)).toContain('not deterministic');
    },
  );

  it('has the first run of a bug saved by the one run that repeats it, and the others counted', async () => {
    const path = join(store, 'counted.system.mts');
    const starts = join(store, 'starts.txt');
    const hook = `setup: () => process.getBuiltinModule('fs').appendFileSync(${JSON.stringify(starts)}, '.'), `;
    writeFileSync(path, readFileSync(system, 'utf8').replace('nodes:', `${hook}nodes:`));
    const options = { ...losing, systems: path, seeds: '1..3' };
    const { failures, bugs, problems, obligations = [] } = await campaign(options);
    expect([failures.length, bugs.length]).toEqual([1, 1]);
    expect(problems).toEqual([]);
    expect(obligations.find(({ name }) => name === 'data races')?.reason).toContain('-race=false');
    expect(failures[0]!.count).toBeGreaterThan(1);
    const saved = failures[0]!.examples.flatMap((example) => example.path ?? []);
    expect(saved).toHaveLength(1);
    expect(readFileSync(join(saved[0]!, 'timeline.log'), 'utf8')).toContain('lost power');
    const { experiment, calls } = bugs[0]!;
    expect(calls).toHaveLength(1);
    // The measurement and three seeds; the experiment, whose whole run is the repetition; one run for the call's stack.
    expect(readFileSync(starts, 'utf8')).toHaveLength(4 + experiment!.runs + 1);
  });

  it('races if it checks and updates under separate locks', async () => {
    const options = { nemesis: 'none', rate: 100, concurrency: 3 };
    expect(await search('separate-locks', 30, options)).toContain('not linearizable');
    expect(await search('overwrite', 3, options)).toBe('valid');
  });

  it('races if its readers share a buffer, with no lock between the read of a file and the reply', async () => {
    const path = join(store, 'buffer.system.mts');
    writeFileSync(
      path,
      readFileSync(system, 'utf8').replace('testing/durable', 'testing/shared-buffer'),
    );
    const options = { system: path, workload: 'rw', nemesis: 'none', rate: 100, time: '2s' };
    expect(await search('shared', 3, options)).toContain('not linearizable');
    expect(await search('own', 3, options)).toBe('valid');
  });

  it('is refused if one combination of its settings cannot be simulated', async () => {
    const path = join(store, 'misbehaving.system.mts');
    writeFileSync(
      path,
      `import { defineSystem, http } from 'dtest';
      export default defineSystem({
        name: 'store', go: '.', cwd: ${JSON.stringify(join(cwd, '../misbehaving'))}, nodes: 2, fixedPorts: true,
        settings: { a: '0', b: '0' },
        command: ({ program, settings }) => [program, settings.a + settings.b === '11' ? 'subprocess' : 'http'],
        leader: () => false,
        client: http({ read: 'GET /{key}', write: 'PUT /{key}={value}' }),
      });`,
    );
    await expect(
      campaign({ systems: path, set: { a: '0,1', b: '0,1' }, seeds: '1', store, workers: 1 }),
    ).rejects.toThrow('a subprocess');
  });

  it('gets a power loss and an error at every kind of its storage calls', async () => {
    const {
      valid,
      storageCalls = [],
      path,
    } = await campaign({
      systems: system,
      workloads: 'rw',
      set: { method: 'rename' },
      nemesis: 'ambush:power,disk:sync-error,disk:full',
      nemesisInterval: '300ms',
      seeds: '1..4',
      time: '8s',
      rate: 50,
      store,
      workers: 1,
    });
    expect(valid).toBe('valid');
    const hit = storageCalls.filter(
      ({ kind, powerLosses, errors }) => !kind.includes('start') && powerLosses > 0 && errors !== 0,
    );
    expect(hit.map(({ kind }) => kind)).toEqual(
      expect.arrayContaining([
        'append to /data/temporary',
        'creation of /data/temporary',
        'rename to /data/*',
        'sync of /data/',
        'sync of /data/temporary',
      ]),
    );
    expect(readFileSync(join(path, 'summary.html'), 'utf8')).toContain('rename to /data/*');
  });

  it('has a cover profile of all shards', async () => {
    const options = {
      systems: system,
      workloads: 'rw',
      set: { method: 'mmap' },
      store,
      workers: 1,
    };
    const folders = [];
    for (const shard of ['1/2', '2/2'])
      folders.push(
        (await campaign({ ...options, nemesis: 'power:all', seeds: '1..2', shard })).path,
      );
    const { valid, path, codeCoverage } = await merge({
      folders,
      store,
      system: [system],
    });
    expect(valid).toBe('valid');
    const { statements, coveredStatements, functionsNotRun } = codeCoverage![0]!;
    expect(functionsNotRun).toMatchObject([{ name: 'compareAndSet' }, { name: 'recordStart' }]);
    expect(readFileSync(join(path, 'summary.html'), 'utf8')).toContain('compareAndSet');

    // No process of this program ever exits by itself.
    const { stdout } = await execa('go', ['tool', 'cover', '-func', join(path, 'cover.out')], {
      cwd,
    });
    expect(stdout).toMatch(/\tload\s+100\.0%/);
    expect(stdout).toMatch(/\tcompareAndSet\s+0\.0%/);
    expect(stdout.split('\t').at(-1)).toBe(
      `${((100 * coveredStatements) / statements).toFixed(1)}%`,
    );

    for (const folder of folders) writeFileSync(join(folder, 'code.json'), '[{"sys');
    const damaged = await merge({ folders, store, system: [system] });
    expect(damaged).toMatchObject({ valid: 'valid', codeCoverage: [] });
    expect(damaged.problems).toContainEqual(expect.stringContaining('code.json does not describe'));
  });
});
