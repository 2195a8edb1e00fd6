import { kubernetesOptions } from '../../plan/options/kubernetes.ts';
import type { Given, Options } from '../../core/options/option.ts';
import { runOptions } from '../../plan/options.ts';

/** The options of `dtest try`. */
export const tryOptions = {
  world: runOptions.world,
  ...kubernetesOptions,
  nodes: {
    kind: 'number',
    char: 'n',
    min: 1,
    max: 49,
    group: 'System',
    description: 'Number of nodes. Default: as for `dtest run`.',
  },
  timeout: {
    kind: 'text',
    default: '2s',
    group: 'Workload',
    valueName: 'DURATION',
    description: 'Client timeout.',
  },
  set: runOptions.set,
  apply: {
    kind: 'switch',
    group: 'System',
    description: 'Write the proposed edits to the system file.',
  },
} as const satisfies Options;

export type TryFlags = Given<typeof tryOptions>;
