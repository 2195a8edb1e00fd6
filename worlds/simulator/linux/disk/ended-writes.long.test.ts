// What a power loss leaves of a write whose process has ended during its sync.
// real-file-systems.long.test.ts shows what Linux leaves.
// @module-tag gate
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { isLinux } from '../../../../core/host/platform.ts';
import { rngOf } from '../../../../core/math/rng.ts';
import { defaultElectionMs } from '../../../../core/simulation/environment.ts';
import { isInstalled } from '../../../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../../../core/testing/temporary-directory.ts';
import { createLaunch } from '../../../../core/system/defaults.ts';
import { defaultEnvironment } from '../../environment.ts';
import { buildForSimulator } from '../../go/build.ts';
import { createGoGuest } from '../../go/guest.ts';
import { createNativeGuest } from '../../native/guest.ts';
import { whyMachineUnsupported } from '../../native/support.ts';
import { createSimulation } from '../../virtual-time.ts';
import type { FileSystem } from '../files/file-system.ts';
import { virtualPaths } from '../files/initial-files.ts';
import type { RegularFile } from '../files/inodes.ts';
import type { Guest } from '../guest.ts';
import type { LinuxMachine } from '../machine.ts';
import { createLinuxMachines } from '../machines.ts';
import { Backlog } from '../network/backlog.ts';

const cwd = createSuiteDirectory();
const seeds = [1, 2, 3, 4, 5, 6, 7, 8];

interface Case {
  readonly createGuest: () => Guest;
  readonly command: readonly string[];
  /** Whether the fault at the beginning of the sync is a power loss, and not a kill. */
  readonly losesPower?: boolean;
}

/** Ends the process at its first sync, unless it exits before. Then the machine loses power. */
async function isKept({ createGuest, command, losesPower = false }: Case, seed: number) {
  const time = createSimulation();
  const guest = createGuest();
  let files!: FileSystem;
  let hasCrashed = false;
  const install: Guest['install'] = (own, installation) => {
    files = own;
    guest.install(own, installation);
  };
  using created = createLinuxMachines({
    time,
    nodes: ['n1'],
    launch: createLaunch({ ports: [], image: { kind: 'host' }, cwd, command: () => command }),
    settings: {},
    conditions: defaultEnvironment,
    rng: rngOf(seed),
    guests: { facts: {}, getGuest: () => ({ ...guest, install }) },
    transmit: (_from, _to, deliver) => deliver(),
    backlog: new Backlog(time),
    electionMs: defaultElectionMs,
    onEvent(own, { kind }) {
      if (kind !== 'syncing') return;
      hasCrashed = true;
      own.crash({ why: 'the test', losesPower, staysDown: true });
    },
  });
  const machine = created.machines[0] as LinuxMachine;
  const isOver = (): boolean => hasCrashed || machine.getExit() !== undefined;
  machine.boot();
  while (!isOver()) time.step();
  expect(machine.getExit()?.code ?? 0).toBe(0);
  await machine.losePower();
  const file = files.locate(files.root, '/data/log').inode as RegularFile | undefined;
  return file?.content.read(0, Infinity).toString() === 'x'.repeat(4096);
}

async function isAlwaysKept(given: Case): Promise<boolean> {
  for (const seed of seeds) if (!(await isKept(given, seed))) return false;
  return true;
}

describe.skipIf(whyMachineUnsupported() !== null || !isInstalled('cc'))('a native write', () => {
  const createGuest = (): Guest => createNativeGuest();

  beforeAll(async () => {
    const source = join(import.meta.dirname, 'testing/one-write.c');
    await execa('cc', ['-D_GNU_SOURCE', '-Wall', '-Werror', source, '-o', 'one-write'], { cwd });
  });

  it.each([
    ['O_DSYNC', true],
    ['O_SYNC', true],
    ['aio', true],
    ['fdatasync', false],
  ])('with %s is durable when its process has ended: %s', async (method, isDurable) => {
    expect(await isAlwaysKept({ createGuest, command: ['./one-write', method] })).toBe(isDurable);
  });

  it('with O_DSYNC can be lost if the power fails during its sync', async () => {
    const command = ['./one-write', 'O_DSYNC'];
    expect(await isAlwaysKept({ createGuest, command, losesPower: true })).toBe(false);
  });
});

describe.skipIf(!isLinux() || !isInstalled('go'))('a write of Go with O_SYNC', () => {
  const source = { directory: cwd, path: 'main.go' };
  const createGuest = (): Guest => createGoGuest(buildForSimulator(source).path);
  const command = [virtualPaths.program];

  beforeAll(() => {
    writeFileSync(
      join(cwd, 'main.go'),
      `package main
      import ("bytes"; "os")
      func main() {
        file, _ := os.OpenFile("/data/log", os.O_WRONLY|os.O_CREATE|os.O_SYNC, 0o600)
        file.Write(bytes.Repeat([]byte("x"), 4096))
      }`,
    );
  });

  it('is durable after a kill during its sync, but not after a power loss', async () => {
    expect(await isAlwaysKept({ createGuest, command })).toBe(true);
    expect(await isAlwaysKept({ createGuest, command, losesPower: true })).toBe(false);
  });
});
