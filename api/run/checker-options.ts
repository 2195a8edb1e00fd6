import { defaultSettleMs } from '../../checkers/stale-reads.ts';
import type { Checker } from '../../core/checker.ts';
import type { Plan } from '../../core/run.ts';
import type { Settings } from '../../core/settings.ts';
import type { System } from '../../core/system.ts';
import type { PlannedCheckerOptions, Workload } from '../../core/workload.ts';
import { checkerOptions, describeCheckerFlag, forbidOrAllow } from '../check/checker-options.ts';
import { formatCheckerFlags, parseCheckerFlags } from '../check/option-values.ts';
import { parseDuration } from '../durations.ts';
import { UsageError, messageOf } from '../failure.ts';
import { validateOptions, toFlagName } from '../options/accept.ts';
import type { Completed } from '../options/option.ts';
import type { RunOption, RunOptionTable } from './run-option.ts';

/**
 * The options of `dtest check` that state a guarantee, as options of a run. Campaigns do not vary
 * those whose values can contain commas; a system file can set them.
 */
export const runCheckerOptions = {
  staleReads: {
    ...describeRunFlag('stale-reads'),
    ...forbidOrAllow,
    description:
      'With allow, reads of registers and sets may be stale, but a lost write or a value that was never written is still a violation. Default: forbid.',
  },
  settle: {
    ...describeRunFlag('settle'),
    description:
      'Time that replicas have to converge before the final reads, such as 10s. Default: 5s with --stale-reads allow.',
  },
  consistency: describeRunFlag('consistency'),
  assume: { ...describeRunFlag('assume'), kind: 'several', campaign: 'none' },
  delivery: describeRunFlag('delivery'),
  negativeBalances: describeRunFlag('negative-balances'),
  total: { ...describeRunFlag('total'), kind: 'number' },
  accounts: { ...describeRunFlag('accounts'), kind: 'several', campaign: 'none' },
  lease: describeRunFlag('lease'),
  reentrant: {
    kind: 'switch',
    group: 'Checker',
    description: 'Allow the holder of a lock to acquire it again. Checkers: lock.',
    campaign: 'none',
    format: (plan) => plan.checkerOptions?.reentrant === true,
  },
  realTime: describeRunFlag('real-time'),
  growth: describeRunFlag('growth'),
  reading: describeRunFlag('reading'),
  readings: { ...describeRunFlag('readings'), kind: 'several', campaign: 'none' },
  order: describeRunFlag('order'),
  failedCas: describeRunFlag('failed-cas'),
  init: { ...describeRunFlag('init'), accepts: 'json', campaign: 'none' },
} as const satisfies RunOptionTable;

/** Describes a flag of `dtest check` as an option of a run. */
function describeRunFlag(flag: string): ReturnType<typeof describeCheckerFlag> & {
  readonly campaign: 'varied';
  readonly format: RunOption['format'];
} {
  return {
    ...describeCheckerFlag(flag),
    campaign: 'varied',
    format: (plan) => new Map(formatCheckerFlags(plan.checkerOptions ?? {})).get(flag),
  };
}

type Choices = Completed<typeof runCheckerOptions>;

/** The checker options of a plan: the system's, overridden by the user's. Throws `UsageError` if one does not apply. */
export function planCheckerOptions(
  { workload, system }: { readonly workload: Workload; readonly system: System },
  given: Choices,
  settings: Settings,
): Pick<Plan, 'checkerOptions'> {
  const declared = system.traits?.checkerOptions?.({ workload: workload.name, settings }) ?? {};
  let fromSystem: PlannedCheckerOptions;
  try {
    fromSystem = parseChoices(workload, validateOptions(runCheckerOptions, declared));
  } catch (error) {
    throw new UsageError(`\`checkerOptions\` of the system ${system.name}: ${messageOf(error)}`);
  }
  const options = { ...fromSystem, ...parseChoices(workload, given) };
  if (Object.keys(options).length === 0) return {};
  const needsSettling = options.staleReads === 'allow';
  return {
    checkerOptions: {
      ...options,
      ...(needsSettling && { settleMs: options.settleMs ?? defaultSettleMs }),
    },
  };
}

function parseChoices(workload: Workload, choices: Choices): PlannedCheckerOptions {
  const supported = listCheckerFlags(workload);
  const texts: Record<string, string> = {};
  for (const name of Object.keys(runCheckerOptions) as (keyof Choices)[]) {
    const value = choices[name];
    if (value === undefined || value === false) continue;
    const flag = toFlagName(name);
    if (!supported.includes(flag)) {
      const offered = Object.keys(runCheckerOptions)
        .map(toFlagName)
        .filter((each) => supported.includes(each));
      const list = offered.map((each) => `--${each}`).join(', ') || 'it has none';
      throw new UsageError(
        `expected a checker option of the workload "${workload.name}" (${list}), got --${flag}; leave it out, or choose another workload`,
      );
    }
    texts[flag] = String(value);
  }
  // Only a lease may be `none` or `unknown`.
  if (texts.settle !== undefined) parseDuration(texts.settle, '--settle');
  return parseCheckerFlags(texts) as PlannedCheckerOptions;
}

/** The flags of `dtest check` that a workload's checker understands. */
export function listCheckerFlags({ checkerSpec }: Workload): readonly string[] {
  if (checkerSpec === undefined) return [];
  const { name, extraOptions } = checkerSpec;
  return Object.entries(checkerOptions)
    .filter(([, { option, checkers }]) => checkers.includes(name) || extraOptions.includes(option))
    .map(([flag]) => flag);
}

/** Creates a plan's checker. Throws `UsageError` if the checker rejects the value of an option. */
export function createChecker(plan: Plan, workload: Workload): Checker {
  try {
    return workload.checker(plan);
  } catch (error) {
    throw new UsageError(`the checker of the workload "${workload.name}": ${messageOf(error)}`);
  }
}
