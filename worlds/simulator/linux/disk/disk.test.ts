import { afterAll, describe, expect, it } from 'vitest';
import type { FileSystemRules } from '../../../../core/simulation/environment.ts';
import { type Rng, rngOf } from '../../../../core/math/rng.ts';
import { createSuiteDirectory } from '../../../../core/testing/temporary-directory.ts';
import { pageBytes } from '../abi.ts';
import { CallError } from '../errors.ts';
import { ContentStore } from '../files/content.ts';
import { Directory, type RegularFile } from '../files/inodes.ts';
import { drawLossChoices, sectorBytes } from './loss-choices.ts';
import { drawSequence, readTree, runSequence } from './testing/crash-sequences.ts';
import { type MountedModel, mountModel } from './testing/mount-model.ts';

const store = new ContentStore(createSuiteDirectory());
const seeds = Array.from({ length: 150 }, (_, seed) => seed);

afterAll(() => store[Symbol.dispose]());

const mount = (rules: FileSystemRules) => mountModel(store, rules);

/** Changes a file at random. The reference is a copy of each version since the last sync began. */
function writeAtRandom({ disk, sync, create }: MountedModel, rng: Rng) {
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
function listOutcomes(rules: FileSystemRules, act: (mounted: MountedModel) => void) {
  const all = new Set<string | undefined>();
  const onExt4 = new Set<string | undefined>();
  for (const seed of seeds) {
    const mounted = mount(rules);
    act(mounted);
    mounted.losePower(drawLossChoices(rngOf(seed)));
    all.add(mounted.read('file'));
    if (!mounted.damages.some(({ needsPosix }) => needsPosix)) onExt4.add(mounted.read('file'));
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
    for (const seed of seeds.slice(0, 60)) {
      const mounted = mount(rules);
      const { file, versions } = writeAtRandom(mounted, rngOf(seed));
      mounted.losePower(drawLossChoices(rngOf(seed, 'power')));
      const left = file.content.read(0, Infinity);
      expect(left.length).toBeGreaterThanOrEqual(Math.min(...versions.map(({ length }) => length)));
      for (let at = 0; at < left.length; at += sectorBytes) {
        const getSector = (bytes: Buffer) =>
          Buffer.concat([bytes.subarray(at)], Math.min(sectorBytes, left.length - at)).toString(
            'hex',
          );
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
    for (const seed of seeds.slice(0, 60)) {
      const rng = rngOf(seed);
      const { files, at, sync, losePower, damages } = mount(rules);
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
      losePower(drawLossChoices(rng));
      if (damages.some(({ needsPosix }) => needsPosix)) reordered++;
      else expect(versions).toContainEqual(listNames(files.root));
    }
    expect(reordered > 0).toBe(rules === 'posix');
  });
});

/** Replaces `/file` by a synced file, without a sync of the directory, and returns a clean log. */
function replaceFile({ create, sync, files, at, wait }: MountedModel) {
  const log = create('log', '-');
  create('file', 'o');
  create('next', 'n');
  sync('all');
  wait(50);
  files.rename(at('next'), at('file'), 'replace');
  return log;
}

function overwriteDirectly({ create, sync, disk }: MountedModel) {
  const file = create('file', 'o');
  create('other', '-');
  sync('all');
  disk.writeDirectly(file, 0, Buffer.from('n'));
  return file;
}

/** Overwrites `/file` directly, and then makes a synchronous write to another file. */
function writeOther(flags: 'O_DSYNC' | 'O_DIRECT | O_DSYNC' | 'O_DIRECT | O_SYNC', offset: number) {
  return (mounted: MountedModel): void => {
    const { disk, at, sync } = mounted;
    overwriteDirectly(mounted);
    const other = at('other').inode as RegularFile;
    const options = { range: [offset, offset + 1], isDataOnly: flags.endsWith('DSYNC') } as const;
    if (flags === 'O_DSYNC') {
      disk.write(other, offset, Buffer.from('+'));
      sync(other, options);
    } else {
      sync(other, { ...options, directWrite: disk.writeDirectly(other, offset, Buffer.from('+')) });
    }
  };
}

function syncLog(offset: number | undefined, isDataOnly: boolean, afterMs = 50) {
  return (mounted: MountedModel): void => {
    const log = replaceFile(mounted);
    mounted.wait(afterMs);
    if (offset !== undefined) mounted.disk.write(log, offset, Buffer.from('+'));
    mounted.sync(log, { isDataOnly });
  };
}

it.each<[string, (mounted: MountedModel) => void, (string | undefined)[], (string | undefined)[]]>([
  ['a new file', ({ create }) => void create('file', 'x'), [undefined, '', 'x', '\0'], []],
  ['a synced file', ({ create, sync }) => sync(create('file', 'x')), ['x'], [undefined]],
  [
    'a file after 32 s',
    ({ create, wait }) => {
      create('file', 'x');
      wait(32_000);
    },
    ['x'],
    [],
  ],
  [
    'an append within a block',
    ({ create, sync, disk }) => {
      const file = create('file', 'o');
      sync('all');
      disk.write(file, 1, Buffer.from('n'));
    },
    ['o', 'on', 'o\0'],
    [],
  ],
  [
    'a truncation within a block',
    ({ create, sync, disk }) => {
      const file = create('file', 'ab');
      sync('all');
      disk.resize(file, 1);
    },
    ['ab', 'a', 'a\0'],
    [],
  ],
  [
    'a truncation that is followed by an extension',
    ({ create, sync, disk }) => {
      const file = create('file', 'ab');
      sync('all');
      disk.resize(file, 1);
      disk.resize(file, 3);
    },
    ['ab', 'a', 'a\0', 'a\0\0'],
    [],
  ],
  [
    'a replacement of which only the directory was synced',
    ({ create, sync, files, at }) => {
      create('file', 'o');
      sync('all');
      create('next', 'n');
      files.rename(at('next'), at('file'), 'replace');
      sync(files.root);
    },
    ['', '\0', 'n'],
    [],
  ],
  ['a rename before an fsync of a clean file', syncLog(undefined, false), ['o', 'n'], []],
  ['a rename before an fdatasync of an overwrite', syncLog(0, true), ['o', 'n'], []],
  ['a rename before an fsync of an overwrite', syncLog(0, false), ['n'], ['o']],
  ['a rename just before an overwrite of an old file', syncLog(0, false, 1), ['n'], ['o']],
  [
    'a rename between two overwrites in one tick',
    ({ create, sync, files, at, disk, wait }) => {
      const log = create('log', '-');
      create('file', 'o');
      create('next', 'n');
      sync('all');
      wait(50);
      disk.write(log, 0, Buffer.from('1'));
      files.rename(at('next'), at('file'), 'replace');
      disk.write(log, 0, Buffer.from('2'));
      sync(log);
    },
    ['o', 'n'],
    [],
  ],
  ['a direct overwrite', (mounted) => void overwriteDirectly(mounted), ['o', 'n'], []],
  [
    'a direct overwrite after a failed sync and a good one',
    (mounted) => {
      const file = overwriteDirectly(mounted);
      mounted.disk.failSync(file, mounted.disk.beginSync(file), true);
      mounted.sync(file);
    },
    ['n'],
    [],
  ],
  ['a rename before an fdatasync of an append', syncLog(1, true), ['n'], ['o']],
  [
    'a file after the sync of another directory',
    ({ create, sync, files, at }) => {
      files.link(at('other'), new Directory(0o700));
      create('file');
      sync(at('other').inode!);
    },
    ['', undefined],
    [],
  ],
])(
  'a power loss leaves of %s what Linux can, and more only by POSIX',
  (_, act, linux, posixOnly) => {
    expect(listOutcomes('ext4', act)).toEqual({ all: new Set(linux), onExt4: new Set(linux) });
    const { all, onExt4 } = listOutcomes('posix', act);
    expect(all).toEqual(new Set([...linux, ...posixOnly]));
    expect(onExt4).toEqual(new Set(linux));
  },
);

it.each([
  ['overwrite', 'O_DIRECT | O_DSYNC', ['o', 'n']],
  ['overwrite', 'O_DIRECT | O_SYNC', ['n']],
  ['overwrite', 'O_DSYNC', ['n']],
  ['append', 'O_DIRECT | O_DSYNC', ['n']],
] as const)(
  'after an %s of another file with %s, a direct overwrite can be %j',
  (kind, flags, left) => {
    const act = writeOther(flags, kind === 'append' ? 1 : 0);
    expect(listOutcomes('ext4', act).all).toEqual(new Set(left));
    expect(listOutcomes('posix', act).all).toEqual(new Set(['o', 'n']));
  },
);

it.each<[string, (mounted: MountedModel) => void, (string | undefined)[]]>([
  [
    'the sync of another file saves a direct overwrite',
    (mounted) => {
      overwriteDirectly(mounted);
      mounted.sync(mounted.at('other').inode!, { isDataOnly: true });
    },
    ['o', 'n'],
  ],
  [
    'a commit saves a direct append',
    ({ create, sync, files, at, disk }) => {
      disk.writeDirectly(create('next'), 0, Buffer.from('n'));
      files.rename(at('next'), at('file'), 'replace');
      sync(files.root);
    },
    ['', '\0', 'n'],
  ],
])('%s, although POSIX does not promise that', (_, act, posix) => {
  expect(listOutcomes('ext4', act).all).toEqual(new Set(['n']));
  expect(listOutcomes('posix', act).all).toEqual(new Set(posix));
});

it('an append cannot survive a rename that came before it and is lost', () => {
  const outcomes = seeds.map((seed) => {
    const mounted = mount('ext4');
    mounted.disk.write(replaceFile(mounted), 1, Buffer.from('+'));
    mounted.losePower(drawLossChoices(rngOf(seed)));
    return `${mounted.read('file')}${mounted.read('log')}`;
  });
  expect(new Set(outcomes)).toEqual(new Set(['o-', 'n-', 'n-+', 'n-\0']));
});

it.each([
  [false, ['', '\0', 'x']],
  [true, ['x']],
])('a file that moves onto the disk is safe only if it was synced (%s)', (isSynced, outcomes) => {
  const { all } = listOutcomes('ext4', ({ disk, files, at, create, sync }) => {
    disk.classify = (path) => (path.startsWith('/tmp') ? 'other' : 'data');
    files.link(at('tmp'), new Directory(0o700));
    const file = create('tmp/next', 'x');
    if (isSynced) sync(file);
    files.rename(at('tmp/next'), at('file'), 'replace');
    sync(files.root);
  });
  expect(all).toEqual(new Set(outcomes));
});

function overwriteTwoPages({ create, sync, disk }: MountedModel) {
  const file = create('file', 'o'.repeat(pageBytes + 1));
  sync('all');
  for (const offset of [0, pageBytes]) disk.write(file, offset, Buffer.from('n'));
  return file;
}

const getEnds = (text = '') => text.slice(0, 1) + text.slice(-1);

it('the sync of a range saves its whole pages, and no other', () => {
  const { all } = listOutcomes('ext4', (mounted) =>
    mounted.sync(overwriteTwoPages(mounted), { range: [10, 20] }),
  );
  expect([...all].map(getEnds).sort()).toEqual(['nn', 'no']);
});

describe('a failed sync', () => {
  function failSync(evicts: boolean) {
    const mounted = mount('ext4');
    const file = overwriteTwoPages(mounted);
    const sync = mounted.disk.beginSync(file);
    mounted.disk.write(file, pageBytes, Buffer.from('l'));
    mounted.disk.failSync(file, sync, evicts);
    return { ...mounted, file };
  }
  const lostByte = {
    cause: 'failed sync',
    path: '/file',
    range: [0, 1],
    lost: [{ offset: 0, bytes: Buffer.from('n') }],
  };

  it('loses the pages that it has covered at once, if they are evicted', () => {
    const { read, damages } = failSync(true);
    expect(getEnds(read('file'))).toBe('ol');
    expect(damages).toMatchObject([lostByte]);
  });

  it('leaves its pages readable until a power loss, although a later sync succeeds', () => {
    const { read, damages, sync, losePower, wait } = failSync(false);
    sync('all');
    wait(40_000);
    expect([getEnds(read('file')), damages]).toEqual(['nl', []]);
    losePower(drawLossChoices(rngOf(1)));
    expect(getEnds(read('file'))).toBe('ol');
    expect(damages).toMatchObject([lostByte]);
  });

  it.each<[string, (disk: MountedModel['disk'], file: RegularFile) => unknown, string]>([
    ['a direct read', (disk, file) => disk.bypassCache(file, [0, 2 * pageBytes]), 'ol'],
    ['a direct write', (disk, file) => disk.writeDirectly(file, 512, Buffer.alloc(512)), 'ol'],
    ['an eviction', (disk, file) => disk.dropCache(file, [0, Infinity]), 'ol'],
    ['an eviction of half a page', (disk, file) => disk.dropCache(file, [0, 2048]), 'nl'],
  ])('shows what the device has only if a page is bypassed or evicted: %s', (_, act, ends) => {
    const { disk, file, read } = failSync(false);
    act(disk, file);
    expect(getEnds(read('file'))).toBe(ends);
  });

  it('loses nothing of a page that is written and synced again', () => {
    const { disk, file, read, damages, sync, losePower } = failSync(false);
    disk.write(file, 2000, Buffer.from('r'));
    sync(file);
    losePower(drawLossChoices(rngOf(1)));
    expect([getEnds(read('file')), damages]).toEqual(['nl', []]);
  });
});

it('the events of a power loss cover every byte that it has changed, and contain what was lost', () => {
  for (const seed of seeds) {
    const mounted = runSequence(store, drawSequence(store, rngOf(seed)));
    const before = readTree(mounted);
    mounted.disk.record = () => undefined;
    mounted.losePower(drawLossChoices(rngOf(seed)));
    const after = readTree(mounted);
    for (const [path, old] of before) {
      const now = after.get(path);
      const inode = mounted.at(path.split('/', 2).join('/')).inode && mounted.at(path).inode;
      // A file with several names is reported under one of them.
      const own = mounted.damages.filter((damage) =>
        [path, inode?.getPath()].includes(damage.path),
      );
      if (now === undefined || now?.length !== old?.length)
        expect(own, `seed ${seed}`).not.toEqual([]);
      const uncovered = old?.findIndex(
        (byte, at) =>
          byte !== 0 &&
          byte !== now?.[at] &&
          !own.some(
            ({ range: [from, to], lost }) =>
              from <= at &&
              at < to &&
              lost.some(({ offset, bytes }) => bytes[at - offset] === byte),
          ),
      );
      expect(uncovered ?? -1, `seed ${seed}`).toBe(-1);
    }
  }
});
