import { afterAll, describe, expect, it } from 'vitest';
import type { FileSystemRules } from '../../../../core/simulation/conditions.ts';
import { type Rng, rngOf } from '../../../../core/math/rng.ts';
import { createSuiteDirectory } from '../../../../core/testing/temporary-directory.ts';
import { createSimulation } from '../../virtual-time.ts';
import { pageBytes } from '../abi.ts';
import { CallError } from '../errors.ts';
import { ContentStore } from '../files/content.ts';
import { FileSystem } from '../files/file-system.ts';
import { Directory, RegularFile } from '../files/inodes.ts';
import { Disk } from './disk.ts';
import { sectorBytes } from './unsynced-content.ts';

const store = new ContentStore(createSuiteDirectory());
const seeds = Array.from({ length: 60 }, (_, seed) => seed);

afterAll(() => store[Symbol.dispose]());

function mount(rules: FileSystemRules) {
  const time = createSimulation();
  const disk = new Disk(time, rules);
  const files = new FileSystem({ store, disk, getWallMs: () => 0, onChange: () => undefined });
  const at = (path: string) => files.locate(files.root, path);
  return {
    disk,
    files,
    at,
    sync: (...scope: Parameters<Disk['beginSync']>) => disk.endSync(disk.beginSync(...scope)),
    read: (path: string) =>
      (at(path).inode as RegularFile | undefined)?.content.read(0, Infinity).toString(),
    create: (path: string, text = '') => {
      const file = files.createFile(0o600);
      files.link(at(path), file);
      if (text !== '') disk.write(file, 0, Buffer.from(text));
      return file;
    },
    wait: (seconds: number) => {
      time.after(seconds * 1e9, () => undefined);
      while (time.nowNs() < seconds * 1e9) time.step();
    },
  };
}

type Mounted = ReturnType<typeof mount>;

/** Changes a file at random. The reference is a copy of each version since the last sync began. */
function writeAtRandom({ disk, sync, create }: Mounted, rng: Rng) {
  const file = create('file');
  sync('all');
  let versions: Buffer[] = [Buffer.alloc(0)];
  for (let step = 1; step <= 8; step++) {
    const begun = rng.float() < 0.3 ? disk.beginSync(file) : undefined;
    const old = versions.at(-1)!;
    const from = rng.int(0, old.length + 200);
    if (rng.float() < 0.2) disk.resize(file, from);
    else disk.write(file, from, Buffer.alloc(rng.int(1, 5000), step));
    if (begun) disk.endSync(begun);
    versions = [...(begun ? [old] : versions), file.content.read(0, Infinity)];
  }
  return { file, versions };
}

/** Returns what `/file` can hold after a power loss, and which of that was said to be possible on ext4. */
function listOutcomes(rules: FileSystemRules, act: (mounted: Mounted) => void) {
  const all = new Set<string | undefined>();
  const onExt4 = new Set<string | undefined>();
  for (const seed of seeds) {
    const mounted = mount(rules);
    act(mounted);
    const damages = mounted.disk.losePower(rngOf(seed));
    all.add(mounted.read('file'));
    if (damages.every(({ isPossibleOnExt4 }) => isPossibleOnExt4)) onExt4.add(mounted.read('file'));
  }
  return { all, onExt4 };
}

function listNames(directory: Directory): string[] {
  return [...directory.list()]
    .flatMap(([name, inode]) => [
      `${name} ${String(inode.number)}`,
      ...(inode instanceof Directory ? listNames(inode).map((below) => `${name}/${below}`) : []),
    ])
    .sort();
}

describe.each(['ext4', 'posix'] as const)('after a power loss under the rules of %s', (rules) => {
  it('each sector is as it was at some time since the last sync began', () => {
    const outcomes = new Set();
    for (const seed of seeds) {
      const mounted = mount(rules);
      const { file, versions } = writeAtRandom(mounted, rngOf(seed));
      mounted.disk.losePower(rngOf(seed, 'power'));
      const left = file.content.read(0, Infinity);
      expect(left.length).toBeGreaterThanOrEqual(Math.min(...versions.map(({ length }) => length)));
      for (let at = 0; at < left.length; at += sectorBytes) {
        const getSector = (bytes: Buffer) =>
          Buffer.concat([bytes.subarray(at)], sectorBytes).toString('hex');
        expect(versions.map(getSector)).toContain(getSector(left));
      }
      outcomes.add(Math.sign(versions.findIndex((version) => version.equals(left))));
      expect(mounted.disk.hasUnsyncedData()).toBe(false);
    }
    // Torn, dropped and kept.
    expect(outcomes).toEqual(new Set([-1, 0, 1]));
  });

  it('the names are as they were at some time since the last sync, or the damage says otherwise', () => {
    let reordered = 0;
    for (const seed of seeds) {
      const rng = rngOf(seed);
      const { disk, files, at, sync } = mount(rules);
      const pick = () => at(rng.pick(['a', 'b', 'c', 'a/x', 'b/x']));
      let versions: string[][] = [];
      for (let step = 0; step < 40; step++) {
        const inode = Object.assign(rng.pick([files.createFile(0o600), new Directory(0o700)]), {
          number: step,
        });
        try {
          rng.pick([
            () => files.link(pick(), inode),
            () => files.rename(pick(), pick(), rng.pick(['replace', 'exchange'])),
            () => files.unlink(pick()),
            () => files.removeDirectory(pick()),
          ])();
        } catch (error) {
          expect(error).toBeInstanceOf(CallError);
        }
        if (step === 15) sync('all');
        versions = [...(step === 15 ? [] : versions), listNames(files.root)];
      }
      if (disk.losePower(rng).some(({ isPossibleOnExt4 }) => !isPossibleOnExt4)) reordered++;
      else expect(versions).toContainEqual(listNames(files.root));
    }
    expect(reordered > 0).toBe(rules === 'posix');
  });
});

it.each<[string, (mounted: Mounted) => void, (string | undefined)[], (string | undefined)[]]>([
  ['a new file', ({ create }) => void create('file', 'x'), [undefined, '', 'x'], ['\0']],
  ['a synced file', ({ create, sync }) => sync(create('file', 'x')), ['x'], [undefined]],
  [
    'a file after 7 s',
    ({ create, wait }) => {
      create('file', 'x');
      wait(7);
    },
    ['', 'x'],
    [undefined, '\0'],
  ],
  [
    'a file after 32 s',
    ({ create, wait }) => {
      create('file', 'x');
      wait(32);
    },
    ['x'],
    [],
  ],
  [
    'an unsynced replacement',
    ({ create, sync, files, at }) => {
      create('file', 'o');
      sync('all');
      create('next', 'n');
      files.rename(at('next'), at('file'), 'replace');
    },
    ['o', 'n'],
    ['', '\0'],
  ],
  [
    'a file after the sync of another directory',
    ({ create, sync, files, at }) => {
      files.link(at('other'), new Directory(0o700));
      create('file');
      sync(at('other').inode!);
    },
    [''],
    [undefined],
  ],
])('a power loss leaves of %s what ext4 can, and more only by POSIX', (_, act, ext4, posixOnly) => {
  expect(listOutcomes('ext4', act)).toEqual({ all: new Set(ext4), onExt4: new Set(ext4) });
  expect(listOutcomes('posix', act)).toEqual({
    all: new Set([...ext4, ...posixOnly]),
    onExt4: new Set(ext4),
  });
});

function overwriteTwoPages({ create, sync, disk }: Mounted) {
  const file = create('file', 'o'.repeat(pageBytes + 1));
  sync('all');
  for (const offset of [0, pageBytes]) disk.write(file, offset, Buffer.from('n'));
  return file;
}

const getEnds = (text = '') => text.slice(0, 1) + text.slice(-1);

it('the sync of a range saves no other page', () => {
  const { all } = listOutcomes('ext4', (mounted) =>
    mounted.sync(overwriteTwoPages(mounted), [pageBytes, 2 * pageBytes]),
  );
  expect([...all].map(getEnds).sort()).toEqual(['nn', 'on']);
});

it('a failed sync loses only the pages that it has covered, and the next one succeeds', () => {
  const mounted = mount('ext4');
  const { disk, read } = mounted;
  const file = overwriteTwoPages(mounted);
  const sync = disk.beginSync(file);
  disk.write(file, pageBytes, Buffer.from('l'));
  disk.fault = { ...disk.fault, failingSyncs: 1 };
  expect(disk.failSync(sync)).toBe(true);
  expect(getEnds(read('file'))).toBe('ol');
  expect(disk.failSync(disk.beginSync(file))).toBe(false);
});
