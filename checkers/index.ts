import type { Checker } from '../core/verdict/checker.ts';
import type { Json } from '../core/json.ts';
import { type BankOptions, bank } from './bank.ts';
import type { Algorithm, FailedCas } from './linearizability/index.ts';
import { linearizable } from './linearizability/index.ts';
import { type ConvergenceOptions, convergence } from './convergence.ts';
import { convergentCounter } from './convergent-counter.ts';
import { counterBounds } from './counter-bounds.ts';
import { placement } from './placement.ts';
import { dht } from './dht.ts';
import { echo } from './echo.ts';
import { defaultSettleMs } from './final-reads.ts';
import { kafka } from './kafka.ts';
import { leaderElection } from './leader-election.ts';
import { type LockOptions, lock } from './lock.ts';
import { type LogPatternsOptions, logPatterns } from './log-patterns.ts';
import { createModel, models } from './models/index.ts';
import type { Model, ModelEntry } from './models/model.ts';
import { requireNumber } from './models/value.ts';
import { guarantees } from './sessions/guarantees.ts';
import { sessions } from './sessions.ts';
import { type MonotonicOptions, monotonic } from './monotonic.ts';
import { type ScanOptions, scans } from './scans/scans.ts';
import { sequential } from './sequential.ts';
import { type SetFullOptions, setFull } from './set-full.ts';
import { allowStaleReads } from './stale-reads.ts';
import { stats } from './stats.ts';
import { type IsolationOptions, isolation } from './transactions/isolation.ts';
import { type ListAppendOptions, listAppend } from './transactions/list-append.ts';
import { longFork } from './transactions/long-fork.ts';
import { type RwRegisterOptions, rwRegister } from './transactions/rw-register.ts';
import { type QueueOptions, totalQueue } from './total-queue.ts';
import { uniqueIds } from './unique-ids.ts';
import { unorderedQueue } from './unordered-queue.ts';
import { watch } from './watch.ts';
import { withMalformedResults } from './malformed-results.ts';

/** The options of all checkers. Each checker ignores those that it does not use. */
export interface CheckerOptions
  extends
    BankOptions,
    SetFullOptions,
    QueueOptions,
    MonotonicOptions,
    LockOptions,
    ScanOptions,
    LogPatternsOptions,
    ConvergenceOptions,
    ListAppendOptions,
    IsolationOptions,
    RwRegisterOptions {
  /** The model or its name, for `linearizable` and `sequential`. Default: `cas-register`. */
  readonly model?: string | ModelEntry;
  /** The initial value of the model, or of the counter. */
  readonly init?: Json;
  readonly failedCas?: FailedCas;
  readonly algorithm?: Algorithm;
}

/** A checker's registry entry. */
export interface CheckerEntry {
  readonly name: string;
  /** One sentence that states what `valid` guarantees. */
  readonly summary: string;
  /** Time complexity in n, the number of operations. */
  readonly cost: string;
  /** Its section in the manual and in usage.ts, if that is not the name of the checker. */
  readonly section?: string;
  readonly create: (options?: CheckerOptions) => Checker;
}

const entries: readonly CheckerEntry[] = [
  {
    ...entry(
      'n log n with unique values, else exponential in concurrency',
      ({ model, init, ...options } = {}) => linearizable(resolveModel(model, init), options),
    ),
    summary: 'every operation took effect at one moment between its call and its return',
  },
  {
    ...entry(
      'that of `linearizable` where it holds, else exponential',
      ({ model, init, ...options } = {}) => sequential(resolveModel(model, init), options),
    ),
    summary: 'all operations fit into one order that keeps the order of every process',
  },
  entry('n', () => stats),
  entry('n', () => uniqueIds),
  entry('n', () => echo),
  entry('n', () => kafka),
  entry('number of balances read', bank),
  entry('n log n', ({ init = 0, ...options } = {}) =>
    counterBounds({ ...options, init: requireNumber(init, 'the initial value') }),
  ),
  entry('size of the reads, plus n log n', setFull),
  entry('n log n', totalQueue),
  entry('n log n', unorderedQueue),
  entry('n; n for each process where sessions disagree', ({ init = null } = {}) =>
    sessions({ init }),
  ),
  ...guarantees.map((guarantee) => ({
    ...entry('that of `sessions`', ({ init = null } = {}) =>
      sessions({ guarantees: [guarantee], init }),
    ),
    section: 'sessions',
  })),
  entry('about n', listAppend),
  entry('n log n', monotonic),
  entry('n log n', lock),
  entry('n log n', () => watch),
  entry('that of `linearizable`', scans),
  entry('n log n', convergence),
  entry('that of `linearizable`', ({ init = null, settleMs = defaultSettleMs } = {}) => ({
    ...allowStaleReads(linearizable(resolveModel('cas-register', init), {}), { init, settleMs }),
    name: 'convergent-register',
  })),
  entry('n log n', ({ init = 0, settleMs = defaultSettleMs } = {}) =>
    convergentCounter({ settleMs, init: requireNumber(init, 'the initial value') }),
  ),
  entry('n', () => leaderElection),
  entry('n', () => placement),
  entry('n', () => dht()),
  entry('size of the logs', logPatterns),
  entry('about n', rwRegister),
  entry('n log n', () => longFork),
  entry('n√n to n times clients', isolation),
];

/** Creates a registry entry, with the name and summary of the checker's default configuration. */
function entry(cost: string, create: CheckerEntry['create']): CheckerEntry {
  const { name, summary } = create();
  const createChecker = (options: CheckerOptions = {}): Checker => {
    const usesModel = name === 'linearizable' || name === 'sequential';
    return withMalformedResults(
      create(options),
      usesModel ? nameBundledModel(options.model) : name,
    );
  };
  return { name, summary, cost, create: createChecker };
}

/** A custom model may have the name of a bundled one, with other results. */
function nameBundledModel(model: CheckerOptions['model']): string | undefined {
  if (typeof model !== 'object') return model;
  return models[model.name] === model ? model.name : undefined;
}

function resolveModel(model: CheckerOptions['model'] = 'cas-register', init?: Json): Model {
  return createModel(model, init === undefined ? {} : { init });
}

/** Returns the section of the manual that describes a checker. */
export function sectionOf({ name, section = name }: CheckerEntry): string {
  return section;
}

/** Every checker by name. */
export const checkers: Readonly<Record<string, CheckerEntry>> = Object.fromEntries(
  entries.map((entry) => [entry.name, entry]),
);
