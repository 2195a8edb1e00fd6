// @module-tag gate
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { isInstalled } from '../../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../../core/testing/temporary-directory.ts';
import { defineSystem, run, tcp } from '../../../index.ts';
import { whyMachineUnsupported } from '../../../worlds/simulator/native/support.ts';
import { formatWhole } from '../../../reports/document/verbose.ts';
import { createRunDocument } from '../../../reports/run-document.ts';

const store = createSuiteDirectory();

it.skipIf(whyMachineUnsupported() !== null || !isInstalled('cc') || !isInstalled('gdb'))(
  'the story of a native program has the stack of its failed call',
  async () => {
    const source = join(import.meta.dirname, '../../campaign/testing/snapshot-store.c');
    await execa('cc', ['-O0', '-g', source, '-o', join(store, 'snapshot-store')]);
    const system = defineSystem({
      name: 'snapshots',
      nodes: 1,
      cwd: store,
      mustSurvive: ['disk'],
      command: ({ port, dataDir }) => ['./snapshot-store', String(port), dataDir, 'careful'],
      client: tcp({ read: 'get {key}', write: 'set {key} {value}' }),
    });
    const nemesis = [{ fault: 'disk:sync-error', at: '300ms', for: '1s' }];
    const result = await run({ system, world: 'sim', nemesis, time: '2s', rate: 40, store });
    expect(formatWhole(createRunDocument(result.run))).toMatch(
      /fdatasync of \/data\/log failed with EIO:\n +serve \(\S+snapshot-store\.c:\d+\)\n +main \(/,
    );
  },
);
