import type { Failure, Problem } from '../../core/run/exploration.ts';
import { type Case, formatPin, inOrder, withoutFaults } from './cases.ts';
import { listObservedOrder } from './conflicts.ts';
import { getFaultGroup } from './faults.ts';
import type { IdleBehavior } from './idle-behavior.ts';
import { listWrites, passesLogin, suspectLogin } from './login-page.ts';
import { type CaseOptions, type CaseRun, runCase } from './run-case.ts';

export interface RunnerOptions extends Pick<
  CaseOptions,
  'testbed' | 'scenario' | 'timeoutMs' | 'delayMs' | 'signal' | 'uncaught'
> {
  readonly idle: IdleBehavior;
  readonly nextId: () => number;
  readonly onProgress: (message: string) => void;
}

/** A case's run, and its failure if it could not be explained away. */
export interface Attempt {
  readonly run: CaseRun;
  readonly failure?: Failure;
}

/** A worker counts as ready before it has loaded, and the first request fills pools and caches. */
const minColdTimeoutMs = 15_000;
const minStallMs = 200;
/** A failure that depends on timing within the application may need several attempts. */
const maxRepeats = 3;
const timedProblems: readonly Problem['kind'][] = ['timeout', 'hang', 'open-transaction'];

/**
 * Runs the cases of one scenario on shared processes. A case may therefore fail because of an earlier
 * one, or because the machine was busy, so a failure counts only if it recurs on new processes.
 */
export class Runner {
  readonly warnings = new Set<string>();
  /** The failure whose repetition is in progress. It stands if that is cut off. */
  unconfirmed: Failure | undefined;
  /** Whether the scenario no longer passes without faults, even on new processes. */
  isBroken = false;
  /** How the scenario runs without faults: in order, once its requests are known to race. */
  control: Case = withoutFaults;
  /** The order of the conflicting statements in a run that failed although dtest did nothing. */
  #observedRace: readonly string[] | undefined;
  /** Whether an interleaving waits long for a silent request, so that the machine's speed does not matter. */
  isPatient = true;
  /** Whether other runs have made the warm-up unnecessary. */
  protected isWarm = false;
  /** The sites of the run before the baseline. */
  warmUpSites: CaseRun['sites'] = [];
  readonly #fixtures = new Map<number, unknown>();
  readonly #usualCounts = new Map<string, number>();
  readonly #options: RunnerOptions;
  /** The cases since all processes were last started. */
  #history: Case[] = [];
  #usual: Pick<CaseRun, 'durationMs' | 'longestSilenceMs' | 'concurrency'> | undefined;
  /** How long the first run on new processes took. */
  #coldMs = 0;

  constructor(options: RunnerOptions) {
    this.#options = options;
  }

  /** Runs the scenario twice without faults: to fill pools and caches, and to record it. */
  async runBaseline(): Promise<CaseRun> {
    const warmUp = await this.#learn();
    if (warmUp.problem !== undefined) return warmUp;
    this.warmUpSites = warmUp.sites;
    this.#coldMs = Math.max(this.#coldMs, warmUp.durationMs);
    const baseline = this.isWarm ? warmUp : await this.#learn();
    if (baseline.problem !== undefined) return baseline;
    await this.#options.idle.listen(baseline);
    if (!this.isWarm && this.#options.idle.claim([warmUp, baseline])) return this.runBaseline();
    for (const warning of this.#options.idle.listWarnings()) this.warnings.add(warning);
    return { ...baseline, concurrency: Math.max(baseline.concurrency, warmUp.concurrency) };
  }

  /** Returns the response of a run that has only met a login page, or undefined. */
  async findLoginPage(run: CaseRun): Promise<string | undefined> {
    const suspected = await suspectLogin(run, (scenario) =>
      new Runner({ ...this.#options, scenario }).run(withoutFaults),
    );
    return suspected && !passesLogin(listWrites(run), suspected) ? suspected.response : undefined;
  }

  /** Whether the user has accepted this crash. */
  isAccepted(_: Problem): boolean {
    return false;
  }

  /** Estimates how long a case takes. */
  estimateMs({ faults }: Case): number {
    const { testbed, delayMs } = this.#options;
    const groups = faults.map(({ kind }) => getFaultGroup(kind));
    const restartMs = groups.includes('kill') ? testbed.startMs + this.#coldMs : 0;
    return (this.#usual?.durationMs ?? 0) + restartMs + (groups.includes('delay') ? delayMs : 0);
  }

  /** Follows the order of a race that occurred by itself, and returns the case that repeats it. */
  async takeObservedRace(): Promise<Case | undefined> {
    const observed = this.#observedRace;
    this.#observedRace = undefined;
    if (observed === undefined) return undefined;
    const { switches } = await this.run({ ...inOrder, observed });
    return { faults: [], switches };
  }

  /** Runs a case. If it fails, finds out whether it, an earlier case or neither is the cause. */
  async attempt(plan: Case): Promise<Attempt> {
    const warmUp =
      this.#options.testbed.needsReset || this.#options.testbed.isCold
        ? await this.run(this.control)
        : undefined;
    const run =
      warmUp?.problem === undefined ? await this.run(plan) : { ...warmUp, isReached: false };
    const { problem } = run;
    if (problem === undefined) return { run };
    const isFaulted = run.isReached && formatPin(plan) !== '';
    const pin = isFaulted ? formatPin(plan) : '';
    const failure = { ...problem, pin, steps: run.steps };
    if (problem.kind === 'error' && isFaulted) {
      const doubt =
        'A call may fail under a fault. Catch its error and assert what must hold afterwards, or move it into `prepare` or `check`.';
      return { run, failure: { ...failure, doubt } };
    }
    // A crash needs no repetition to count, only to find its case.
    const addDoubt = (doubt: string): Failure =>
      problem.kind === 'crash' && isFaulted ? failure : { ...failure, doubt };
    const isTimed = timedProblems.includes(problem.kind);
    const earlier = this.#history.filter((each) => each !== plan);
    const sinceKill = earlier.slice(Math.max(0, earlier.findLastIndex(killsProcess)));
    const hasSurvivors =
      earlier.length > sinceKill.length && this.#options.testbed.programs.length > 1;
    const suspects = [
      [plan],
      ...(earlier.length > 0 ? [earlier.slice(-1)] : []),
      ...(isFaulted && !isTimed ? Array.from({ length: maxRepeats - 1 }, () => [plan]) : []),
      ...(sinceKill.length > 0 ? [[...sinceKill, plan]] : []),
      // The processes that were not killed have kept their state.
      ...(hasSurvivors ? [[...earlier, plan]] : []),
    ];
    this.unconfirmed = addDoubt('The exploration ended before it could be repeated.');
    let repeated: Failure | undefined;
    for (const cases of suspects) {
      this.#options.onProgress(`repeating a failure on new processes · ${problem.message}`);
      repeated = await this.#reproduce(cases.filter((each) => formatPin(each) !== ''));
      if (repeated !== undefined || this.isBroken) break;
    }
    this.unconfirmed = undefined;
    if (repeated !== undefined) return { run, failure: repeated };
    if (this.isBroken || problem.kind !== 'timeout' || !(await run.passesNow())) {
      const doubt = this.isBroken
        ? 'Afterwards the scenario also failed without faults. Give each case its own data, with `id`.'
        : 'It did not fail again. The scenario or the application depends on timing.';
      return { run, failure: addDoubt(doubt) };
    }
    this.warnings.add(
      `a check timed out once, but passed later and when its case was repeated: ${formatPin(plan) || 'no fault'}: ${problem.message}`,
    );
    return { run: { ...run, problem: undefined } };
  }

  /** Runs cases on new processes, and then the scenario without faults, to see whether they recovered. */
  async #reproduce(cases: readonly Case[]): Promise<Failure | undefined> {
    this.#options.testbed.needsReset = true;
    const control = cases.some(({ switches }) => switches !== undefined) ? inOrder : this.control;
    this.isBroken = (await this.run(control)).problem !== undefined;
    if (this.isBroken || cases.length === 0) return undefined;
    let lastSteps: CaseRun['steps'] = [];
    let isReached = false;
    for (const [at, plan] of [...cases, control].entries()) {
      const run = await this.run(plan);
      const isAftermath = at === cases.length;
      if (!isAftermath) {
        isReached ||= run.isReached;
        lastSteps = run.steps;
      }
      if (run.problem === undefined) continue;
      if (!isReached) return undefined;
      const prefix = isAftermath ? 'the next run, without faults, failed: ' : '';
      const causes = cases.slice(0, at + 1);
      const sequence = causes.length > 1 ? `after ${causes.length} cases in a row, ` : '';
      const message = sequence + prefix + run.problem.message;
      const steps = isAftermath ? [...lastSteps, ...run.steps] : run.steps;
      return { ...run.problem, message, pin: formatPin(...causes), steps };
    }
    return undefined;
  }

  async #learn(): Promise<CaseRun> {
    const run = await this.run(this.control);
    if (run.problem === undefined) this.#usual = run;
    else if (run.problem.kind === 'hang') return run;
    for (const { label, occurrence, moment } of run.sites) {
      if (moment === 'before') this.#usualCounts.set(label, occurrence);
    }
    return run;
  }

  protected execute(plan: Case, options: CaseOptions): Promise<CaseRun> {
    return runCase(plan, options);
  }

  /** Runs a case once. */
  async run(plan: Case): Promise<CaseRun> {
    const { testbed, idle, nextId } = this.#options;
    if (testbed.needsReset) {
      this.#history = [];
      await testbed.reset();
    }
    const wasCold = testbed.isCold;
    const timeoutMs = Math.max(this.#options.timeoutMs, wasCold ? minColdTimeoutMs : 0);
    testbed.isCold = false;
    const isKill = killsProcess(plan);
    // In an interleaving, requests that would overlap run one after the other.
    const turns = plan.switches === undefined ? 1 : Math.max(1, this.#usual?.concurrency ?? 1);
    const usualMs = turns * (this.#usual?.durationMs ?? timeoutMs) + (isKill ? this.#coldMs : 0);
    const stallMs = minStallMs + 1.5 * (this.#usual?.longestSilenceMs ?? minStallMs);
    const run = await this.execute(plan, {
      ...this.#options,
      timeoutMs,
      id: nextId(),
      fixtures: this.#fixtures,
      usualCounts: this.#usualCounts,
      background: idle.labels,
      isClaimed: idle.isClaimed,
      listLeftLocks: (statements) => idle.locks.listLeft(statements, wasCold || testbed.isCold),
      isUsuallyOpen: (connection, last) => idle.isUsuallyOpen(connection, last),
      hangMs: usualMs + timeoutMs,
      stallMs,
      firstStallMs: stallMs + (this.isPatient || this.unconfirmed ? timeoutMs / 2 : 0),
    });
    const { kind } = run.problem ?? {};
    const mayBeRace = kind !== undefined && plan === withoutFaults && run.concurrency > 1;
    if (mayBeRace) this.#observedRace = listObservedOrder(run);
    // A restart is expensive, and these say nothing against the processes.
    const isHarmless = kind === 'error' || (kind === 'assertion' && mayBeRace);
    testbed.needsReset = isHarmless ? testbed.listTransactions().length > 0 : kind !== undefined;
    if (plan.faults.length > 0) this.#history.push(plan);
    return run;
  }
}

function killsProcess({ faults }: Case): boolean {
  return faults.some(({ kind }) => kind.name === 'kill');
}
