import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { isInstalled } from '../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { campaign } from '../../index.ts';
import { whyMachineUnsupported } from '../../worlds/simulator/native/support.ts';

const store = createSuiteDirectory();
const systems = join(store, 'snapshots.system.mts');
const common = { systems, store, workers: 1, save: 0 };

describe.skipIf(whyMachineUnsupported() !== null || !isInstalled('cc'))(
  'a store with snapshots',
  () => {
    beforeAll(async () => {
      const source = join(import.meta.dirname, 'testing', 'snapshot-store.c');
      await execa('cc', ['-O1', '-Wall', '-Werror', source, '-o', join(store, 'snapshot-store')]);
      writeFileSync(
        systems,
        `import { defineSystem, tcp } from 'dtest';
        export default defineSystem({
          name: 'snapshots', nodes: 1, settings: { mode: 'careful' },
          command: ({ port, dataDir, settings }) => ['./snapshot-store', String(port), dataDir, settings.mode],
          client: tcp({ read: 'get {key}', write: 'set {key} {value}' }),
        });`,
      );
    });

    it('is found within ten seeds if it ignores the error of their sync', async () => {
      const { valid, reason } = await campaign({
        ...common,
        set: { mode: 'careless' },
        nemesis: 'disk:sync-error,kill:one',
        seeds: '1..10',
        failFast: true,
      });
      expect(valid).toBe('invalid');
      expect(reason).toContain('lost write');
    });

    it('passes if it is careful, with errors at most kinds of its calls', async () => {
      const { outcomes, storageCalls = [] } = await campaign({
        ...common,
        nemesis: 'disk:sync-error,disk:full,kill:one',
        seeds: '1..3',
      });
      expect(outcomes.valid).toBe(3);
      const ofStarts = storageCalls.filter(
        ({ kind, errors }) => kind.endsWith('during a start') && errors !== undefined,
      );
      expect(ofStarts.length).toBeGreaterThan(2);
      expect(ofStarts.filter(({ errors }) => errors === 0)).toEqual([]);
    });

    it('meets a stall that holds it in each seed, although it has no lock and no rare event', async () => {
      const { outcomes } = await campaign({
        ...common,
        nemesis: 'ambush:stall',
        nemesisInterval: '1s',
        time: '16s',
        rate: 10,
        seeds: '1..6',
      });
      expect(outcomes.valid).toBe(6);
    });
  },
);
