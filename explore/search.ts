import type { Validity } from '../core/verdict.ts';
import type { CaseResult, Failure, ScenarioResult } from '../reports/exploration/exploration.ts';
import { plural } from '../reports/format.ts';
import { formatDuration } from '../api/durations.ts';
import { type Case, formatPin, inOrder } from './cases.ts';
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
  readonly #startMs = performance.now();
  readonly #cases: CaseResult[] = [];
  readonly #failures: Failure[] = [];
  #baseline: CaseRun | undefined;
  #faultCases: Case[] = [];
  #interleavings: Interleavings | undefined;
  #hasRace = false;

  constructor(options: SearchOptions) {
    this.#options = options;
    this.#runner = new Runner(options);
  }

  async run(): Promise<ScenarioResult> {
    try {
      await this.#explore();
    } catch (error) {
      if (this.#options.signal?.aborted !== true) throw error;
    }
    const [valid, reason] = this.#decide();
    const leftOut = this.#countLeftOut();
    return {
      name: this.#options.name,
      valid,
      reason,
      cases: this.#cases,
      leftOut,
      ...(Object.keys(leftOut).length > 0 && { leftOutBecause: this.#explainLeftOut() }),
      failures: this.#failures.toSorted(
        (one, other) => Number('doubt' in one) - Number('doubt' in other),
      ),
      baseline: { durationMs: this.#baseline?.durationMs ?? 0, steps: this.#baseline?.steps ?? [] },
      warnings: [...this.#runner.warnings, ...this.#listWarnings()],
      elapsedMs: performance.now() - this.#startMs,
    };
  }

  /** Leaves working processes to the next scenario. */
  recover(): Promise<void> {
    return this.#runner.recover();
  }

  async #explore(): Promise<void> {
    const { pins, faults, preemptions, budget, onProgress } = this.#options;
    onProgress('running without faults');
    const baseline = await this.#runBaseline();
    if (baseline.problem !== undefined || this.#findGap() !== null) return;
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

  #listUnusedDatabases(): readonly string[] {
    const { roles } = this.#options.testbed;
    const callees = this.#baseline?.steps.map(({ callee }) => callee) ?? [];
    return roles.flatMap(({ name, database }) =>
      database === undefined || callees.includes(name) ? [] : name,
    );
  }

  /** Returns why passing cases would not show that the application was tested, or null. */
  #findGap(): string | null {
    const { testbed } = this.#options;
    const { outcomes = [], steps = [] } = this.#baseline ?? {};
    if (outcomes.length > 0 && !outcomes.includes(null)) {
      return `no request succeeded without faults: ${outcomes[0] ?? ''}`;
    }
    const opaque = testbed.proxies
      .listOpaqueConnections()
      .find(({ protocol }) => protocol !== 'http');
    if (opaque !== undefined) {
      return `dtest cannot see the statements from ${testbed.getName(opaque.caller)} to ${testbed.getName(opaque.callee)}: ${opaque.reason}`;
    }
    const unused = this.#listUnusedDatabases();
    if (
      unused.length > 0 &&
      unused.length === testbed.roles.filter(({ database }) => database).length
    ) {
      return `no statement reached ${unused.join(' or ')} through dtest; connect to the \`url\` of the role`;
    }
    return steps.length === 0 ? 'the scenario sent no statement through dtest' : null;
  }

  #listWarnings(): readonly string[] {
    const { testbed } = this.#options;
    const opaque = testbed.proxies
      .listOpaqueConnections()
      .map(
        ({ caller, callee, reason }) =>
          `dtest cannot see the statements from ${testbed.getName(caller)} to ${testbed.getName(callee)}: ${reason}`,
      );
    const unused = this.#listUnusedDatabases().map((name) => `no statement reached ${name}`);
    return this.#cases.length === 0 ? [] : [...opaque, ...unused];
  }

  #decide(): readonly [Validity, string] {
    const cases = plural(this.#cases.length, 'case');
    const proven = this.#failures.find(({ doubt }) => doubt === undefined);
    if (proven !== undefined)
      return ['invalid', `${this.#count('failed')} of ${cases}: ${proven.message}`];
    if (this.#options.signal?.aborted === true) return ['unknown', `interrupted after ${cases}`];
    const [doubtful] = this.#failures;
    if (doubtful?.pin === '')
      return ['unknown', `the scenario fails without faults: ${doubtful.message}`];
    if (doubtful !== undefined) {
      return [
        'unknown',
        `${this.#count('inconclusive')} of ${cases} inconclusive: ${doubtful.message}`,
      ];
    }
    const gap = this.#findGap();
    if (gap !== null) return ['unknown', gap];
    const missed = this.#cases.find(({ result }) => result === 'not-reached');
    if (this.#options.pins.length > 0 && missed !== undefined) {
      return ['unknown', `the pinned case was not reached: ${missed.pin}; explore without the pin`];
    }
    if (this.#cases.length === 0 && this.#faultCases.length === 0) {
      return ['unknown', 'the scenario passes without faults, but no other case ran'];
    }
    const passed = this.#cases.filter(({ result }) => result === 'passed').map(({ pin }) => pin);
    const hasFired = passed.some((pin) => pin !== formatPin(inOrder) && !pin.startsWith('run '));
    const wantsFaults = this.#options.faults.length > 0 && this.#options.pins.length === 0;
    if (passed.length === 0 || (wantsFaults && !hasFired)) {
      const why = this.#faultCases.length === 0 ? null : this.#explainLeftOut();
      return [
        'unknown',
        `no fault was injected in ${cases}${why === null ? '' : `, because ${why}`}`,
      ];
    }
    return ['valid', `${plural(passed.length, 'case')} passed`];
  }
}
