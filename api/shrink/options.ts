import type { Options } from '../../core/option.ts';
import { storeOption } from '../options/store.ts';
import { trustValuesOption } from '../saved-data/trust-option.ts';

export const shrinkOptions = {
  budget: {
    kind: 'text',
    default: '1000',
    group: 'Execution',
    valueName: 'N|DURATION',
    accepts: 'number',
    description: 'Maximum number of runs to try, or a time limit such as 60s.',
  },
  system: {
    kind: 'text',
    char: 's',
    group: 'Input',
    valueName: 'FILE',
    description: 'System file of the run, if it has moved or dtest does not trust it.',
  },
  trustValues: trustValuesOption,
  store: storeOption,
} as const satisfies Options;
