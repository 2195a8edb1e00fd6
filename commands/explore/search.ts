import { type Decision, decide } from '../../core/verdict/decision.ts';
import { messageOf } from '../../core/failure.ts';
import type { CaseResult, Failure, ScenarioResult } from '../../core/run/exploration.ts';
import { formatCoverage, formatKinds } from '../../reports/exploration/steps.ts';
import { formatRoughDuration, plural } from '../../reports/format.ts';
import { formatDuration } from '../../plan/options/durations.ts';
import { Agenda, type AgendaOptions } from './agenda.ts';
import { describeBaseline } from './baseline.ts';
import { type Case, formatPin, inOrder } from './cases.ts';
import { baselineConditions, scenarioConditions } from './conditions.ts';
import type { CaseRun } from './run-case.ts';
import type { Runner, RunnerOptions } from './runner.ts';

export interface SearchOptions extends Omit<RunnerOptions, 'scenario'>, AgendaOptions {
  readonly name: string;
  /** If there are any, no other case runs. */
  readonly pins: readonly Case[];
  /** No case starts after it. Without it, every essential case runs. */
  readonly timeMs: number | undefined;
  /** When `timeMs` ends, if several searches share it. */
  readonly endMs?: number;
  /** The part of the time that cases may use if they are not essential. Default: 1. */
  readonly share?: number;
  /** The time that the searches of a scenario can still add to finish their interleavings. Default: all of it. */
  readonly overtime?: Overtime;
  readonly maxFailures: number;
}

export interface Overtime {
  leftMs: number;
}

/** Without `time`, a scenario goes on until its interleavings are finished, if that takes less than this. */
export function createOvertime(): Overtime {
  return { leftMs: 60_000 };
}

export interface SearchResult extends Pick<Decision, 'unmet'> {
  readonly result: ScenarioResult;
  readonly hasOverlap: boolean;
  /** Those of the result, except for cases that were not reached. */
  readonly warnings: readonly string[];
  /** Whether `time` left out an essential case. */
  readonly isOutOfTime: boolean;
  /** What ended the search, if the harness failed or the scenario misused it. */
  readonly error?: unknown;
}

/** For the cases that are not essential. */
const defaultTimeMs = 10_000;
/** Interleavings come first, so that a race is not blamed on a fault, but they leave time for faults. */
const interleavingShare = 0.4;
const maxInconclusive = 3;

/** Chooses and runs the cases of one scenario, and derives its verdict. */
export class Search {
  readonly #options: SearchOptions;
  readonly #runner: Runner;
  readonly #agenda: Agenda;
  #startMs = performance.now();
  readonly #cases: CaseResult[] = [];
  readonly #failures: Failure[] = [];
  #baseline: CaseRun | undefined;
  #loginPage: string | undefined;
  #hasRace = false;
  #hasInjectedFault = false;
  #harnessError: string | undefined;

  constructor(options: SearchOptions, runner: Runner) {
    this.#options = options;
    this.#runner = runner;
    this.#agenda = new Agenda(options);
  }

  async run(): Promise<SearchResult> {
    const { signal, testbed } = this.#options;
    try {
      signal?.throwIfAborted();
      // The damage of an earlier scenario must not use up this one's budget.
      if (testbed.needsReset) await testbed.reset();
      this.#startMs = performance.now();
      await this.#explore();
    } catch (error) {
      testbed.needsReset = true;
      const { unconfirmed } = this.#runner;
      if (unconfirmed !== undefined) {
        const { pin } = unconfirmed;
        if (pin !== '') this.#cases.push({ pin, result: 'inconclusive', durationMs: 0 });
        this.#addFailure(unconfirmed);
      }
      if (signal?.aborted !== true) {
        this.#harnessError = messageOf(error);
        return { ...(await this.#conclude()), error };
      }
    }
    return this.#conclude();
  }

  async #conclude(): Promise<SearchResult> {
    const { name, testbed, signal, pins, faults } = this.#options;
    const logs = await testbed.scenarioWatch.takeLogs();
    const exits = await testbed.scenarioWatch.takeExits();
    const leftOut = countByKind(this.#agenda.listAll());
    const baseline = describeBaseline(this.#baseline, testbed);
    const unreached = this.#agenda.listUnreached();
    const listMissed = (isConflict: boolean): readonly string[] =>
      unreached
        .filter(({ point }) => point.isRequired && (point.kind === 'conflict') === isConflict)
        .flatMap(({ plan, holdsReply }) => (holdsReply ? [] : formatPin(plan)));
    const coverage = {
      ...(pins.length === 0 && { coverage: this.#agenda.measureCoverage() }),
      cases: this.#cases,
      leftOut,
      ...(Object.keys(leftOut).length > 0 && { leftOutBecause: this.#explainLeftOut() }),
      failures: this.#failures.toSorted(
        (one, other) => Number('doubt' in one) - Number('doubt' in other),
      ),
    };
    const { valid, unmet } = decide(scenarioConditions, {
      ...baseline,
      ...coverage,
      crash: exits.find(({ problem }) => problem && !this.#runner.isAccepted(problem))?.problem,
      logs,
      isInterrupted: signal?.aborted === true,
      harnessError: this.#harnessError,
      isPinned: pins.length > 0,
      wantsFaults: faults.length > 0 && pins.length === 0,
      hasInjectedFault: this.#hasInjectedFault,
      isSerialized: this.#agenda.isSerialized,
      loginPage: this.#loginPage,
      unreached: listMissed(false),
      unreachedConflicts: listMissed(true),
      blockedConflicts: unreached.flatMap(({ holdsReply, last }) =>
        holdsReply && last?.statement ? last.statement.shape : [],
      ),
    });
    const warnings = [
      ...this.#runner.warnings,
      ...(this.#cases.length === 0 || this.#options.pair ? [] : baseline.warnings),
      ...(this.#harnessError === undefined ? [] : [`aborted: ${this.#harnessError}`]),
      ...logs.warnings,
    ];
    const result = {
      name,
      valid,
      reason: unmet[0]?.reason ?? this.#describeSuccess(),
      ...coverage,
      baseline: { durationMs: this.#baseline?.durationMs ?? 0, steps: this.#baseline?.steps ?? [] },
      warnings: [
        ...warnings,
        ...unreached.slice(0, 3).map(({ plan }) => `essential but not reached: ${formatPin(plan)}`),
      ],
      elapsedMs: performance.now() - this.#startMs,
    };
    const isOutOfTime = this.#agenda.listEssential().length > 0 && this.#findStop() === null;
    return { result, unmet, warnings, hasOverlap: this.#agenda.hasOverlap, isOutOfTime };
  }

  async #explore(): Promise<void> {
    const { pins, testbed, onProgress } = this.#options;
    onProgress('running without faults');
    const baseline = await this.#runBaseline();
    if (baseline.problem !== undefined) return;
    const facts = describeBaseline(baseline, testbed);
    // A refused request that writes, such as a failed login, may still reveal a bug.
    const outcomes = facts.hasWritten ? [] : facts.outcomes;
    if (decide(baselineConditions, { ...facts, outcomes }).valid !== 'valid') return;
    this.#loginPage = await this.#runner.findLoginPage(baseline);
    if (pins.length > 0) {
      for (const pin of pins) if (!this.#runner.isBroken) await this.#try(pin);
    } else {
      this.#agenda.plan(baseline.sites, this.#runner.warmUpSites, baseline.concurrency);
      await this.#search();
    }
    // The last fault may have left damage that only the next run shows.
    if (this.#failures.length === 0 && this.#cases.length > 0 && this.#options.pair === undefined) {
      const { failure } = await this.#runner.attempt(this.#runner.control);
      if (failure !== undefined) this.#addFailure(failure);
    }
    if (pins.length === 0) await this.#tryObservedRace();
    testbed.needsReset ||= this.#failures.some(({ finding }) => finding === undefined);
  }

  async #search(): Promise<void> {
    const { timeMs, share = 1 } = this.#options;
    const agenda = this.#agenda;
    const findEssential = (faultCount: number) => () =>
      agenda.listEssential().find(({ faults }) => faults.length === faultCount);
    let endMs = this.#options.endMs ?? this.#startMs + (timeMs ?? Infinity);
    await this.#tryUntil(endMs, findEssential(0), interleavingShare);
    if (performance.now() < endMs) await this.#tryObservedRace();
    if (!this.#hasRace) await this.#tryUntil(endMs, findEssential(1));
    await this.#tryUntil(endMs, findEssential(0));

    endMs =
      timeMs === undefined
        ? performance.now() + share * defaultTimeMs
        : this.#startMs + share * (endMs - this.#startMs);
    // Many searches that each overrun a small share would multiply the budget.
    if (share < 1) endMs -= this.#runner.estimateMs(inOrder);
    this.#runner.isPatient = false;
    await this.#tryUntil(endMs, () => agenda.interleavings.take(), interleavingShare);
    if (!this.#hasRace) await this.#tryUntil(endMs, () => agenda.takeFaults(1));
    await this.#tryUntil(endMs, () => agenda.interleavings.take());
    if (!this.#hasRace) await this.#tryUntil(endMs, () => agenda.takeFaults(2));
    if (timeMs === undefined) await this.#finishInterleavings();
  }

  /** Each case can reveal further ones, so the estimate is repeated. */
  async #finishInterleavings(): Promise<void> {
    const { overtime = createOvertime() } = this.#options;
    const { interleavings } = this.#agenda;
    const endMs = performance.now() + overtime.leftMs;
    const canFinish = (): boolean => performance.now() + this.#estimateInterleavingsMs() < endMs;
    await this.#tryUntil(endMs, () => (canFinish() ? interleavings.take() : undefined));
    overtime.leftMs = endMs - performance.now();
  }

  /** The runs so far include the waits for silent requests, which a run without interruptions lacks. */
  #estimateInterleavingsMs(): number {
    const passed = this.#cases.filter(({ result }) => result === 'passed');
    const meanMs =
      passed.reduce((sum, { durationMs }) => sum + durationMs, 0) / Math.max(1, passed.length);
    return (
      this.#agenda.interleavings.list().length * Math.max(meanMs, this.#runner.estimateMs(inOrder))
    );
  }

  /** A scenario that passes only while its requests do not overlap has found a race. */
  async #runBaseline(): Promise<CaseRun> {
    const free = await this.#runner.runBaseline();
    this.#baseline = free;
    if (free.problem === undefined) return free;
    if (free.concurrency > 1 && this.#runner.control !== inOrder) {
      this.#runner.control = inOrder;
      this.#baseline = await this.#runner.runBaseline();
    }
    this.#hasRace = this.#baseline.problem === undefined;
    const doubt = this.#hasRace
      ? 'It passes if its requests run one after the other, but no interleaving that was tried fails.'
      : 'Make it pass on every run; give each run its own data, with `id`.';
    const { problem = free.problem, steps } = this.#hasRace ? free : this.#baseline;
    this.#failures.push({ ...problem, pin: '', steps, doubt });
    return this.#baseline;
  }

  /** Starts cases during a share of the time that remains. */
  async #tryUntil(endMs: number, getNext: () => Case | undefined, share = 1): Promise<void> {
    const lastStartMs = performance.now() + share * (endMs - performance.now());
    while (this.#findStop() === null && performance.now() < lastStartMs) {
      const plan = getNext();
      if (plan === undefined) return;
      this.#agenda.record(plan, await this.#try(plan));
      this.#hasRace ||= plan.faults.length === 0 && this.#cases.at(-1)?.result === 'failed';
    }
  }

  /** It follows the single preemptions, which give shorter pins. */
  async #tryObservedRace(): Promise<void> {
    if (this.#count('failed') > 0 || this.#options.signal?.aborted === true) return;
    const plan = await this.#runner.takeObservedRace();
    if (plan !== undefined) await this.#try(plan);
  }

  async #try(plan: Case): Promise<CaseRun> {
    const pin = formatPin(plan);
    const essential = this.#agenda.listEssential();
    const rest = `, ${essential.length} essential to go (${this.#estimate(essential)})`;
    this.#options.onProgress(`case ${this.#cases.length + 1}${essential[0] ? rest : ''} · ${pin}`);
    const startMs = performance.now();
    const { run, failure } = await this.#runner.attempt(plan);
    this.#hasInjectedFault ||= run.isReached && plan.faults.length > 0;
    const result = run.isReached ? 'passed' : 'not-reached';
    this.#cases.push({ pin, result, durationMs: performance.now() - startMs });
    if (failure !== undefined) this.#addFailure(failure);
    return run;
  }

  /** The failure may belong to an earlier case than the one that revealed it. */
  #addFailure(failure: Failure): void {
    const blamed = this.#cases.findLastIndex(({ pin }) => failure.pin.split('; ').includes(pin));
    const at = blamed < 0 ? this.#cases.length - 1 : blamed;
    const result = failure.doubt === undefined ? 'failed' : 'inconclusive';
    const earlier = this.#cases[at];
    if (earlier !== undefined) this.#cases[at] = { ...earlier, result };
    // A failed interleaving replaces the race that was seen by chance.
    if (result === 'failed' && this.#failures[0]?.pin === '' && this.#runner.control === inOrder) {
      this.#failures.shift();
    }
    // An error that the scenario lets escape usually does so in many cases.
    const hasEscaped = ({ kind, doubt, pin }: Failure) => kind === 'error' && doubt && pin !== '';
    if (!hasEscaped(failure) || !this.#failures.some(hasEscaped)) this.#failures.push(failure);
  }

  #count(wanted: CaseResult['result']): number {
    return this.#cases.filter(({ result }) => result === wanted).length;
  }

  /** Returns why no further case may start although there is time, or null. */
  #findStop(): string | null {
    const { maxFailures, signal } = this.#options;
    if (signal?.aborted === true) return 'the exploration was interrupted';
    if (this.#harnessError !== undefined) return 'the exploration was aborted';
    if (this.#runner.isBroken) return 'the scenario no longer passed without faults';
    // A finding costs no restart, and all of them are wanted.
    const findings = this.#failures.filter(({ finding, doubt }) => finding && doubt === undefined);
    if (this.#count('failed') - findings.length >= maxFailures)
      return `\`maxFailures\` is ${maxFailures}`;
    const doubts = this.#failures.filter(({ doubt }) => doubt !== undefined);
    if (doubts.length >= Math.max(maxFailures, maxInconclusive)) {
      return 'too many cases were inconclusive';
    }
    return null;
  }

  #explainLeftOut(): string {
    const { timeMs, faults } = this.#options;
    if (this.#hasRace && faults.length > 0) return 'the requests race even without faults';
    const limit =
      timeMs === undefined
        ? `cases that are not essential get ${formatDuration(defaultTimeMs)} without \`time\``
        : `\`time\` is ${formatDuration(timeMs)}`;
    return this.#findStop() ?? limit + this.#adviseOnTime();
  }

  /** Faults take their turn before the later interleavings, and other searches take their shares. */
  #adviseOnTime(): string {
    const interleavingsMs = this.#estimateInterleavingsMs();
    if (interleavingsMs === 0) return '';
    const { share = 1 } = this.#options;
    const faultsMs = this.#agenda
      .listAll()
      .filter(({ faults }) => faults.length === 1)
      .reduce((sum, plan) => sum + this.#runner.estimateMs(plan), 0);
    const neededMs = performance.now() - this.#startMs + interleavingsMs + faultsMs;
    return ` (--time ${Math.ceil(neededMs / share / 60_000)}m would finish the interleavings that are known so far)`;
  }

  #describeSuccess(): string {
    const covered = formatCoverage(this.#agenda.measureCoverage());
    const passed = `${plural(this.#count('passed'), 'case')} passed${covered && `, covering ${covered}`}`;
    const missing = this.#agenda.listEssential();
    if (missing.length === 0) return passed;
    return `${passed}; \`time\` left out ${plural(missing.length, 'essential case')} (${formatKinds(countByKind(missing))}), for which it needs ${this.#estimate(missing)} more`;
  }

  #estimate(cases: readonly Case[]): string {
    const totalMs = cases.reduce((sum, plan) => sum + this.#runner.estimateMs(plan), 0);
    return `about ${formatRoughDuration(Math.max(1000, totalMs))}`;
  }
}

function countByKind(cases: readonly Case[]): Readonly<Record<string, number>> {
  const counts: Record<string, number> = {};
  for (const { faults } of cases) {
    const kind = faults.length > 1 ? 'pair' : (faults[0]?.kind.name ?? 'interleaving');
    counts[kind] = (counts[kind] ?? 0) + 1;
  }
  return counts;
}
