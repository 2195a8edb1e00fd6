// The first start and the shutdown of a simulated program.
// @module-tag gate
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { isInstalled } from '../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { type RunOptions, type SystemDefinition, defineSystem, tcp } from '../../index.ts';
import { whyMachineUnsupported } from '../../worlds/simulator/native/support.ts';
import { simulate } from '../shared/evaluate/simulate.ts';
import { createRunRequest } from './run.ts';

const store = createSuiteDirectory();

interface Case extends RunOptions {
  readonly bug: string;
  /** A shell script that runs before the store. */
  readonly script?: string;
  readonly fields?: Pick<SystemDefinition, 'env' | 'roles'>;
}

async function simulateCase({ bug, script = ':', fields, ...options }: Case) {
  const system = defineSystem({
    name: 'aging',
    ...(fields?.roles === undefined && { nodes: 1 }),
    cwd: store,
    command: ({ port, dataDir }) => [
      'sh',
      '-c',
      `${script}; exec ./store ${port} ${dataDir} ${bug}`,
    ],
    client: tcp({ read: 'GET {key}', write: 'PUT {key} {value}' }),
    ...fields,
  });
  const load = {
    workload: 'rw',
    time: '3s',
    rate: 30,
    concurrency: 3,
    ...(typeof options.nemesis === 'string' && { nemesisInterval: '700ms' }),
  };
  const { plan, parts } = await createRunRequest({
    ...load,
    system,
    store,
    world: 'sim',
    ...options,
  });
  let log = '';
  const onLog = (_: string, text: string) => Promise.resolve(void (log += text));
  const { results } = await simulate(plan, { parts, listener: { onLog } });
  return { ...results, log };
}

describe.skipIf(whyMachineUnsupported() !== null || !isInstalled('cc'))('a program', () => {
  beforeAll(async () => {
    const source = join(import.meta.dirname, 'testing', 'aging-store.c');
    await execa('cc', ['-Wall', '-Werror', source, '-o', join(store, 'store')]);
  });

  describe('in its first start', () => {
    it('is invalid if a crash leaves a directory that it cannot open', async () => {
      const { valid, reason, causes } = await simulateCase({
        bug: 'marker',
        nemesis: 'kill',
        seed: 4,
      });
      expect(valid).toBe('invalid');
      expect(causes?.[0]?.link.kind).toBe('unlinked');
      expect(reason).toContain('killed in its first start, after the creation of /data/id');
    });

    it.each(['off', 'wide'] as const)(
      'is an error, with swarm %s, if it exits without a crash too',
      async (swarm) => {
        const script = 'echo 1 >/data/lock; echo 1 >/data/id; exit 3';
        await expect(
          simulateCase({ bug: 'none', script, nemesis: 'kill', seed: 4, swarm }),
        ).rejects.toThrow(swarm === 'wide' ? 'to start without any fault' : 'code 3');
      },
    );

    it.each([4, 8, 12, 16, 20])('passes seed %i if it can resume that start', async (seed) => {
      const { valid, reason, log } = await simulateCase({
        bug: 'none',
        nemesis: 'power:all',
        seed,
      });
      expect(valid, reason).toBe('valid');
      expect(log).toContain('lost power (in its first start');
    });

    it.each<[string, Partial<Case>]>([
      ['no fault of the run crashes a node', { nemesis: 'pause' }],
      [
        'it is told whether a start is its first',
        { fields: { env: ({ start }) => ({ START: start }) } },
      ],
    ])('is spared if %s', async (_, more) => {
      const { log } = await simulateCase({ bug: 'marker', nemesis: 'kill', seed: 4, ...more });
      expect(log).not.toContain('in its first start');
    });

    it('is spared while a helper of its script runs', async () => {
      const script = 'touch /data/installed';
      const { valid, log } = await simulateCase({ bug: 'none', script, nemesis: 'kill', seed: 4 });
      expect(valid).toBe('valid');
      expect(log).toContain('in its first start, after the creation of /data/id');
    });

    it('loses a file that it has not synced only in every third seed', async () => {
      const nemesis = [{ fault: 'power', nodes: ['n1'], at: '1s', for: '200ms' }];
      const failing: number[] = [];
      for (let seed = 1; seed <= 9; seed++) {
        const { valid } = await simulateCase({ bug: 'unsynced-id', nemesis, seed });
        if (valid === 'invalid') failing.push(seed);
      }
      expect(new Set(failing.map((seed) => seed % 3))).toEqual(new Set([1]));
    });
  });

  describe('after SIGTERM', () => {
    const stop = { fault: 'stop', nodes: ['n1'], at: '1s', for: '200ms' };

    it('leaves a doubt if it never ends', async () => {
      const { valid, reason, findings } = await simulateCase({
        bug: 'hangs',
        nemesis: [stop],
        seed: 1,
      });
      expect([valid, reason]).toEqual([
        'unknown',
        expect.stringContaining('had not ended 120 s later'),
      ]);
      expect(findings).toMatchObject([
        { status: 'doubt', cause: 'a process did not end after SIGTERM' },
      ]);
    });

    it.each(['none', 'drains', 'waits-for-clients'])(
      'is valid in the mode %s, and is not killed',
      async (bug) => {
        const { valid, reason, log } = await simulateCase({ bug, nemesis: [stop], seed: 1 });
        expect(valid, reason).toBe('valid');
        expect(log).toContain('exited with code 0');
      },
    );

    it('is killed without a finding while another fault is active', async () => {
      const nemesis = [{ fault: 'pause', nodes: ['n2'], at: '500ms', for: '1s' }, stop];
      const fields = { roles: { store: { nodes: 1 }, peer: { nodes: 1, clients: false } } };
      const {
        findings = [],
        reason,
        log,
      } = await simulateCase({ bug: 'hangs', fields, nemesis, seed: 1 });
      expect(findings.filter(({ kind }) => kind === 'outage')).toEqual([]);
      expect(log, reason).toMatch(/sent SIGTERM\n11\.\d+ \| \[dtest\] killed/);
    });
  });
});
