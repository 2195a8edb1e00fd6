import { availableParallelism } from 'node:os';
import type { Completed, Option, Options, SeveralOption } from '../../core/options/option.ts';
import { listWorldsWith } from '../../core/cluster/world-traits.ts';
import { storeOption } from '../../plan/options/store.ts';
import { type TestFlags, runOptions } from '../../plan/options.ts';
import { trustValuesOption } from '../shared/saved-data/trust-option.ts';
import { queueOption } from './queue/queue-url.ts';

type Varied = {
  [Name in keyof typeof runOptions]: (typeof runOptions)[Name]['campaign'] extends 'varied'
    ? Name
    : never;
}[keyof typeof runOptions];

const campaignDefaults: Partial<Record<Varied, string>> = { swarm: 'wide' };

/** The run options of which a campaign accepts one value or several. */
export const variedNames = Object.entries(runOptions).flatMap(([name, { campaign }]) =>
  campaign === 'varied' ? (name as Varied) : [],
);

function varied(name: Varied): SeveralOption {
  const option: Option = runOptions[name];
  const defaultValue = campaignDefaults[name];
  const values = option.kind === 'text' ? option.values : undefined;
  const description = [
    // The default of a run does not apply if the campaign has another.
    defaultValue === undefined && name !== 'time'
      ? option.description
      : option.description.replace(/ Default: .*/, ''),
    ...(name === 'time'
      ? [
          'Default: 10s if simulated seeds choose the load (for an external program, at least 16 of its elections), otherwise 60s.',
        ]
      : []),
    ...(values === undefined ? [] : [`Values: ${values.join(', ')}.`]),
  ].join(' ');
  return {
    kind: 'several',
    description,
    group: option.group ?? 'Execution',
    valueName: `${option.valueName ?? (values === undefined ? 'N' : 'VALUE')},...`,
    ...(defaultValue === undefined ? {} : { default: defaultValue }),
  };
}

/** The options that define a campaign. The others only control its execution. */
export const campaignPlanOptions = {
  systems: {
    kind: 'several',
    char: 's',
    aliases: ['system'],
    default: 'raft',
    group: 'System',
    valueName: 'NAMES',
    description:
      "Systems under test, comma-separated, or all. The project's own system replaces the default. Also --system.",
  },
  workloads: {
    kind: 'several',
    aliases: ['workload'],
    group: 'Workload',
    valueName: 'NAMES',
    description:
      'Workloads, comma-separated, or all. Default: in the simulator, up to three that exercise the mechanism of a bundled system; otherwise the first that the system supports. The simulator prefers kv-cas to register, and gives some seeds of a program to workloads for the other operations of its client. Also --workload.',
  },
  nemesis: {
    kind: 'several',
    separator: ';',
    default: 'all',
    group: 'Fault',
    valueName: 'FAULTS',
    description:
      'Faults to inject, as in `dtest run`. Separate several sets of faults with semicolons.',
  },
  seeds: {
    kind: 'several',
    default: '1..100',
    group: 'Execution',
    valueName: 'SEEDS',
    description:
      'Seeds to run for every combination: numbers and ranges, such as 1..1000 or 7,20..30.',
  },
  set: {
    kind: 'list',
    group: 'System',
    valueName: 'NAME=VALUE,...',
    accepts: 'record',
    description:
      'Change a setting of the system, to one value or to each of several. With --resume, the value of a secret setting. Repeatable.',
  },
  ...(Object.fromEntries(variedNames.map((name) => [name, varied(name)])) as {
    readonly [Name in Varied]: SeveralOption;
  }),
  world: {
    kind: 'text',
    char: 'w',
    values: listWorldsWith(
      ({ hasVirtualTime, isOnThisMachine }) => hasVirtualTime || isOnThisMachine,
    ),
    default: 'sim',
    group: 'System',
    description:
      'Where the nodes run: in the deterministic simulator, as local processes, or in Docker.',
  },
  breed: {
    kind: 'number',
    min: 10,
    max: 1000,
    group: 'Simulation',
    description:
      'Coverage-guided search: run N seeds first, such as 100, then derive half of the remaining seeds from those that reached rare states.',
  },
  shard: {
    kind: 'text',
    group: 'Execution',
    valueName: 'I/N',
    description: 'Run one shard of the campaign, such as 3/16. `dtest merge` combines the shards.',
  },
} as const satisfies Options;

export const campaignOptions = {
  ...campaignPlanOptions,
  workers: {
    kind: 'number',
    min: 1,
    max: 256,
    default: availableParallelism(),
    group: 'Execution',
    description:
      'Number of runs to execute in parallel. Default: in the simulator, as many as the remaining work justifies, up to one per core; 1 in the local and docker worlds.',
  },
  queue: {
    ...queueOption,
    description: `Distribute the runs to dtest worker processes on any machine. ${queueOption.description}`,
  },
  timeLimit: {
    kind: 'text',
    group: 'Execution',
    valueName: 'DURATION',
    description:
      'End within this wall-clock time, such as 10m, which includes builds, experiments and saving. Cleaning up may take 10 s more.',
  },
  failFast: {
    kind: 'switch',
    group: 'Execution',
    description:
      'Stop at the first failure that is not a known bug. Other simulations get 30 s to end. The search for its cause then takes about eight runs.',
    excludes: ['maxFailures'],
  },
  maxFailures: {
    kind: 'number',
    min: 1,
    group: 'Execution',
    description: 'Stop after this many failures.',
  },
  save: {
    kind: 'number',
    min: 0,
    max: 100,
    default: 5,
    group: 'Output',
    description:
      'Number of runs to save in full for each bug. Above 1, and on real nodes, milder runs are saved too. Default: 1 in the simulator, otherwise 5.',
  },
  resume: {
    kind: 'text',
    group: 'Execution',
    valueName: 'CAMPAIGN',
    description:
      'Resume a campaign: its directory, or latest. If dtest does not trust one of its systems, name it with --systems.',
  },
  trustValues: trustValuesOption,
  store: storeOption,
} as const satisfies Options;

/** The campaign options with defaults applied. */
export type CampaignChoices = Completed<typeof campaignOptions> & {
  /** The project's options of the system and its guarantee, which the campaign's own override. */
  readonly configured?: TestFlags;
};
