// Draws sequences of storage calls, and decides whether the model can leave what a real crash has left.
import type { Rng } from '../../../../../core/math/rng.ts';
import { alignDown, pageBytes } from '../../abi.ts';
import { CallError } from '../../errors.ts';
import type { ContentStore } from '../../files/content.ts';
import { Directory, RegularFile } from '../../files/inodes.ts';
import type { SyncOptions } from '../disk.ts';
import { type ContentChoices, sectorBytes } from '../loss-choices.ts';
import { type MountedModel, mountModel } from './mount-model.ts';

/**
 * One call of crash-images.py. `writeback` and `commit` provoke what the kernel may do at any time, so
 * they are not applied to the model. Neither is `kill-writer`, whose `length` is its delay in milliseconds.
 */
export interface Step {
  readonly call: keyof typeof weights | 'syncfs' | 'read' | 'drop' | 'kill-writer';
  readonly path?: string;
  readonly to?: string;
  readonly offset?: number;
  readonly length?: number;
  readonly byte?: number;
  readonly sync?: '' | 'data' | 'all';
  readonly waits?: boolean;
  /** Whether a read uses `O_DIRECT`. The call `direct` is such a write. */
  readonly isDirect?: boolean;
  /** Whether the device fails all writes to the file's blocks during the call. */
  readonly fails?: boolean;
}

/** The content of each file by its path, and null for each directory. */
export type Tree = ReadonlyMap<string, Buffer | null>;

const weights = {
  write: 12,
  sync: 5,
  direct: 5,
  writeback: 4,
  create: 3,
  rename: 3,
  truncate: 3,
  commit: 3,
  store: 2,
  allocate: 2,
  mkdir: 1,
  exchange: 1,
  link: 1,
  unlink: 1,
  wait: 1,
} as const;
const calls = Object.entries(weights).flatMap(([call, weight]) =>
  Array.from({ length: weight }, () => call as Step['call']),
);
const directories = ['d', 'e'];
const filePaths = ['a', 'b', 'c', 'd/a', 'e/a'];
/** Longer than a tick of the clock that gives files their times. */
const waitMs = 12;

function afterSavedFile(length: number, ...steps: Step[]): Step[] {
  return [
    { call: 'create', path: 'a' },
    { call: 'write', path: 'a', length, byte: 1, sync: '' },
    { call: 'syncfs' },
    ...steps,
  ];
}

/** Sequences whose results are surprising, and that few seeds draw. */
export const rareSequences: readonly Step[][] = [
  // ext4 records the size of the first append, but not the end of the synced page.
  afterSavedFile(
    100,
    { call: 'write', path: 'a', offset: 2000, length: 50, byte: 2, sync: '' },
    { call: 'write', path: 'a', offset: 5000, length: 50, byte: 3, sync: '' },
    { call: 'write', path: 'a', length: 50, byte: 4, sync: 'all' },
  ),
  // XFS commits a truncation without writing the page in which it ends.
  afterSavedFile(
    4000,
    { call: 'write', path: 'a', offset: 1000, length: 2000, byte: 2, sync: '' },
    { call: 'truncate', path: 'a', length: 2000 },
    { call: 'commit' },
  ),
  // What it has cut off then returns if a later page is saved.
  afterSavedFile(
    4000,
    { call: 'truncate', path: 'a', length: 2000 },
    { call: 'commit' },
    { call: 'write', path: 'a', offset: 5000, length: 50, byte: 2, sync: 'data' },
  ),
];

/** Draws some calls that are made durable, and then those that the crash can affect. */
export function drawSequence(store: ContentStore, rng: Rng): Step[] {
  const model = mountModel(store, 'ext4');
  const steps: Step[] = [];
  const add = (step: Step | undefined): void => {
    if (step === undefined || (step.to !== undefined && step.to === step.path)) return;
    try {
      runStep(model, step);
      steps.push(step);
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
    }
  };
  const addUntil = (count: number): void => {
    while (steps.length < count) add(drawStep(model, rng, steps.length + 1));
  };
  add({ call: 'mkdir', path: 'd' });
  add({ call: 'create', path: 'a' });
  addUntil(rng.int(2, 10));
  add({ call: 'syncfs' });
  addUntil(steps.length + rng.int(1, 14));
  return steps;
}

function drawStep({ files }: MountedModel, rng: Rng, byte: number): Step | undefined {
  const call = rng.pick(calls);
  const names = [...files.root.walkNames()].map(([name, inode]) => [name.slice(1), inode] as const);
  const [path, inode] = rng.pick([['.', files.root] as const, ...names]);
  const drawLength = (): number => rng.pick([rng.int(1, 300), rng.int(1, 9000), pageBytes]);
  if (call === 'commit') return { call };
  if (call === 'wait') return { call, length: waitMs };
  if (call === 'create') return { call, path: rng.pick(filePaths) };
  if (call === 'mkdir') return { call, path: rng.pick(directories) };
  if (call === 'sync') return { call, path, sync: rng.pick(['data', 'all']) };
  if (!(inode instanceof RegularFile))
    return call === 'rename' ? { call, path, to: rng.pick(directories) } : undefined;
  const { size } = inode.content;
  const offset = rng.pick([size, size, 0, rng.int(0, size), rng.int(0, size + 6000)]);
  switch (call) {
    case 'write':
      return {
        call,
        path,
        offset,
        length: drawLength(),
        byte,
        sync: rng.pick(['', '', '', '', '', '', 'data', 'all']),
      };
    case 'direct':
      return {
        call,
        path,
        offset: alignDown(offset, rng.pick([sectorBytes, pageBytes])),
        length: rng.pick([sectorBytes, pageBytes, rng.int(1, 20) * sectorBytes]),
        byte,
        sync: rng.pick(['', '', '', 'data']),
      };
    case 'store': {
      const length = Math.min(drawLength(), size - offset);
      return length > 0
        ? { call, path, offset, length, byte, sync: rng.pick(['', 'data']) }
        : undefined;
    }
    case 'truncate':
      return { call, path, length: offset };
    case 'allocate':
      return { call, path, offset, length: drawLength() };
    case 'writeback':
      // A length of 0 reaches to the end of the file.
      return {
        call,
        path,
        offset: rng.pick([0, rng.int(0, size)]),
        length: rng.pick([0, 1]),
        waits: rng.float() < 0.7,
      };
    case 'unlink':
      return { call, path };
    default:
      return { call, path, to: rng.pick(filePaths) };
  }
}

function runStep(model: MountedModel, step: Step): void {
  const { disk, files, at, create, wait } = model;
  const { call, path = '.', to = '', offset = 0, length = 0, byte } = step;
  const range = [offset, offset + length] as const;
  const file = at(path).inode as RegularFile;
  // The real file system has enough memory to keep the pages of a failed sync.
  const sync = (options: SyncOptions): void => {
    const begun = disk.beginSync(file, { ...options, isDataOnly: step.sync === 'data' });
    if (step.fails === true) disk.failSync(file, begun, call === 'direct');
    else disk.endSync(begun);
  };
  if (call === 'create') create(path);
  else if (call === 'mkdir') files.link(at(path), new Directory(0o700));
  else if (call === 'truncate') disk.resize(file, length);
  else if (call === 'rename') files.rename(at(path), at(to), 'replace');
  else if (call === 'exchange') files.rename(at(path), at(to), 'exchange');
  else if (call === 'link') files.link(at(to), file);
  else if (call === 'unlink') files.unlink(at(path));
  else if (call === 'sync') sync({});
  else if (call === 'syncfs') model.sync('all');
  else if (call === 'wait') wait(length);
  else if (call === 'allocate') {
    disk.allocate(file, range);
    disk.resize(file, Math.max(file.content.size, offset + length));
  } else if (call === 'write' || call === 'store') {
    disk.write(file, offset, Buffer.alloc(length, byte));
    if (step.sync !== '') sync({ range });
  } else if (call === 'direct') {
    const directWrite = disk.writeDirectly(file, offset, Buffer.alloc(length, byte));
    if (step.sync !== '') sync({ range, directWrite });
  } else if (call === 'drop') {
    disk.dropCache(file, length === 0 ? [0, Infinity] : range);
  } else if (call === 'read') {
    if (step.isDirect === true) disk.bypassCache(file, range);
    model.reads.push(Buffer.from(disk.read(file, offset, length)));
  }
}

export function runSequence(store: ContentStore, steps: readonly Step[]): MountedModel {
  const model = mountModel(store, 'ext4');
  for (const step of steps) runStep(model, step);
  return model;
}

export function readTree({ files }: MountedModel): Tree {
  return new Map(
    [...files.root.walkNames()].map(([path, inode]) => [
      path,
      inode instanceof RegularFile ? inode.content.read(0, Infinity) : null,
    ]),
  );
}

export function isSameTree(one: Tree, other: Tree): boolean {
  const isSame = ([path, content]: [string, Buffer | null]): boolean =>
    content === null ? other.get(path) === null : other.get(path)?.equals(content) === true;
  return one.size === other.size && [...one].every(isSame);
}

/** Tries each number of committed entries, and makes every other choice in favor of the wanted state. */
export function canModelLeave(store: ContentStore, steps: readonly Step[], wanted: Tree): boolean {
  let pending = 0;
  for (let committed = 0; committed <= pending; committed++) {
    const model = runSequence(store, steps);
    model.losePower({
      countCommitted(entries) {
        pending = entries;
        return committed;
      },
      keepsEntry: () => false,
      forContent(file) {
        const [path = ''] =
          [...model.files.root.walkNames()].find(([, inode]) => inode === file) ?? [];
        return steerTowards(wanted.get(path) ?? Buffer.alloc(0));
      },
    });
    if (isSameTree(readTree(model), wanted)) return true;
  }
  return false;
}

function steerTowards(wanted: Buffer): ContentChoices {
  return {
    pickSize: (sizes) => (sizes.find(({ value }) => value === wanted.length) ?? sizes[0]!).value,
    keepsBlock: (offset) => wanted.subarray(offset, offset + pageBytes).some((byte) => byte !== 0),
    pickSector(offset, versions) {
      const sector = wanted.subarray(offset, offset + sectorBytes);
      const from = offset % pageBytes;
      const matches = versions.find(({ value }) =>
        sector.equals(value.subarray(from, from + sector.length)),
      );
      return matches ?? versions[0]!;
    },
  };
}

/** Gives each file as runs of equal bytes, such as `/a: 100×3 20×0`. */
export function describeTree(tree: Tree): string[] {
  return [...tree].map(([path, content]) => {
    const runs = content?.toString('latin1').match(/(.)\1*/gs) ?? [];
    return `${path}: ${runs.map((run) => `${run.length}×${run.charCodeAt(0)}`).join(' ')}`;
  });
}
