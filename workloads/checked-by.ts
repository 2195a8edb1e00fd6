import { checkMismatches } from '../checkers/cas-mismatches.ts';
import { defaultSettleMs } from '../checkers/final-reads.ts';
import { hasViolations } from '../checkers/violations.ts';
import { type CheckerEntry, type CheckerOptions, checkers } from '../checkers/index.ts';
import { checkLeaderReads } from '../checkers/leader-reads.ts';
import { allowStaleReads } from '../checkers/stale-reads.ts';
import { checkAsCache, checkAsRegular } from '../checkers/weak-registers.ts';
import type { Checker } from '../core/verdict/checker.ts';
import { assertKnown } from '../core/options/nearest.ts';
import type { Guarantee, Workload, WorkloadOptions } from '../core/workload/workload.ts';
import { checkInKeyGroups } from '../checkers/key-groups.ts';
import { createModel } from '../checkers/models/index.ts';

export type Checking = Pick<Workload, 'checker' | 'checkerSpec' | 'guarantee'>;

const always = (): boolean => true;

const convergentRegisters: Guarantee = {
  name: 'stale reads allowed, no lost writes',
  mayHoldLater: always,
};
const freshLeader: Guarantee = {
  name: 'stale reads allowed on followers, no lost writes',
  mayHoldLater: (verdict) => verdict.details?.isOfLeader !== true,
};
const convergentCounters: Guarantee = {
  name: 'convergent, stale reads allowed',
  mayHoldLater: (verdict) => !hasViolations('impossible')(verdict),
};

/** The guarantees of the registered checkers that have several, or an eventual one. */
const guarantees: Readonly<Record<string, (options: CheckerOptions) => Guarantee>> = {
  'set-full': ({ staleReads }) =>
    staleReads === 'allow'
      ? { name: 'convergent, stale reads allowed', mayHoldLater: hasViolations('lost') }
      : { name: 'linearizable elements' },
  'counter-bounds': ({ staleReads }) =>
    staleReads === 'allow' ? { name: 'convergent, stale reads allowed', mayHoldLater: always } : {},
  convergence: () => ({ mayHoldLater: always }),
  'convergent-register': () => convergentRegisters,
  'convergent-counter': () => convergentCounters,
  'leader-election': () => ({ mayHoldLater: (verdict) => !hasViolations('sameTerm')(verdict) }),
  'total-queue': ({ delivery = 'exactly-once' }) => ({
    name: `${delivery} delivery`,
    ...(delivery !== 'at-most-once' && {
      mayHoldLater: hasViolations('lost'),
      mayBeDecidedLater: ({ details }) => Number(details?.probablyLost) > 0,
    }),
  }),
  'unordered-queue': ({ delivery = 'exactly-once' }) => ({ name: `${delivery} delivery` }),
  scans: ({ scans }) => (scans === 'atomic' ? { name: 'atomic scans' } : {}),
  lock: ({ fencing }) => ({
    name: `mutual exclusion ${fencing === 'none' ? 'without' : 'with'} fencing tokens`,
  }),
};

/** The values that only registers have are applied around a checker, which then forbids stale reads. */
function getCheckerOptions({
  checkerOptions: { staleReads, ...others } = {},
}: WorkloadOptions): CheckerOptions {
  return staleReads === 'allow' || staleReads === 'forbid' ? { ...others, staleReads } : others;
}

/** Creates a registered checker that the run's options do not change. */
export function createNamedChecker(name: string, options: CheckerOptions = {}): Checker {
  assertKnown([name], Object.keys(checkers), 'a checker');
  return (checkers[name] as CheckerEntry).create(options);
}

/** Checks a workload with a registered checker. The run's checker options override the workload's `defaults`. */
export function checkedBy(
  name: string,
  defaults: (options: WorkloadOptions) => CheckerOptions = () => ({}),
): Checking {
  assertKnown([name], Object.keys(checkers), 'a checker');
  const { create } = checkers[name] as CheckerEntry;
  const resolve = (options: WorkloadOptions): CheckerOptions => ({
    ...defaults(options),
    ...getCheckerOptions(options),
  });
  return {
    checkerSpec: { name, extraOptions: [] },
    checker: (options) => create(resolve(options)),
    guarantee: (options) => guarantees[name]?.(resolve(options)) ?? {},
  };
}

/** Checks a workload against a model, for linearizability unless another checker is named. */
export function checkedByModel(
  model: NonNullable<CheckerOptions['model']>,
  name = 'linearizable',
): Checking {
  const checking = checkedBy(name, () => ({ model }));
  return {
    ...checking,
    checker: name === 'linearizable' ? checkEachKey(checking.checker, model) : checking.checker,
    checkerSpec: { name, model: typeof model === 'string' ? model : model.name, extraOptions: [] },
  };
}

/** Lets a checker of a model take a long history in parts, if the model's keys are independent. */
function checkEachKey(
  create: Checking['checker'],
  model: NonNullable<CheckerOptions['model']>,
): Checking['checker'] {
  return (options) => {
    const { init } = options.checkerOptions ?? {};
    return checkInKeyGroups(
      create(options),
      createModel(model, init === undefined ? {} : { init }),
    );
  };
}

/** The values of `staleReads` that only registers have. */
const weakRegisters = {
  regular: { check: checkAsRegular, guarantee: { name: 'regular registers' } },
  cache: {
    check: checkAsCache,
    guarantee: { name: 'a cache, with no value that was never written' },
  },
};

function findWeakRegister({
  checkerOptions,
}: WorkloadOptions): (typeof weakRegisters)['regular'] | undefined {
  const { staleReads } = checkerOptions ?? {};
  return staleReads === 'regular' || staleReads === 'cache' ? weakRegisters[staleReads] : undefined;
}

/** Checks registers for linearizability, or for the weaker guarantee that `staleReads` names. */
export function checkedAsRegisters(model: string): Checking {
  const checking = linearizableOr(
    model,
    convergentRegisters,
    (strict, { settleMs = defaultSettleMs, init = null }) =>
      allowStaleReads(strict, { settleMs, init }),
  );
  return {
    ...checking,
    checkerSpec: {
      name: 'linearizable',
      model,
      extraOptions: ['staleReads'],
      hasWeakRegisters: true,
    },
    guarantee(options) {
      if (options.checkerOptions?.staleReads === 'followers') return freshLeader;
      return findWeakRegister(options)?.guarantee ?? checking.guarantee?.(options) ?? {};
    },
    checker: checkEachKey((options) => {
      const { checksMismatches = false, checkerOptions: given = {} } = options;
      const checker = checking.checker(options);
      if (given.staleReads === 'followers') {
        const checkerOptions = { ...given, staleReads: 'allow' } as const;
        return checkLeaderReads(checker, checking.checker({ ...options, checkerOptions }));
      }
      const weak = findWeakRegister(options);
      if (weak !== undefined) return weak.check(checker, given.init ?? null);
      // A mismatch is a read, and so may be stale if reads may.
      if (!checksMismatches || 'failedCas' in given || given.staleReads === 'allow') return checker;
      const checkerOptions = { ...given, failedCas: 'assert' } as const;
      return checkMismatches(checker, checking.checker({ ...options, checkerOptions }));
    }, model),
  };
}

/** Checks grow-only sets for lost elements and, unless the run allows them, stale reads. */
export function checkedAsSets(): Checking {
  return checkedBy('set-full', () => ({ settleMs: defaultSettleMs }));
}

/** Checks counters for linearizability or, with `staleReads: 'allow'`, for convergence. */
export function checkedAsCounters(): Checking {
  return linearizableOr('counter', convergentCounters, (_, options) =>
    createNamedChecker('convergent-counter', options),
  );
}

/** Checks linearizability, or a weaker guarantee if the run allows stale reads. */
function linearizableOr(
  model: string,
  weaker: Guarantee,
  weaken: (strict: Checker, options: CheckerOptions) => Checker,
): Checking {
  const { checker } = checkedByModel(model);
  const isWeak = ({ checkerOptions }: WorkloadOptions): boolean =>
    checkerOptions?.staleReads === 'allow';
  return {
    checkerSpec: { name: 'linearizable', model, extraOptions: ['staleReads'] },
    checker: checkEachKey(
      (options) =>
        isWeak(options) ? weaken(checker(options), getCheckerOptions(options)) : checker(options),
      model,
    ),
    guarantee: (options) => (isWeak(options) ? weaker : {}),
  };
}

/** Returns the isolation level that `--set consistency=LEVEL` declares, as a checker option. */
export function getConsistencyOption({ settings }: WorkloadOptions): {
  readonly consistency?: string;
} {
  const level = settings?.consistency;
  return level === undefined ? {} : { consistency: level };
}
