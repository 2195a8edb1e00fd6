import type { Completed, Options } from '../../../core/options/option.ts';
import { kubernetesOptions } from '../../../plan/options/kubernetes.ts';
import { storeOption } from '../../../plan/options/store.ts';
import { trustValuesOption } from '../saved-data/trust-option.ts';

/** The default numbers of runs. They are no time limits, so that a verdict does not depend on the machine. */
export const defaultBudgets = {
  remember: { simulated: '300', real: '10' },
  replay: { simulated: '500', real: '20' },
} as const;

export const rememberOptions = {
  note: {
    kind: 'text',
    group: 'Output',
    valueName: 'TEXT',
    description: 'Your note on the bug, such as the address of its issue.',
  },
  logLine: {
    kind: 'text',
    group: 'Input',
    valueName: 'TEXT',
    description:
      'Text that your program logs when this bug occurs. Only runs with such a line then count as this bug.',
  },
  budget: {
    kind: 'text',
    group: 'Execution',
    valueName: 'N|DURATION',
    accepts: 'number',
    description: `Maximum number of runs, or a time limit such as 10m, for finding and measuring a plan that shows the bug often. Default: ${defaultBudgets.remember.simulated}, or ${defaultBudgets.remember.real} on a real cluster.`,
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
    description: 'Value of a secret setting, which the saved run does not have. Repeatable.',
  },
  ...kubernetesOptions,
  trustValues: trustValuesOption,
  store: storeOption,
} as const satisfies Options;

export type RememberChoices = Completed<typeof rememberOptions>;
