import { kubernetesOptions } from '../../plan/options/kubernetes.ts';
import type { Completed, Option, Options } from '../../core/options/option.ts';
import { storeOption } from '../../plan/options/store.ts';
import { trustValuesOption } from '../shared/saved-data/trust-option.ts';
import { UsageError } from '../../core/failure.ts';
import { defaultBudgets } from '../shared/bugs/options.ts';
import { readingOptions } from '../check/options.ts';
import { toFlagName } from '../../plan/options/accept.ts';
import { runOptions } from '../../plan/options.ts';

/** A saved run has decided all of these. */
const historyOptions = {
  workload: {
    kind: 'text',
    group: 'Input',
    valueName: 'NAME',
    description: 'Workload whose operations a history file has. Default: inferred from them.',
  },
  nodes: { ...runOptions.nodes, description: 'Number of nodes for a history file.' },
  nemesis: {
    ...runOptions.nemesis,
    description: 'Faults to add to a history file, as in `dtest run`; none removes its own.',
  },
  nemesisInterval: runOptions.nemesisInterval,
  seed: { ...runOptions.seed, description: 'Random seed for a history file. Default: random.' },
  staleReads: runOptions.staleReads,
  consistency: runOptions.consistency,
  ...readingOptions,
} as const satisfies Options;

export const replayOptions = {
  times: {
    kind: 'number',
    default: 1,
    min: 1,
    max: 1000,
    group: 'Execution',
    description: 'Number of repetitions to run and save. Confirming a fix may add further runs.',
  },
  budget: {
    kind: 'text',
    group: 'Execution',
    valueName: 'N|DURATION',
    accepts: 'number',
    description: `Maximum number of further runs, or a time limit such as 10m, for confirming a fix. Default: ${defaultBudgets.replay.simulated} in the simulator. On a real cluster it is ${defaultBudgets.replay.real}, or none if the rate of the failure was never measured.`,
  },
  world: {
    kind: 'text',
    char: 'w',
    group: 'System',
    valueName: 'WORLD',
    description:
      'World to replay in. Default: that of the saved run, or local if that is Docker and it fails.',
  },
  ...kubernetesOptions,
  system: {
    kind: 'text',
    char: 's',
    group: 'System',
    valueName: 'NAME',
    description:
      'System to replay on: a name from `dtest list systems`, a file, or maelstrom:COMMAND. Default: the saved one, if dtest can trust it.',
  },
  set: {
    kind: 'list',
    group: 'System',
    valueName: 'NAME=VALUE',
    accepts: 'record',
    description:
      'Change a setting, or give a secret one, which the saved run does not have. Repeatable.',
  },
  rtt: runOptions.rtt,
  regions: runOptions.regions,
  nemesisFile: {
    ...runOptions.nemesisFile,
    description:
      'Fault schedule that replaces the recorded faults. A replay that cannot inject them all writes one to edit.',
  },
  ...historyOptions,
  trustValues: trustValuesOption,
  store: storeOption,
} as const satisfies Options;

export type ReplayChoices = Completed<typeof replayOptions>;

/** Returns the name of a given option that plans a new test for the operations of a history file. */
export function findHistoryOption(given: Readonly<Record<string, unknown>>): string | undefined {
  const isGiven = ([name, option]: readonly [string, Option]): boolean =>
    given[name] !== ('default' in option ? option.default : undefined);
  return Object.entries<Option>(historyOptions).find(isGiven)?.[0];
}

/** Throws `UsageError` for an option that would have no effect on a saved result. */
export function rejectHistoryOptions(given: Readonly<Record<string, unknown>>): void {
  const name = findHistoryOption(given);
  if (name === undefined) return;
  throw new UsageError(`expected --${toFlagName(name)} only with a history file; leave it out`);
}
