import { mkdir } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { addPublicTexts } from '../core/secrets/mask.ts';

/** A directory named after its creation time. */
export interface TimestampedDirectory {
  readonly path: string;
  readonly timestamp: string;
}

/** Creates a unique timestamped directory in `parent`. */
export async function createTimestampedDirectory(
  parent: string,
  startedAt: Date,
): Promise<TimestampedDirectory> {
  // The path may have a generated part, such as the ID of a CI job, that a variable has too.
  addPublicTexts([resolve(dirname(parent))]);
  await mkdir(parent, { recursive: true }).catch((cause: unknown) => {
    throw new Error(`could not create the directory ${parent} for runs`, { cause });
  });
  const stamp = startedAt.toISOString().replaceAll(':', '-').replace('Z', '');
  for (let attempt = 0; attempt < 100; attempt++) {
    const timestamp = attempt === 0 ? stamp : `${stamp}-${String(attempt)}`;
    const path = join(parent, timestamp);
    try {
      await mkdir(path);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EEXIST') continue;
      throw error;
    }
    return { path, timestamp };
  }
  throw new Error(`expected a free directory name in ${parent}, found 100 taken for ${stamp}`);
}
