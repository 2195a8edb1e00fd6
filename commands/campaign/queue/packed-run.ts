import { readFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { createRunDirectory, writeArtifacts } from '../../../results/run-directory.ts';
import { listFiles } from '../../../core/host/files.ts';

/** A run directory, serialized for transfer to another machine. */
export interface PackedRun {
  /** The test name, such as `register-raft`. */
  readonly name: string;
  /** The kind of failure. */
  readonly failure: string | null;
  /** File contents by relative path, gzipped and base64-encoded. */
  readonly files: Readonly<Record<string, string>>;
}

/** Serializes a run directory for transfer to another machine. */
export async function packRun(directory: string, failure: string | null): Promise<PackedRun> {
  const files: Record<string, string> = {};
  for (const path of listFiles(directory)) {
    const packed = await promisify(gzip)(await readFile(join(directory, path)));
    files[path] = packed.toString('base64');
  }
  return { name: basename(dirname(directory)), failure, files };
}

/** Extracts a run into the results directory, and returns its path. */
export async function unpackRun({ name, files }: PackedRun, store: string): Promise<string> {
  const directory = await createRunDirectory(store, basename(name), new Date());
  for (const [path, packed] of Object.entries(files)) {
    const content = await promisify(gunzip)(Buffer.from(packed, 'base64'));
    await writeArtifacts(directory, [{ path, content }]);
  }
  return directory.path;
}
