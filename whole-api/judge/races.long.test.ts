// cspell:ignore ldflags openat
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { isLinux } from '../../core/host/platform.ts';
import { listBugs } from '../../diagnosis/bugs/run-bugs.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { type ApiDefinition, defineSystem, replay, run, shrink } from '../../index.ts';
import { findNamespaceSupport } from '../../worlds/local/network-mode.ts';
import { whyMachineUnsupported } from '../../worlds/simulator/native/support.ts';
import { defineCounters } from '../testing/counters.system.ts';

const store = createSuiteDirectory();
const options = { store, seed: 1, time: '8s' };
const create = 'PUT /counters/{name}';
const raise = 'POST /counters/{name}/raise';
const reset = 'PUT /counters/{name} #2';
const remove = 'DELETE /counters/{name}';

/** Fewer operations have fewer pairs, which end sooner. */
function keepWrites(...kept: readonly string[]): Partial<ApiDefinition> {
  return { without: [raise, reset, remove].filter((each) => !kept.includes(each)) };
}

async function simulate(bug: string, api: Partial<ApiDefinition>) {
  const system = defineCounters(bug, api);
  const { results } = (await run({ ...options, system, world: 'sim', date: '2027-01-15' })).run;
  return results;
}

describe.skipIf(whyMachineUnsupported() !== null)('races in the simulator', () => {
  it('passes a correct service that has only races to show', async () => {
    const { valid, verdict } = await simulate('none', {});
    expect(valid).toBe('valid');
    expect(verdict.summary).toMatch(/^\d+ pairs of requests did no harm in \d+ races; 4 of 4/);
  });

  it('finds a lost update, shrinks it, and confirms its fix beside another race', async () => {
    const source = JSON.stringify(join(import.meta.dirname, '../testing/counters.system.ts'));
    const [system, fixed] = ['lost', 'twice'].map((bug) => {
      const file = join(store, `${bug}.system.mts`);
      const call = `defineCounters('${bug}', ${JSON.stringify(keepWrites(raise))})`;
      writeFileSync(file, `import { defineCounters } from ${source};\nexport default ${call};`);
      return file;
    }) as [string, string];
    const { path, run: saved } = await run({ ...options, system, world: 'sim' });
    expect(saved.results.causes?.[0]?.reproduction).toMatchObject({
      requests: [
        expect.stringMatching(/^PUT \/counters\/\w$/),
        expect.stringMatching(/^A: POST \/counters\/\w\/raise → 200$/),
        expect.stringMatching(/^\(meanwhile, with A held before (?:a lock|its call of \w+)/),
        expect.stringMatching(/^B: POST \/counters\/\w\/raise → 200$/),
        expect.stringMatching(/^GET \/counters\/\w, value is "1", but "2" in both orders$/),
      ],
      declaration: `accept: ['[${raise}, ${raise}] changed value']`,
    });
    const shrunk = await shrink({ run: path, store });
    expect(shrunk).toMatchObject({
      signature: 'api: a race changed value',
      run: { valid: 'invalid' },
    });
    appendFileSync(system, '\n// An edit that fixes nothing.');
    const unfixed = await replay({ run: path, store });
    expect([unfixed.valid, unfixed.times]).toEqual(['invalid', 1]);
    expect(unfixed.runs[0]?.plan.script?.race).toBeDefined();
    const { valid, times, runs } = await replay({ run: path, store, system: fixed });
    expect([valid, times]).toEqual(['valid', 10]);
    expect(runs[0]?.run.results.verdict.summary).toMatch(/^the saved race did no harm/);
  });

  it('names the race behind a crash', async () => {
    const { valid, causes = [] } = await simulate('crashes', keepWrites(remove));
    expect(valid).toBe('invalid');
    expect(causes.flatMap(({ reproduction }) => reproduction?.requests ?? [])).toContainEqual(
      expect.stringMatching(/^[AB]: DELETE \S+ → no answer$/),
    );
  });

  it('identifies a deadlock by its pair, and lists no outage beside it', async () => {
    const results = await simulate('deadlock', keepWrites(remove));
    expect(results.reason).toContain('left a request without an answer');
    expect(listBugs(results).map(({ identity }) => identity.failure)).toEqual([
      `api: no answer in a race of ${remove} and ${create}`,
    ]);
  });

  it('passes a race that `accept` lists, and counts it', async () => {
    const accept = [`[${create}, ${create}] both succeeded`];
    const { valid, verdict } = await simulate('twice', { ...keepWrites(), accept });
    expect([valid, verdict.summary]).toEqual(['valid', expect.stringContaining('`accept` lists')]);
  });

  it.for([
    ['condition', [reset], 'invalid', /\(if-match: <id1>\) with itself let both succeed/],
    ['fails', [remove], 'unknown', /let one fail with status 500/],
    ['deferred', [], 'unknown', /but PUT \S+ goes on working after its answer/],
  ] as const)('judges the race "%s"', async ([bug, writes, valid, reason]) => {
    const results = await simulate(bug, keepWrites(...writes));
    expect([results.valid, results.reason]).toEqual([valid, expect.stringMatching(reason)]);
  });

  it.for([
    ['damage that is repaired in time', 'repaired'],
    ['a state that the hold alone causes', 'timed'],
  ] as const)('passes %s', async ([, bug]) => {
    expect((await simulate(bug, keepWrites(raise))).valid).toBe('valid');
  });

  it.for([
    ['a state that is wrong now and then', 'erratic'],
    ['a creation that is only queued', 'queued'],
  ] as const)('blames no race for %s', async ([, bug]) => {
    expect((await simulate(bug, keepWrites(raise))).valid).not.toBe('invalid');
  });
});

describe.skipIf(!isLinux() || !isInstalled('go'))('the hold of a goroutine', () => {
  const directory = join(import.meta.dirname, '../testing');
  const api = { description: join(directory, 'counters.http'), without: [create, reset, remove] };
  const common = { name: 'counters', nodes: 1, inMemory: true, api };
  const go = join(directory, 'counters');

  async function listRequests(system: ReturnType<typeof defineSystem>) {
    const { results } = (await run({ ...options, system, world: 'sim' })).run;
    return results.causes?.[0]?.reproduction?.requests;
  }

  it('names its lock', async () => {
    const system = defineSystem({
      ...common,
      go,
      command: ({ program, address }) => [program, address],
    });
    expect(await listRequests(system)).toContainEqual(
      expect.stringMatching(/held before a lock in main\.store \(\S*main\.go:24\) ← /),
    );
  });

  it.skipIf(whyMachineUnsupported() !== null)('names its call in a stripped program', async () => {
    const program = join(store, 'stripped');
    await execa('go', ['build', '-ldflags=-s -w', '-o', program], { cwd: go });
    const system = defineSystem({
      ...common,
      command: ({ address }) => [program, address, 'missing'],
    });
    expect(await listRequests(system)).toContainEqual(
      expect.stringMatching(/its call of openat in main\.main\.func1 \(\S*main\.go:34\)\)$/),
    );
  });
});

describe.skipIf(findNamespaceSupport().tools === undefined)('races on real nodes', () => {
  it('races as much if the service is slow', async () => {
    const system = defineCounters('slow', keepWrites());
    const { results } = (await run({ ...options, system, world: 'local', time: '1s' })).run;
    const fast = await run({
      ...options,
      system: defineCounters('none', keepWrites()),
      world: 'local',
      time: '1s',
    });
    expect(results.verdict.summary).toMatch(/^\d+ pairs of requests did no harm/);
    expect(results.verdict.summary).toBe(fast.run.results.verdict.summary);
  });

  it('finds two creations of one name', async () => {
    const system = defineCounters('twice', keepWrites());
    const { results } = (await run({ ...options, system, world: 'local' })).run;
    expect([results.valid, results.reason]).toEqual([
      'invalid',
      expect.stringContaining('with itself let both succeed'),
    ]);
  });
});
