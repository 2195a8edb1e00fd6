import { kubernetesOptions } from '../options/kubernetes.ts';
import type { Completed, Options } from '../../core/option.ts';
import { storeOption } from '../options/store.ts';
import { trustValuesOption } from '../saved-data/trust-option.ts';

export const replayOptions = {
  times: {
    kind: 'number',
    default: 1,
    min: 1,
    max: 1000,
    group: 'Execution',
    description: 'Number of repetitions.',
  },
  world: {
    kind: 'text',
    char: 'w',
    group: 'System',
    valueName: 'WORLD',
    valueAliases: { existing: 'there' },
    description: 'World to replay in. Default: that of the saved run.',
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
  trustValues: trustValuesOption,
  store: storeOption,
} as const satisfies Options;

export type ReplayChoices = Completed<typeof replayOptions>;
