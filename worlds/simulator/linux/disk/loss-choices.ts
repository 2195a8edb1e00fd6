// The disk lists what a power loss can leave, and these choices select one state. A run draws them from
// its seed. The comparison with real file systems steers them towards a state that it has observed.
import type { Rng } from '../../../../core/math/rng.ts';
import { powerLossOdds } from '../../drive.ts';
import { alignDown, pageBytes } from '../abi.ts';
import type { RegularFile } from '../files/inodes.ts';

/** A disk writes this much atomically, which real programs rely on. */
export const sectorBytes = 512;

/** What a part of a file held after the change with this sequence number. Lists of versions are in order. */
export interface Version<Value> {
  readonly sequence: number;
  readonly value: Value;
}

export interface ContentChoices {
  pickSize(sizes: readonly Version<number>[]): number;
  /** Whether the disk has the new block that the write with this sequence number needs. */
  keepsBlock(offset: number, sequence: number): boolean;
  /** Each version is the whole page that contains the sector. */
  pickSector(offset: number, versions: readonly Version<Buffer>[]): Version<Buffer>;
}

export interface LossChoices {
  /** Returns how many entries an ordered journal has committed. */
  countCommitted(entries: number): number;
  /** Whether one entry of an unordered journal is durable. */
  keepsEntry(): boolean;
  /** `sequences` are those of the file's unsynced changes. */
  forContent(file: RegularFile, sequences: readonly number[]): ContentChoices;
}

export function drawLossChoices(rng: Rng): LossChoices {
  return {
    countCommitted: (entries) => rng.int(0, entries),
    keepsEntry: () => rng.float() < powerLossOdds.keptName,
    forContent: (_, sequences) => drawContentChoices(rng, sequences),
  };
}

/**
 * The writeback of a file has reached some point. In a third of the draws that is all. Otherwise some
 * pages or some sectors are at other points. Independent draws for all sectors would nearly always
 * tear every record, and a checksum would then hide the bugs that need intact records out of order.
 */
function drawContentChoices(rng: Rng, sequences: readonly number[]): ContentChoices {
  const drawPoint = (): number => rng.pick([0, rng.pick([0, ...sequences]), Infinity]);
  const filePoint = rng.pick([0, drawPoint(), rng.pick([0, ...sequences]), Infinity]);
  const unitBytes = rng.pick([undefined, pageBytes, sectorBytes]);
  const points = new Map<number, number>();
  const getPoint = (offset: number): number => {
    if (unitBytes === undefined) return filePoint;
    const unit = alignDown(offset, unitBytes);
    const point =
      points.get(unit) ?? (rng.float() < powerLossOdds.lostSector ? drawPoint() : filePoint);
    points.set(unit, point);
    return point;
  };
  return {
    pickSize(sizes) {
      if (unitBytes !== undefined && rng.float() < 0.5) return rng.pick(sizes).value;
      const point = unitBytes === undefined ? filePoint : Infinity;
      return sizes.reduce(
        (size, { sequence, value }) => (sequence <= point ? Math.max(size, value) : size),
        0,
      );
    },
    keepsBlock: (offset, sequence) => sequence <= getPoint(offset),
    pickSector(offset, versions) {
      const point = getPoint(offset);
      return versions.findLast(
        ({ sequence }, at) => at === 0 || sequence <= point,
      ) as Version<Buffer>;
    },
  };
}
