import { importFile as importAny } from '../../systems/custom/import-file.ts';
import { UsageError, messageOf } from '../../core/failure.ts';

/**
 * Imports a user's file and returns its default export. Throws `UsageError` if the file cannot be
 * loaded.
 */
export async function importFile(path: string): Promise<unknown> {
  try {
    return await importAny(path);
  } catch (error) {
    throw new UsageError(`${path} could not be loaded: ${messageOf(error)}`);
  }
}
