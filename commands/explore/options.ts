import type { Given, Options } from '../../core/options/option.ts';
import { runOptions } from '../../plan/options.ts';

/** The options of `dtest explore`. */
export const exploreOptions = {
  set: runOptions.set,
  faults: {
    kind: 'several',
    default: 'default',
    group: 'Fault',
    valueName: 'NAMES',
    description:
      'Faults to try at each statement, comma-separated: reset, close (or fin), idle-close, failover, conflict, kill, pause, delay, duplicate, read-only, default (all but the last two) or none.',
  },
  pairs: {
    kind: 'switch',
    group: 'Fault',
    description: 'Also try a second fault at each statement that follows the first.',
  },
  preemptions: {
    kind: 'number',
    default: 2,
    min: 0,
    group: 'Fault',
    description: 'How often an interleaving may interrupt a request that could continue.',
  },
  delay: {
    kind: 'text',
    default: '1s',
    group: 'Fault',
    valueName: 'DURATION',
    description: 'Length of the faults delay and pause.',
  },
  pin: {
    kind: 'list',
    group: 'Fault',
    valueName: 'CASE',
    description:
      'Run only this case, as a failure prints it. The verdict is unknown if its statement is no longer sent.',
  },
  time: {
    kind: 'text',
    group: 'Execution',
    valueName: 'DURATION',
    description:
      'Budget of each scenario; no case starts after it. Default: all essential cases, and then 10s for the others.',
  },
  timeout: {
    kind: 'text',
    default: '5s',
    group: 'Execution',
    valueName: 'DURATION',
    description:
      'How long `eventually` waits, a transaction may stay open, and a case may take beyond its usual time.',
  },
  maxFailures: {
    kind: 'number',
    default: 1,
    min: 1,
    group: 'Execution',
    description:
      'Stop a scenario after this many failed cases. A list of requests reports all its findings.',
  },
  store: runOptions.store,
} as const satisfies Options;

export type ExploreFlags = Given<typeof exploreOptions>;
