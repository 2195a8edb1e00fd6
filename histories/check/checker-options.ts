import type { CheckerOptions } from '../../checkers/index.ts';
import type { TextOption } from '../../core/options/option.ts';
import { UsageError } from '../../core/failure.ts';

/** A flag of `dtest check` that configures some checkers. */
interface CheckerOption {
  readonly checkers: readonly string[];
  /** Those of them that do not take it in a run. */
  readonly exceptInRuns?: readonly string[];
  /** The name of the option in `CheckerOptions`. */
  readonly option: string;
  readonly description: string;
  /** The placeholder in the help. Default: the allowed values. */
  readonly valueName?: string;
  /** The allowed values. Default: any string. */
  readonly values?: readonly string[];
  /** The values that allow more histories, which an invalid verdict may suggest. */
  readonly weaker?: readonly string[];
  /** How the flag's value is parsed. Default: it remains a string. */
  readonly means?: 'json' | 'integer' | 'duration' | 'true or false' | 'list';
}

/** The values of an option that decides whether an anomaly is a violation. */
export const forbidOrAllow = {
  values: ['forbid', 'allow'],
} as const;

/** The checker options as a caller of `check` or `shrink` passes them. */
export type CheckerOptionsInput = Omit<CheckerOptions, 'model' | 'logs' | 'lacksRealTime'>;

/** Describes a checker flag as an option of a command. The help text names the checkers that use it. */
export function describeCheckerFlag(flag: string): Omit<TextOption, 'default' | 'accepts'> {
  const option = checkerOptions[flag];
  if (option === undefined) throw new Error(`expected a checker flag, got --${flag}`);
  const { description, checkers, valueName, values } = option;
  return {
    kind: 'text',
    group: 'Checker',
    description: `${description} Checkers: ${checkers.join(', ')}.`,
    ...(valueName !== undefined && { valueName }),
    ...(values && { values }),
  };
}

/** The checkers that need a model. */
export const modelledCheckers: ReadonlySet<string> = new Set(['linearizable', 'sequential']);

/** The checker options, by flag name. */
export const checkerOptions: Readonly<Record<string, CheckerOption>> = {
  init: {
    checkers: [
      'linearizable',
      'sequential',
      'sessions',
      'monotonic-reads',
      'read-your-writes',
      'monotonic-writes',
      'writes-follow-reads',
      'counter-bounds',
      'convergent-register',
      'convergent-counter',
      'isolation',
      'rw-register',
    ],
    option: 'init',
    valueName: 'JSON',
    description: 'Initial value of the object, as JSON.',
    means: 'json',
  },
  'failed-cas': {
    checkers: ['linearizable', 'sequential'],
    option: 'failedCas',
    description:
      'Meaning of a failed cas: nothing (drop), or that the register had another value (assert). Default: drop.',
    values: ['drop', 'assert'],
  },
  algorithm: {
    checkers: ['linearizable'],
    option: 'algorithm',
    valueName: 'NAME',
    description:
      'Linearizability algorithm. Default: auto, the fastest that applies to the history.',
    values: ['auto', 'search', 'porcupine'],
  },
  consistency: {
    checkers: ['list-append', 'rw-register', 'isolation'],
    option: 'consistency',
    valueName: 'LEVEL',
    description:
      'Isolation level to check, such as serializable. Default: strict-serializable, or causal for the isolation checker.',
  },
  assume: {
    checkers: ['rw-register'],
    option: 'assume',
    valueName: 'GUARANTEES',
    description:
      'Per-key guarantees of the system: linearizable-keys, sequential-keys, or both, comma-separated. Default: none.',
    means: 'list',
  },
  total: {
    checkers: ['bank'],
    option: 'total',
    valueName: 'N',
    description: 'Expected sum of all balances. Default: the most frequently read total.',
    means: 'integer',
  },
  accounts: {
    checkers: ['bank'],
    option: 'accounts',
    valueName: 'NAMES',
    description:
      'Accounts that every read must contain, such as a,b,c, or any if they may change. Default: those of the first read.',
    means: 'list',
  },
  'negative-balances': {
    checkers: ['bank'],
    option: 'negativeBalances',
    valueName: 'RULE',
    description: 'Whether a negative balance is a violation. Default: forbid.',
    ...forbidOrAllow,
    weaker: ['allow'],
  },
  'stale-reads': {
    checkers: ['set-full', 'counter-bounds'],
    option: 'staleReads',
    description:
      'Whether a stale read is a violation. With allow, only the final reads must be up to date. Default: allow for broadcasts and for counters with reads marked :final?, otherwise forbid.',
    ...forbidOrAllow,
    weaker: ['allow'],
  },
  delivery: {
    checkers: ['total-queue', 'unordered-queue', 'set-full'],
    // What a system declares for its queues must not weaken the check of its sets.
    exceptInRuns: ['set-full'],
    option: 'delivery',
    valueName: 'GUARANTEE',
    description:
      'Delivery guarantee of the queue. With at-least-once, dtest check also lets a read of a set repeat an element. Default: exactly-once.',
    values: ['exactly-once', 'at-least-once', 'at-most-once'],
    weaker: ['at-least-once'],
  },
  lease: {
    checkers: ['lock'],
    option: 'lease',
    valueName: 'DURATION',
    description:
      'Time until an unreleased lock expires: a duration such as 10s, none (never) or unknown. Default: unknown.',
    means: 'duration',
  },
  fencing: {
    checkers: ['lock'],
    option: 'fencing',
    description:
      'Whether holders get fencing tokens. With none, only mutual exclusion is checked. Default: tokens.',
    values: ['tokens', 'none'],
    weaker: ['none'],
  },
  reentrant: {
    checkers: ['lock'],
    option: 'reentrant',
    description: 'Whether the holder of a lock may acquire it again. Default: false.',
    values: ['true', 'false'],
    means: 'true or false',
  },
  scans: {
    checkers: ['scans'],
    option: 'scans',
    description:
      'Whether a scan shows each key at some moment of the scan (per-key), or all keys at one moment (atomic). Default: per-key.',
    values: ['per-key', 'atomic'],
    weaker: ['per-key'],
  },
  reading: {
    checkers: ['monotonic'],
    option: 'reading',
    valueName: 'OPERATION',
    description: 'Operation whose results must be monotonic. Default: read.',
  },
  growth: {
    checkers: ['monotonic'],
    option: 'growth',
    description:
      'Whether a later result must be greater (strict) or may be equal (weak). Default: weak.',
    values: ['strict', 'weak'],
    weaker: ['weak'],
  },
  'real-time': {
    checkers: ['monotonic'],
    option: 'realTime',
    description:
      'Whether it is a violation if a process reads less than another process read earlier. Default: forbid.',
    ...forbidOrAllow,
    weaker: ['allow'],
  },
  readings: {
    checkers: ['convergence'],
    option: 'readings',
    valueName: 'OPERATIONS',
    description: 'Read-only operations, comma-separated. Default: read,get.',
    means: 'list',
  },
  order: {
    checkers: ['convergence'],
    option: 'order',
    description: 'Whether the order of the elements of a list matters. Default: matters.',
    values: ['matters', 'ignored'],
    weaker: ['ignored'],
  },
  settle: {
    checkers: ['convergence', 'convergent-register', 'convergent-counter'],
    option: 'settleMs',
    valueName: 'DURATION',
    description:
      'Time after which an indeterminate update has either reached every replica or never will, such as 5s.',
    means: 'duration',
  },
};

/** Splits a caller's options into checker options and all others. Throws `UsageError` for a value that is not allowed. */
export function splitCheckerOptions(options: Readonly<Record<string, unknown>>): {
  readonly ofCheckers: CheckerOptions;
  readonly given: Readonly<Record<string, unknown>>;
} {
  for (const { option, values, means } of Object.values(checkerOptions)) {
    const value = options[option];
    // A checker might take an unknown word for its weaker guarantee.
    if (values === undefined || means !== undefined || typeof value !== 'string') continue;
    if (!values.includes(value))
      throw new UsageError(`expected a value of ${option} (${values.join(', ')}), got "${value}"`);
  }
  const known = new Set(Object.values(checkerOptions).map(({ option }) => option));
  const entries = Object.entries(options).filter(([, value]) => value !== undefined);
  return {
    ofCheckers: Object.fromEntries(entries.filter(([name]) => known.has(name))),
    given: Object.fromEntries(entries.filter(([name]) => !known.has(name))),
  };
}
