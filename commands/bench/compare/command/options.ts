import type { Options } from '../../../../core/options/option.ts';
import { storeOption } from '../../../../plan/options/store.ts';

/** Options that `bench` and `compare` share. */
export const conclusionOptions = {
  margin: {
    kind: 'percentage',
    group: 'Measurement',
    valueName: 'PERCENT',
    description: 'Largest difference at which two systems count as equivalent. Default: 5%.',
  },
} as const satisfies Options;

/** The options of `dtest compare`. */
export const compareOptions = {
  failOn: {
    kind: 'list',
    group: 'Measurement',
    valueName: 'LIMITS',
    description: "Exit with code 3 on a regression, such as 'throughput<-5%,p99>+10%'.",
  },
  ...conclusionOptions,
  metrics: {
    kind: 'several',
    group: 'Measurement',
    valueName: 'NAMES',
    description:
      'Metrics to compare, comma-separated, or all. Without --fail-on, the headline covers these. Default: throughput, p50, p99, errors and the costs of faults.',
  },
  store: storeOption,
} as const satisfies Options;
