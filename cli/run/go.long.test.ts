import {
  cpSync,
  existsSync,
  readFileSync,
  readdirSync,
  readlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { isLinux } from '../../core/host/platform.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import type { Results } from '../../core/run/run.ts';
import { bin } from '../testing/installation.ts';

const root = join(import.meta.dirname, '../..');
const scratch = createSuiteDirectory();
const run = 'run --system ./kv.system.ts --nemesis none --seed 1';

function copyExample(name: string) {
  const cwd = join(scratch, name);
  cpSync(join(root, 'examples/go-raft'), cwd, { recursive: true });
  const edit = (file: string, from: string, to: string): void =>
    writeFileSync(join(cwd, file), readFileSync(join(cwd, file), 'utf8').replace(from, to));
  const dtest = (line: string) =>
    execa(process.execPath, [bin, ...line.split(' ')], {
      cwd,
      all: true,
      reject: false,
    });
  const readChecksum = () =>
    /"checksum": ?"\w+"/.exec(readFileSync(join(cwd, 'store/latest/test.json'), 'utf8'))![0];
  return { dtest, edit, readChecksum };
}

/** Finds the processes that have this argument, with their working directories. */
function findProcesses(argument: string): string[] {
  return readdirSync('/proc').flatMap((pid) => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(argument)
        ? readlinkSync(`/proc/${pid}/cwd`)
        : [];
    } catch {
      return [];
    }
  });
}

describe.skipIf(!isLinux() || !isInstalled('go'))('a system with `go`', () => {
  it('runs as local processes', async () => {
    const { stdout } = await copyExample('local').dtest(`${run} --world local --time 1s --json`);
    const { read, write } = (JSON.parse(stdout) as Results).exercised!.operations;
    expect(Math.min(read!, write!)).toBeGreaterThan(0);
  });

  it('gives the same run in another directory, and a replay says if the program has changed', async () => {
    const one = copyExample('a');
    const other = copyExample('a longer name');
    for (const { dtest } of [one, other]) await dtest(`${run} --world sim --time 1s`);
    expect((await one.dtest('replay latest')).all).not.toContain('has changed');
    expect(one.readChecksum()).toBe(other.readChecksum());
    one.edit('raft.go', 'leading', 'elected');
    expect((await one.dtest('replay latest')).all).toMatch(/the Go program [^]* has changed/);
    expect(one.readChecksum()).not.toBe(other.readChecksum());
  });

  it('leaves no process and no file after SIGKILL', async () => {
    const { dtest, edit } = copyExample('killed');
    const mark = crypto.randomUUID();
    edit('kv.system.ts', '`-data=${dataDir}`', `'${mark}'`);
    const child = dtest(`${run} --world sim --time 30m`);
    await expect.poll(() => findProcesses(mark)).toHaveLength(3);
    const [directory = ''] = findProcesses(mark);
    expect(directory).toContain('dtest-go-');
    child.kill('SIGKILL');
    await expect.poll(() => [findProcesses(mark), existsSync(directory)]).toEqual([[], false]);
  });
});
