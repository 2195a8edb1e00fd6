import type { Options } from '../../../core/options/option.ts';
import { campaignOptions } from '../options.ts';
import { queueOption } from './queue-url.ts';

export const workerOptions = {
  queue: queueOption,
  workers: {
    ...campaignOptions.workers,
    description:
      'Number of simulations to run in parallel. Real clusters run one at a time. Default: one per core.',
  },
  system: {
    kind: 'list',
    char: 's',
    group: 'Input',
    valueName: 'FILE',
    description:
      'System file or maelstrom:COMMAND that campaigns may run here, besides the bundled systems and the system files of this project. Repeatable.',
  },
  trustValues: campaignOptions.trustValues,
  idle: {
    kind: 'text',
    group: 'Execution',
    valueName: 'DURATION',
    description: 'Exit after this long without work, such as 10m.',
  },
} as const satisfies Options;
