/**
 * A file in the WAL directory. Segment n+1 continues segment n. Snapshot n replaces everything
 * before segment n, and is created atomically by a rename.
 */
export type LogFile =
  | { readonly kind: 'segment'; readonly number: number; readonly name: string }
  | { readonly kind: 'snapshot'; readonly number: number; readonly name: string }
  /** A snapshot that a crash left unfinished. */
  | { readonly kind: 'temporary'; readonly name: string };

/** Returns the file name of the WAL segment with this number. */
export function segmentName(number: number): string {
  return `segment-${String(number).padStart(12, '0')}.log`;
}

/** Returns the file name of the snapshot with this number. */
export function snapshotName(number: number): string {
  return `snapshot-${String(number).padStart(12, '0')}.log`;
}

/** Returns the file name of a snapshot that is still being written. */
export function temporaryName(number: number): string {
  return `${snapshotName(number)}.tmp`;
}

/** Parses a file name. Returns null if the file does not belong to the WAL. */
export function parseLogFileName(name: string): LogFile | null {
  const match = /^(segment|snapshot)-(\d{12})\.log(\.tmp)?$/.exec(name);
  if (match === null) return null;
  if (match[3] !== undefined) return { kind: 'temporary', name };
  const kind = match[1] === 'segment' ? 'segment' : 'snapshot';
  return { kind, number: Number(match[2]), name };
}
