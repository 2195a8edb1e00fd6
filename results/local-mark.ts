import { createHash } from 'node:crypto';
import { lstatSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { askHost, tellHost } from '../core/host/host-exchange.ts';
import { tryWriteArtifacts } from './run-directory.ts';

/** Holds the fingerprint of a plan's file as dtest wrote it. */
const markFile = '.local';

/**
 * Records that dtest itself wrote a file of this directory. A failure is ignored: without the mark,
 * the file counts as a download.
 */
export async function markAsLocal(directory: string, file: string): Promise<void> {
  tellHost({ kind: 'mark', directory: resolve(directory), file });
  const content = computeFingerprint(join(directory, file));
  if (content !== null) await tryWriteArtifacts({ path: directory }, [{ path: markFile, content }]);
}

/** Whether a file is the one that `markAsLocal` saw, and not a copy or an edited version. */
export function isMarkedAsLocal(directory: string, file: string): boolean {
  return askHost(['is marked', resolve(directory, file)], () => hasValidMark(directory, file));
}

function hasValidMark(directory: string, file: string): boolean {
  const mark = join(directory, markFile);
  try {
    if (!lstatSync(mark).isFile()) return false;
    return readFileSync(mark, 'utf8') === computeFingerprint(join(directory, file));
  } catch {
    return false;
  }
}

/**
 * The kernel assigns the inode number and the change time. No archive can set them, and its author
 * cannot predict them, so the mark needs no secret key.
 */
function computeFingerprint(path: string): string | null {
  const stats = lstatSync(path, { bigint: true, throwIfNoEntry: false });
  if (stats?.isFile() !== true) return null;
  const hash = createHash('sha256').update(`${stats.ino} ${stats.ctimeNs} `);
  return hash.update(readFileSync(path)).digest('hex');
}
