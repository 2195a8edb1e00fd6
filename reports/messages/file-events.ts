// Reads the files and ranges from the events of a timeline. They are read from the text, because the
// story of a saved run has only `timeline.log`.
import type { TimelineEvent } from '../../core/run/timeline.ts';
import type { FileDamage } from '../../core/simulation/file-damage.ts';

/** Some bytes of a file. */
export interface FileRange {
  readonly path: string;
  readonly from: number;
  readonly to: number;
}

export function overlapsRange(one: FileRange, other: FileRange): boolean {
  return one.path === other.path && one.from < other.to && other.from < one.to;
}

/** Returns the bytes that a `read` or a `write` has accessed. */
export function parseAccess({ text }: TimelineEvent): FileRange | undefined {
  const [, path, length, offset] = /^(.*), (\d+) bytes? at (\d+)/u.exec(text) ?? [];
  if (path === undefined) return undefined;
  return { path, from: Number(offset), to: Number(offset) + Number(length) };
}

/** What an event of the kind `file` has done to the bytes that existed before it. */
interface FileChange {
  readonly dropped: FileRange;
  /** The old path of the file that has taken the place of the dropped one. */
  readonly movedFrom?: string;
}

export function parseFileChange({ text }: TimelineEvent): FileChange | undefined {
  const [, resized, size] = /^resized (.*) from \d+ to (\d+) bytes$/u.exec(text) ?? [];
  if (resized !== undefined)
    return { dropped: { path: resized, from: Number(size), to: Infinity } };
  const [, movedFrom, path] = /^(?:removed|renamed (.*) to) (\/.*)$/u.exec(text) ?? [];
  if (path === undefined) return undefined;
  return {
    dropped: { path, from: 0, to: Infinity },
    ...(movedFrom !== undefined && { movedFrom }),
  };
}

const posixClause = ', as only POSIX allows';
const damageSuffix = / \(([a-z ]+), bytes (\d+) to (\d+) of (.*)\)$/u;

/** Returns the text of an event of the kind `damage`. */
export function formatDamage({ description, needsPosix, cause, range, path }: FileDamage): string {
  return `${description}${needsPosix ? posixClause : ''} (${cause}, bytes ${range.join(' to ')} of ${path})`;
}

interface ParsedDamage extends FileRange {
  readonly description: string;
  readonly isOfFailedSync: boolean;
  readonly needsPosix: boolean;
}

/** Older timelines have only the description, which begins with the path. */
export function parseDamage({ text }: TimelineEvent): ParsedDamage {
  const [, cause, from = 0, to = Infinity, path = text.split(' ', 1).join()] =
    damageSuffix.exec(text) ?? [];
  return {
    path,
    from: Number(from),
    to: Number(to),
    description: text.replace(damageSuffix, ''),
    isOfFailedSync: cause === ('failed sync' satisfies FileDamage['cause']),
    needsPosix: text.includes(posixClause),
  };
}

/** Returns what is left of some ranges after a call of the program, with their new paths. */
export function applyFileCall(ranges: readonly FileRange[], event: TimelineEvent): FileRange[] {
  // The bytes of a store to a mapping are not recorded, and may be the same as before.
  const written =
    event.kind === 'write' && event.output !== undefined ? parseAccess(event) : undefined;
  const change = event.kind === 'file' ? parseFileChange(event) : undefined;
  const { dropped = written, movedFrom } = change ?? {};
  return ranges
    .filter((range) => dropped === undefined || !overlapsRange(range, dropped))
    .map((range) =>
      dropped !== undefined &&
      movedFrom !== undefined &&
      `${range.path}/`.startsWith(`${movedFrom}/`)
        ? { ...range, path: dropped.path + range.path.slice(movedFrom.length) }
        : range,
    );
}

/** Returns what has failed, such as `fsync of /data/log failed with EIO`, if an event is an injected error. */
export function parseFailedCall({ kind, text }: TimelineEvent): string | undefined {
  return kind === 'machine' ? /^injected error: (.*)/u.exec(text)?.[1] : undefined;
}
