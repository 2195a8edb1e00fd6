import type { Options } from '../../../core/options/option.ts';
import { campaignOptions } from '../options.ts';

export const mergeOptions = {
  system: {
    kind: 'list',
    char: 's',
    group: 'Input',
    valueName: 'FILE',
    description:
      'System file of the campaign, or maelstrom:COMMAND, if the file has moved or dtest does not trust it. Repeatable.',
  },
  store: campaignOptions.store,
} as const satisfies Options;
