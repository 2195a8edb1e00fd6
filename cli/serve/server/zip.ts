import { lstat, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { ZipFile } from 'yazl';

/**
 * Streams directories as a zip archive, each under its key. Symbolic links are skipped, because they
 * could lead anywhere.
 */
export async function createZipStream(
  directories: ReadonlyMap<string, string>,
): Promise<ReadableStream<Uint8Array>> {
  const zip = new ZipFile();
  for (const [prefix, directory] of directories) {
    for (const path of await listFiles(directory))
      zip.addFile(join(directory, path), `${prefix}/${path}`);
  }
  zip.end();
  const output = zip.outputStream.pipe(new PassThrough());
  // A file that disappears aborts the download, not the server.
  zip.on('error', (error: Error) => output.destroy(error));
  return Readable.toWeb(output) as ReadableStream<Uint8Array>;
}

/** Lists regular files as relative paths with forward slashes. */
async function listFiles(directory: string): Promise<readonly string[]> {
  const found: string[] = [];
  const open = [''];
  for (let relativeDir = open.pop(); relativeDir !== undefined; relativeDir = open.pop()) {
    for (const name of (await readdir(join(directory, relativeDir))).sort()) {
      const path = relativeDir === '' ? name : `${relativeDir}/${name}`;
      const kind = await lstat(join(directory, path)).catch(() => null);
      if (kind?.isDirectory() === true) open.push(path);
      else if (kind?.isFile() === true) found.push(path);
    }
  }
  return found;
}
