// Runs before each test file.
import fc from 'fast-check';
import { forgetSecrets } from '../secrets/mask.ts';
import './resolve-package-name.ts';

// Every property test has the same cases in each run. To try other cases, set DTEST_PROPERTY_SEED.
fc.configureGlobal({ seed: Number(process.env.DTEST_PROPERTY_SEED ?? 1) });
// Files share a process, and the secrets of one would be masked in the next.
forgetSecrets();
