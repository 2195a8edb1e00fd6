// Two runs of a seed are the same run, with any listeners and after any other runs.
// @module-tag gate
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { rngOf } from '../../core/math/rng.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { tries } from '../../core/testing/tries.ts';
import { campaign, replay, run } from '../../index.ts';
import type { RunListener } from '../../runner/test.ts';
import { whyMachineUnsupported } from '../../worlds/simulator/native/support.ts';
import { simulate } from '../shared/evaluate/simulate.ts';
import { createRunRequest } from './run.ts';
import { recordRun } from '../shared/runs/saved-run.ts';

const store = createSuiteDirectory();
const project = createSuiteDirectory();
const rng = rngOf(Number(process.env.DTEST_PROPERTY_SEED ?? 1), 'same run');
const load = { time: '2s', rate: 40, concurrency: 3, store };

/** `script` runs before the store, whose data is in `directory`. */
function writeSystem(
  name: string,
  { top = '', fields = '', script = ':', directory = 'dataDir' },
): string {
  const path = join(project, `${name}.system.mts`);
  writeFileSync(
    path,
    `import { defineSystem, tcp } from 'dtest';
    ${top}
    export default defineSystem({
      name: '${name}', nodes: 1, ${fields}
      command: ({ host, port, dataDir }) =>
        ['sh', '-c', '${script}; exec "$@"', 'sh', './store', host, String(port), ${directory}, 'starts-slowly', '3', '0'],
      client: tcp({ read: 'GET {key}', write: 'PUT {key} {value}' }),
    });`,
  );
  return path;
}

function chooseListener(): RunListener {
  const ignore = (): void => undefined;
  const members = Object.entries({
    onProgress: ignore,
    onNote: ignore,
    onSample: ignore,
    onNodes: ignore,
    onLog: () => Promise.resolve(),
    signal: new AbortController().signal,
  } satisfies RunListener);
  return Object.fromEntries(members.filter(() => rng.float() < 0.7));
}

describe.skipIf(whyMachineUnsupported() !== null || !isInstalled('cc'))('a seed', () => {
  beforeAll(async () => {
    const source = join(import.meta.dirname, 'testing', 'recovering-store.c');
    await execa('cc', ['-O0', source, '-o', join(project, 'store')]);
  });

  it('has the same checksum and events with any listeners, and after any other seeds', async () => {
    writeFileSync(join(project, 'counter.mts'), 'export const counter = { setups: 0 };');
    const system = writeSystem('stateful', {
      top: "import { counter } from './counter.mts'; let starts = 0;",
      fields:
        "setup: () => void counter.setups++, env: () => ({ STATE: counter.setups + ' ' + starts++ }),",
      script: 'echo $STATE',
    });
    const options = { ...load, system, world: 'sim', nemesis: 'kill', nemesisInterval: '700ms' };
    const { plan, parts } = await createRunRequest({ ...options, seed: 1 });
    const fingerprint = async (seed: number, listener: RunListener) => {
      const { execution, events } = await simulate({ ...plan, seed }, { parts, listener });
      return { checksum: execution.facts.checksum, events };
    };
    const seeds = Array.from({ length: 2 + tries(10) }, () => rng.int(1, 1e6));
    const alone = new Map<number, Awaited<ReturnType<typeof fingerprint>>>();
    for (const seed of seeds) alone.set(seed, await fingerprint(seed, {}));
    expect(new Set([...alone.values()].map(({ checksum }) => checksum)).size).toBe(seeds.length);

    for (const seed of rng.shuffle([...seeds, ...seeds])) {
      const listener = chooseListener();
      const title = `seed ${seed} with ${Object.keys(listener).join()}`;
      expect(await fingerprint(seed, listener), title).toEqual(alone.get(seed));
    }

    // A saved run has further listeners, and real timers.
    const request = await createRunRequest({ ...options, seed: 1 });
    const phases: string[] = [];
    const saved = await recordRun(request, { onProgress: ({ phase }) => phases.push(phase) });
    expect(phases.filter((phase) => phase === 'running').length).toBeGreaterThan(2);
    expect({ checksum: saved.run.facts.checksum, events: request.world.time?.events?.() }).toEqual(
      await fingerprint(1, {}),
    );
  });

  it('that lists a directory has a replay that names it, if a file was added', async () => {
    mkdirSync(join(project, 'plugins'));
    const nemesis = [{ fault: 'kill', at: '500ms', for: '100ms' }];
    const system = writeSystem('listing', { script: 'sleep $(ls plugins | wc -l)' });
    const { path } = await run({ ...load, system, world: 'sim', nemesis, seed: 1 });
    writeFileSync(join(project, 'plugins', 'notes.txt'), '');
    const text = JSON.stringify(await replay({ run: path, store }));
    expect(text).toContain('added to or removed from the directory plugins');
    expect(text).not.toContain('may not be deterministic');
  });

  it('from another kind of processor has a replay that blames only the processor', async () => {
    const nemesis = [{ fault: 'kill', at: '500ms', for: '100ms' }];
    const system = writeSystem('travelling', {});
    const { path } = await run({ ...load, system, world: 'sim', nemesis, seed: 1 });
    const saved = JSON.parse(readFileSync(join(path, 'test.json'), 'utf8')) as { facts: object };
    const platform = process.arch === 'x64' ? 'linux arm64' : 'linux x64';
    const facts = { ...saved.facts, platform, programFiles: { store: 'another build' } };
    writeFileSync(join(path, 'test.json'), JSON.stringify({ ...saved, facts }));
    const notes = (await replay({ run: path, store, system })).notes.join('\n');
    expect(notes).toMatch(/made on (arm64 and this one on x86-64|x86-64 and this one on arm64)/);
    expect(notes).not.toContain('has changed');
  });

  it('that is valid is simulated once in a campaign, also if it has an excused exit', async () => {
    const setups = join(store, 'setups.txt');
    const systems = writeSystem('counted', {
      top: "import { appendFileSync } from 'node:fs';",
      fields: `setup: () => appendFileSync(${JSON.stringify(setups)}, '.'),`,
    });
    const options = { ...load, systems, nemesis: 'disk:sync-error', nemesisInterval: '700ms' };
    const { valid, otherFindings = [] } = await campaign({ ...options, seeds: '1', workers: 1 });
    expect(valid).toBe('valid');
    expect(otherFindings).toMatchObject([{ status: 'excused', examples: [{ path: null }] }]);
    // The measurement and the seed.
    expect(readFileSync(setups, 'utf8')).toHaveLength(2);
  });

  describe('that leaves a doubt, and then runs differently,', () => {
    // No power loss reaches /tmp, so a store that relies on it leaves a doubt.
    const doubtful = { ...load, nemesis: 'power:all', nemesisInterval: '700ms' };
    const writeRandom = (): string =>
      writeSystem('random', {
        fields: 'env: () => ({ NOISE: Math.random() }),',
        script: 'echo $NOISE',
        directory: "'/tmp'",
      });

    it('is reported by its campaign, also after a resume', async () => {
      const summary = await campaign({
        ...doubtful,
        systems: writeRandom(),
        seeds: '1',
        workers: 1,
      });
      expect(summary.problems).toContainEqual(
        expect.stringContaining('seed 1 was unknown, but its second run differed'),
      );
      for (const { valid, reason } of [summary, await campaign({ resume: summary.path, store })])
        expect([valid, reason]).toEqual(['unknown', expect.stringContaining('not deterministic')]);
    });
  });
});
