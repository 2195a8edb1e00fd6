import { join, resolve } from 'node:path';

/**
 * The directory of published histories with known verdicts, which is not part of the repository.
 * Tests that read it are skipped if it does not exist.
 */
export const corpus: string = resolve(
  process.env.DTEST_CORPUS ?? join(import.meta.dirname, '../../../shared/corpus'),
);
