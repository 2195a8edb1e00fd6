import { fdatasync, fsync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { promisify } from 'node:util';

/**
 * Opens a file like `open` of `node:fs/promises`. Yarn's Plug'n'Play replaces that function, and its
 * handles can be neither synced nor disposed, so they get these methods back.
 */
export async function openFile(...args: Parameters<typeof open>): Promise<FileHandle> {
  const handle = await open(...args);
  if (process.versions.pnp === undefined) return handle;
  return Object.assign(handle, {
    sync: () => promisify(fsync)(handle.fd),
    datasync: () => promisify(fdatasync)(handle.fd),
    [Symbol.asyncDispose]: () => handle.close(),
  });
}
