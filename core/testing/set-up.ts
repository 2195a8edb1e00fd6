// Runs before each test file.
import { flushCompileCache } from 'node:module';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { forgetSecrets } from '../secrets/mask.ts';
import './resolve-package-name.ts';
import { tries } from './tries.ts';

// Every property test has the same cases in each run. To try other cases, set DTEST_PROPERTY_SEED.
fc.configureGlobal({
  seed: Number(process.env.DTEST_PROPERTY_SEED ?? 1),
  numRuns: Math.max(25, tries(100)),
});
// On GitHub's runners, the violations that tests expect would become annotations and job summaries.
delete process.env.GITHUB_ACTIONS;
delete process.env.GITHUB_STEP_SUMMARY;
// Files share a process, and the secrets of one would be masked in the next.
forgetSecrets();
// A test that timed out may have left the process in a directory that is now deleted.
process.chdir(join(import.meta.dirname, '../..'));
// Vitest kills its workers, so they would never write the cache for the processes that tests start.
flushCompileCache();
