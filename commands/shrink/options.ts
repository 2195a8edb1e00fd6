import type { Options } from '../../core/options/option.ts';
import { kubernetesOptions } from '../../plan/options/kubernetes.ts';
import { storeOption } from '../../plan/options/store.ts';
import { trustValuesOption } from '../shared/saved-data/trust-option.ts';

export const shrinkOptions = {
  rerun: {
    kind: 'switch',
    group: 'Execution',
    description:
      'Run a failure of a real cluster again, with less time and fewer faults, keys and clients.',
  },
  budget: {
    kind: 'text',
    group: 'Execution',
    valueName: 'N|DURATION',
    accepts: 'number',
    description:
      'Maximum number of runs to try, or a time limit such as 60s. Default: 1000, or 5m on a real cluster.',
  },
  system: {
    kind: 'text',
    char: 's',
    group: 'Input',
    valueName: 'FILE',
    description: 'System file of the run, if it has moved or dtest does not trust it.',
  },
  set: {
    kind: 'list',
    group: 'System',
    valueName: 'NAME=VALUE',
    accepts: 'record',
    description:
      'Value of a secret setting, which the saved run does not have. Needed for a simulated run or --rerun. Repeatable.',
  },
  ...kubernetesOptions,
  trustValues: trustValuesOption,
  store: storeOption,
} as const satisfies Options;
