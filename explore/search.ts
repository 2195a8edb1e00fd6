import { decide } from '../core/decision.ts';
import { messageOf } from '../core/failure.ts';
import type { CaseResult, Failure, ScenarioResult } from '../reports/exploration/exploration.ts';
import { plural } from '../reports/format.ts';
import { formatDuration } from '../api/durations.ts';
import { type Case, formatPin, inOrder } from './cases.ts';
import { type BaselineFacts, baselineConditions, scenarioConditions } from './conditions.ts';
import type { FaultKind } from './faults.ts';
import { Interleavings, listFaultCases } from './queues.ts';
import type { CaseRun } from './run-case.ts';
import { Runner, type RunnerOptions } from './runner.ts';

export interface SearchOptions extends RunnerOptions {
  readonly name: string;
  readonly faults: readonly FaultKind[];
  readonly pairs: boolean;
  readonly preemptions: number;
  /** If there are any, no other case runs. */
  readonly pins: readonly Case[];
  readonly budget: Budget;
  readonly maxFailures: number;
  readonly onProgress: (message: string) => void;
}

/** No case starts after `timeMs`, except to reach `minCases` faults and as many interleavings. */
interface Budget {
  readonly timeMs: number;
  readonly minCases: number;
}

/** The most promising cases run however slow the machine is. */
export const defaultBudget: Budget = { timeMs: 10_000, minCases: 8 };

/** The simplest interleavings come first, so that a race is not blamed on a fault. */
const earlyInterleavingShare = 0.15;
const maxInconclusive = 3;

/** Chooses and runs the cases of one scenario, and derives its verdict. */
export class Search {
  readonly #options: SearchOptions;
  readonly #runner: Runner;
  #startMs = performance.now();
  readonly #cases: CaseResult[] = [];
  readonly #failures: Failure[] = [];
  #baseline: CaseRun | undefined;
  #faultCases: Case[] = [];
  #interleavings: Interleavings | undefined;
  #hasRace = false;
  #hasInjectedFault = false;
  #harnessError: string | undefined;

  constructor(options: SearchOptions) {
    this.#options = options;
    this.#runner = new Runner(options);
  }

  /** `error` is what ended the search, if the harness failed or the scenario misused it. */
  async run(): Promise<{ readonly result: ScenarioResult; readonly error?: unknown }> {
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
        return { result: await this.#conclude(), error };
      }
    }
    return { result: await this.#conclude() };
  }

  async #conclude(): Promise<ScenarioResult> {
    const { name, testbed, signal, pins, faults } = this.#options;
    const logs = await testbed.scenarioWatch.takeLogs();
    const exits = await testbed.scenarioWatch.takeExits();
    const leftOut = this.#countLeftOut();
    const coverage = {
      cases: this.#cases,
      leftOut,
      ...(Object.keys(leftOut).length > 0 && { leftOutBecause: this.#explainLeftOut() }),
      failures: this.#failures.toSorted(
        (one, other) => Number('doubt' in one) - Number('doubt' in other),
      ),
    };
    const { valid, unmet } = decide(scenarioConditions, {
      ...this.#describeBaseline(),
      ...coverage,
      crash: exits.find(({ problem }) => problem !== undefined)?.problem,
      logs,
      isInterrupted: signal?.aborted === true,
      harnessError: this.#harnessError,
      isPinned: pins.length > 0,
      wantsFaults: faults.length > 0 && pins.length === 0,
      hasInjectedFault: this.#hasInjectedFault,
    });
    return {
      name,
      valid,
      reason: unmet[0]?.reason ?? `${plural(this.#count('passed'), 'case')} passed`,
      ...coverage,
      baseline: { durationMs: this.#baseline?.durationMs ?? 0, steps: this.#baseline?.steps ?? [] },
      warnings: [...this.#runner.warnings, ...this.#listWarnings(), ...logs.warnings],
      elapsedMs: performance.now() - this.#startMs,
    };
  }

  async #explore(): Promise<void> {
    const { pins, faults, preemptions, budget, onProgress } = this.#options;
    onProgress('running without faults');
    const baseline = await this.#runBaseline();
    if (baseline.problem !== undefined) return;
    if (decide(baselineConditions, this.#describeBaseline()).valid !== 'valid') return;
    if (pins.length > 0) {
      for (const pin of pins) if (!this.#runner.isBroken) await this.#try(pin);
    } else {
      this.#faultCases = listFaultCases(baseline.sites, faults, this.#runner.background);
      if (baseline.concurrency > 1) this.#interleavings = new Interleavings(preemptions);
      const endMs = this.#startMs + budget.timeMs;
      const earlyEndMs = Math.min(
        endMs,
        performance.now() + earlyInterleavingShare * budget.timeMs,
      );
      // Of more requests, so few interleavings take long and cover little.
      const minInterleavings = baseline.concurrency === 2 ? budget.minCases : 0;
      await this.#tryInterleavings(
        1,
        this.#allow(this.#hasRace ? endMs : earlyEndMs, minInterleavings),
      );
      await this.#tryFaults(1, this.#allow(endMs, budget.minCases));
      await this.#tryInterleavings(Infinity, this.#allow(endMs));
      await this.#tryFaults(2, this.#allow(endMs));
    }
    // The last fault may have left damage that only the next run shows.
    if (this.#failures.length > 0 || this.#cases.length === 0) return;
    const { failure } = await this.#runner.attempt(this.#runner.control);
    if (failure !== undefined) this.#addFailure(failure);
  }

  /** A scenario that passes only while its requests do not overlap has found a race. */
  async #runBaseline(): Promise<CaseRun> {
    const free = await this.#runner.runBaseline();
    this.#baseline = free;
    if (free.problem === undefined) return free;
    if (free.concurrency > 1) {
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

  /** Returns a function that says whether a phase that begins now may start another case. */
  #allow(endMs: number, minCases = 0): () => boolean {
    const minTotal = this.#cases.length + minCases;
    return () =>
      this.#findStop() === null && (performance.now() < endMs || this.#cases.length < minTotal);
  }

  async #tryInterleavings(maxCost: number, mayContinue: () => boolean): Promise<void> {
    while (mayContinue()) {
      const plan = this.#interleavings?.take(maxCost);
      if (plan === undefined) return;
      const run = await this.#try(plan);
      if (run.problem === undefined) this.#interleavings?.extend(run.alternatives);
      else if (this.#cases.at(-1)?.result === 'failed') this.#hasRace = true;
    }
  }

  async #tryFaults(count: number, mayContinue: () => boolean): Promise<void> {
    const { faults, pairs } = this.#options;
    while (mayContinue() && !this.#hasRace) {
      const plan = this.#faultCases[0];
      if (plan?.faults.length !== count) return;
      this.#faultCases.shift();
      const run = await this.#try(plan);
      if (!pairs || count > 1 || run.problem !== undefined) continue;
      this.#faultCases = this.#faultCases.concat(
        listFaultCases(run.sites, faults, this.#runner.background, plan.faults),
      );
    }
  }

  async #try(plan: Case): Promise<CaseRun> {
    const pin = formatPin(plan);
    const known =
      this.#cases.length + 1 + this.#faultCases.length + (this.#interleavings?.size ?? 0);
    this.#options.onProgress(
      `case ${this.#cases.length + 1} of ${Math.max(known, this.#options.pins.length)} · ${pin}`,
    );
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
    this.#failures.push(failure);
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
    if (this.#count('failed') >= maxFailures) return `\`maxFailures\` is ${maxFailures}`;
    if (this.#count('inconclusive') >= Math.max(maxFailures, maxInconclusive)) {
      return 'too many cases were inconclusive';
    }
    return null;
  }

  #explainLeftOut(): string {
    if (this.#hasRace && this.#faultCases.length > 0)
      return 'the requests race even without faults';
    return this.#findStop() ?? `\`time\` is ${formatDuration(this.#options.budget.timeMs)}`;
  }

  #countLeftOut(): Readonly<Record<string, number>> {
    const counts: Record<string, number> = {};
    for (const { faults } of this.#faultCases) {
      const kind = faults.length > 1 ? 'pair' : (faults[0]?.kind.name ?? '');
      counts[kind] = (counts[kind] ?? 0) + 1;
    }
    const interleaving = this.#interleavings?.size ?? 0;
    return interleaving === 0 ? counts : { ...counts, interleaving };
  }

  #describeBaseline(): BaselineFacts {
    const { outcomes = [], steps = [] } = this.#baseline ?? {};
    return {
      outcomes,
      statements: steps.length,
      opaqueConnections: this.#describeOpaqueConnections('http'),
      databases: this.#options.testbed.roles
        .filter(({ database }) => database !== undefined)
        .map(({ name }) => ({ name, isUsed: steps.some(({ callee }) => callee === name) })),
    };
  }

  #describeOpaqueConnections(exceptProtocol?: string): readonly string[] {
    const { testbed } = this.#options;
    return testbed.proxies
      .listOpaqueConnections()
      .filter(({ protocol }) => protocol !== exceptProtocol)
      .map(
        ({ caller, callee, reason }) =>
          `dtest cannot see the statements from ${testbed.getName(caller)} to ${testbed.getName(callee)}: ${reason}`,
      );
  }

  #listWarnings(): readonly string[] {
    if (this.#cases.length === 0) return [];
    const unused = this.#describeBaseline().databases.filter(({ isUsed }) => !isUsed);
    return [
      ...this.#describeOpaqueConnections(),
      ...unused.map(({ name }) => `no statement reached ${name}`),
      ...(this.#harnessError === undefined ? [] : [`aborted: ${this.#harnessError}`]),
    ];
  }
}
