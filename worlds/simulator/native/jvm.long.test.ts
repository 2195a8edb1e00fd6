import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { isInstalled } from '../../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../../core/testing/temporary-directory.ts';
import { runAlone } from '../linux/run-alone.ts';
import { createNativeGuest } from './guest.ts';
import { whyMachineUnsupported } from './support.ts';

const cwd = createSuiteDirectory();
const canRun = whyMachineUnsupported() === null && isInstalled('cc') && isInstalled('javac');

function simulate(...options: readonly string[]) {
  const command = (): string[] => ['java', ...options, '-cp', cwd, 'Spin'];
  return runAlone(createNativeGuest(), 1, { cwd, command });
}

describe.skipIf(!canRun)('a Java thread that spins', () => {
  beforeAll(async () => {
    await execa('javac', ['-d', cwd, join(import.meta.dirname, 'testing/Spin.java')]);
  });

  it('is preempted repeatably with -Xbatch', () => {
    expect(simulate('-Xbatch')).toMatchObject({ code: 0, log: simulate('-Xbatch').log });
  });

  it('is refused with its stack while the interpreter counts its rounds', () => {
    expect(() => simulate()).toThrow(/try the option -Xbatch.*at Spin.awaitTurn\n +at Spin.main$/s);
  });
});
