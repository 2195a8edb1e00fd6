import { defaultDeadlineMs } from '../core/verdict/settle-deadline.ts';
import { describeCheckerFlag, forbidOrAllow } from '../histories/check/checker-options.ts';
import { formatCheckerFlags } from './options/option-values.ts';
import type { RunOption, RunOptionTable } from './run-option.ts';

/**
 * The options of `dtest check` that state a guarantee, as options of a run. Campaigns do not vary
 * those whose values can contain commas; a system file can set them.
 */
export const runCheckerOptions = {
  staleReads: {
    ...describeRunFlag('stale-reads'),
    ...forbidOrAllow,
    values: [...forbidOrAllow.values, 'followers', 'regular', 'cache'],
    description:
      'With allow, reads of registers, sets and counters may be stale, but a lost write or a value that was never written is still a violation. Registers also have followers, with which a node that claims to lead may not return a stale value, regular, with which only a read during a write may return the old value, and cache, which allows any old value and any loss. Default: forbid.',
  },
  settle: {
    ...describeRunFlag('settle'),
    description:
      'Deadline for the system to converge after the workload, such as 10s. ' +
      `The run ends as soon as it has. Default: ${defaultDeadlineMs / 1000}s if the guarantee is ` +
      'eventual.',
  },
  consistency: describeRunFlag('consistency'),
  assume: { ...describeRunFlag('assume'), kind: 'several', campaign: 'none' },
  delivery: {
    ...describeRunFlag('delivery'),
    description: 'Delivery guarantee of a queue. Default: at-least-once for the queue workload.',
  },
  negativeBalances: describeRunFlag('negative-balances'),
  total: { ...describeRunFlag('total'), kind: 'number' },
  accounts: { ...describeRunFlag('accounts'), kind: 'several', campaign: 'none' },
  lease: describeRunFlag('lease'),
  fencing: {
    ...describeRunFlag('fencing'),
    description:
      'Whether holders of a lock get fencing tokens. With none, only mutual exclusion is checked. Default: tokens if the client has guardedWrite.',
  },
  reentrant: {
    kind: 'switch',
    group: 'Checker',
    description: 'Allow the holder of a lock to acquire it again. Checkers: lock.',
    scope: 'promise',
    campaign: 'none',
    format: (plan) => plan.checkerOptions?.reentrant === true,
  },
  scans: describeRunFlag('scans'),
  realTime: describeRunFlag('real-time'),
  growth: describeRunFlag('growth'),
  reading: describeRunFlag('reading'),
  readings: { ...describeRunFlag('readings'), kind: 'several', campaign: 'none' },
  order: describeRunFlag('order'),
  failedCas: {
    ...describeRunFlag('failed-cas'),
    description:
      'Meaning of a cas that reports a mismatch: nothing (drop), or that the register had another value (assert). Default: assert, unless the response may also mean contention.',
  },
  init: { ...describeRunFlag('init'), accepts: 'json', campaign: 'none' },
} as const satisfies RunOptionTable;

/** Describes a flag of `dtest check` as an option of a run. */
function describeRunFlag(flag: string): ReturnType<typeof describeCheckerFlag> & {
  readonly scope: 'promise';
  readonly campaign: 'varied';
  readonly format: RunOption['format'];
} {
  return {
    ...describeCheckerFlag(flag),
    scope: 'promise',
    campaign: 'varied',
    format: (plan) => new Map(formatCheckerFlags(plan.checkerOptions ?? {})).get(flag),
  };
}
