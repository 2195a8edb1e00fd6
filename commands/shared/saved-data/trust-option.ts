import type { Option } from '../../../core/options/option.ts';

/** The flag with which the user accepts what `assertValuesTrusted` rejects. */
export const trustValuesOption = {
  kind: 'switch',
  group: 'Input',
  description:
    'Accept free-form values from saved data that dtest did not write on this machine, such as text settings and image names. They may reach command lines.',
} as const satisfies Option;
