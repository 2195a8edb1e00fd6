import { Flags } from '@oclif/core';
import { runOptions } from '../../plan/options.ts';
import { ciFlags, flagsFor, verboseFlag } from '../shared/flags.ts';

/** The flags of `dtest run` that are not options of the library's `run`. */
const outputFlags = {
  verify: Flags.boolean({
    default: false,
    helpGroup: 'Simulation',
    description:
      'Check that the run is deterministic: repeat the seed twice, compare every event, random number and byte, and print the first difference. Simulator only.',
  }),
  ...ciFlags,
  verbose: verboseFlag,
};

/** The flags of `dtest run`. */
export const runFlags = { ...flagsFor(runOptions), ...outputFlags };
