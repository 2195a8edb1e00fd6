// @module-tag gate
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { buildOrdinaryProgram, findToolchain } from '../../../core/host/go-build.ts';
import { isLinux } from '../../../core/host/platform.ts';
import { isInstalled } from '../../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../../core/testing/temporary-directory.ts';
import { buildForSimulator } from './build.ts';
import { createGoGuest } from './guest.ts';
import { createOverlay } from './overlay.ts';
import { expectConformance } from './testing/conformance.ts';
import { sequences } from '../linux/testing/call-scripts.ts';
import { compareWithLinux } from '../linux/testing/compare-with-linux.ts';
import { runAlone } from '../linux/run-alone.ts';
import { createNativeGuest } from '../native/guest.ts';
import { whyMachineUnsupported } from '../native/support.ts';

const directory = join(import.meta.dirname, 'testing');
const example = join(import.meta.dirname, '../../../examples/go-raft');
const scratch = createSuiteDirectory();

afterEach(() => void vi.unstubAllEnvs());

it.skipIf(!isLinux() || !isInstalled('go'))(
  'a program observes the same on Linux and in the simulator',
  () => expectConformance('go'),
);

describe.skipIf(!isLinux() || !isInstalled('go'))('random system calls', () => {
  const source = { directory, path: './calls' };
  const first = 100 * Number(process.env.DTEST_PROPERTY_SEED ?? 0);
  const seeds = Array.from({ length: 60 }, (_, index) => first + index);

  it.each(Object.keys(sequences) as (keyof typeof sequences)[])(
    'have the results of Linux: %s',
    (kind) => {
      const interpreter = {
        executable: buildOrdinaryProgram(source).path,
        guest: createGoGuest(buildForSimulator(source).path),
      };
      expect(compareWithLinux(interpreter, kind, seeds)[0]).toBeUndefined();
    },
  );
});

describe.skipIf(!isLinux() || !isInstalled('go'))('the Go sources', () => {
  it('are formatted, and the programs pass go vet', async () => {
    const gofmt = join(findToolchain({ directory, path: '.' }).root, 'bin/gofmt');
    expect((await execa(gofmt, ['-d', import.meta.dirname, example])).stdout).toBe('');
    for (const cwd of [directory, example]) await execa('go', ['vet', './...'], { cwd });
    for (const test of ['self-test', 'race-test'])
      await execa('go', ['vet', `../guest/${test}/main.go`], { cwd: directory });
  });

  it('are not applied to a runtime in which an edit does not match', () => {
    const toolchain = findToolchain({ directory, path: '.' });
    const text = readFileSync(join(toolchain.root, 'src/runtime/proc.go'), 'utf8');
    mkdirSync(join(scratch, 'src/runtime'), { recursive: true });
    writeFileSync(join(scratch, 'src/runtime/proc.go'), text.replace('func wakep(', 'func wake('));
    expect(() => createOverlay({ ...toolchain, root: scratch })).toThrow(
      /proc\.go has no match for .*wakep.*--world local/,
    );
  });

  it('are not built with coverage of the standard library', () => {
    const flag = '-coverpkg=all';
    vi.stubEnv('GOFLAGS', flag);
    expect(() => buildForSimulator({ directory, path: './calls' })).toThrow(flag);
  });

  it.skipIf(whyMachineUnsupported() !== null)(
    'of a program that needs cgo are built for the native guest',
    () => {
      const { path, hasOverlay } = buildForSimulator({ directory, path: './cgo' });
      expect(hasOverlay).toBe(false);
      expect(runAlone(createNativeGuest({ executable: path }), 1).code).toBe(0);
    },
  );
});
