import { buffer } from 'node:stream/consumers';
import { pack } from 'tar-stream';

/** A file, or a directory if it has no content. */
export interface TarEntry {
  readonly path: string;
  readonly mode: number;
  readonly content?: string | Uint8Array;
}

/** Builds an archive for Docker's archive API. All entries belong to root. */
export function createTar(entries: readonly TarEntry[]): Promise<Buffer> {
  const archive = pack();
  for (const { path, mode, content } of entries) {
    const type = content === undefined ? 'directory' : 'file';
    archive.entry({ name: path, mode, type, mtime: new Date(0) }, Buffer.from(content ?? ''));
  }
  archive.finalize();
  return buffer(archive);
}
