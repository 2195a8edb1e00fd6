import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createSuiteDirectory } from '../../../core/testing/temporary-directory.ts';
import { type HistoryOptions, createSettings } from '../settings.ts';
import { generateMapping } from '../write-mapping.ts';

/** Returns a function that saves a text under a new path, because a mapping's module is cached by its path. */
export function createFileSaver(): (name: string, text: string) => string {
  const directory = createSuiteDirectory();
  let files = 0;
  return (name, text) => {
    const path = join(directory, `${files++}-${name}`);
    writeFileSync(path, text);
    return path;
  };
}

/** Returns the source that `--write-mapping` generates for a file. */
export async function generateForFile(path: string, options: HistoryOptions = {}): Promise<string> {
  return generateMapping({ name: path, path, bytes: 0 }, await createSettings(options), {
    command: '',
  });
}
