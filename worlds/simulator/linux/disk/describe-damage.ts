// Turns what the disk has lost into events.
import type { FileDamage } from '../../../../core/simulation/file-damage.ts';
import { fromName, pageBytes } from '../abi.ts';
import { Directory, type Inode, RegularFile } from '../files/inodes.ts';
import type { Extent, LostPage } from './unsynced-content.ts';

export interface Damage extends FileDamage {
  /** What the program can no longer read under this path. Whole files are copied only in a recorded run. */
  readonly lost: readonly Extent[];
}

export function readExtents({ content }: RegularFile): Extent[] {
  return content
    .listPages(0, content.size)
    .map((offset) => ({ offset, bytes: content.read(offset, pageBytes) }));
}

/** Describes what has changed within a file, separately for each cause. */
export function describeContentDamage(
  file: RegularFile,
  { oldSize, lostPages, needsPosix }: ContentLoss,
): Damage[] {
  const path = fromName(file.getPath());
  const { size } = file.content;
  const damages: Damage[] = [];
  const failed = lostPages.filter(({ hasFailedSync }) => hasFailedSync);
  const unsynced = lostPages.filter(({ hasFailedSync }) => !hasFailedSync);
  if (failed.length > 0) {
    const range = findRange(failed);
    const description = `${path} lost what a failed sync had not saved, between the offsets ${range.join(' and ')}`;
    damages.push({
      cause: 'failed sync',
      path,
      range,
      needsPosix: false,
      description,
      lost: failed,
    });
  }
  if (unsynced.length === 0 && size === oldSize) return damages;
  const resized = size === oldSize ? [] : [size, oldSize];
  const offsets = [...(unsynced.length > 0 ? findRange(unsynced) : []), ...resized];
  const description = [
    `${path} has ${size} bytes`,
    size === oldSize ? '' : ` instead of ${oldSize}`,
    size > oldSize ? ' (an unsynced truncation was undone)' : '',
    unsynced[0] === undefined ? '' : `, and lost this from offset ${unsynced[0].offset} on`,
  ].join('');
  damages.push({
    cause: 'power loss',
    path,
    range: [Math.min(...offsets), Math.max(...offsets)],
    needsPosix: needsPosix || unsynced.some(({ isPartialBlock }) => isPartialBlock),
    description,
    lost: unsynced,
  });
  return damages;
}

export interface ContentLoss {
  readonly oldSize: number;
  readonly lostPages: readonly LostPage[];
  /** Whether a resize was lost that an ordered journal would have committed. */
  readonly needsPosix: boolean;
}

/** A name that a power loss has given another file, or none. */
export interface NameLoss {
  readonly name: string;
  readonly before: Inode | undefined;
  readonly after: Inode | undefined;
  readonly oldSize: number;
  readonly lost: readonly Extent[];
}

export function describeNameDamage(loss: NameLoss, needsPosix: boolean): Damage {
  const { before, after, oldSize, lost } = loss;
  const path = fromName(loss.name);
  const size = getSize(after);
  let change = `is an earlier file again, with ${size} bytes (an unsynced change of that name was undone)`;
  if (after === undefined)
    change = `is gone${before instanceof Directory ? '' : `; it had ${oldSize} bytes`}`;
  else if (after instanceof Directory) change = 'is an earlier directory again';
  else if (before === undefined) change = `exists again, with ${size} bytes`;
  const range = [0, Math.max(size, oldSize)] as const;
  return { cause: 'power loss', path, range, needsPosix, description: `${path} ${change}`, lost };
}

export function getSize(inode: Inode | undefined): number {
  return inode instanceof RegularFile ? inode.content.size : 0;
}

function findRange(extents: readonly Extent[]): [from: number, to: number] {
  return extents.reduce<[number, number]>(
    ([from, to], { offset, bytes }) => [
      Math.min(from, offset),
      Math.max(to, offset + bytes.length),
    ],
    [Infinity, 0],
  );
}
