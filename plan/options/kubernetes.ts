import type { Options } from '../../core/options/option.ts';

/** The options of `--world kubernetes`. */
export const kubernetesOptions = {
  context: {
    kind: 'text',
    group: 'System',
    valueName: 'NAME',
    description:
      'The kubectl context of the cluster for --world kubernetes, such as kind-kind. The current context is never used.',
  },
  helperImage: {
    kind: 'text',
    group: 'System',
    valueName: 'IMAGE',
    description:
      "Where the cluster pulls dtest's helper image from, such as registry.example.com/dtest-helper:1. Default: the image that was loaded into the cluster under its local name.",
  },
} as const satisfies Options;
