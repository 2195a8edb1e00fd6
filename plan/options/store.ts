import type { Option } from '../../core/options/option.ts';

export const storeOption = {
  kind: 'text',
  default: 'store',
  group: 'Output',
  valueName: 'DIR',
  description: 'Results directory.',
} as const satisfies Option;
