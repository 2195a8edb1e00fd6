// Gives every property test the same cases in each run. To try other cases, set DTEST_PROPERTY_SEED.
import fc from 'fast-check';

fc.configureGlobal({ seed: Number(process.env.DTEST_PROPERTY_SEED ?? 1) });
