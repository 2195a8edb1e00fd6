import { isDeepStrictEqual } from 'node:util';
import type { Failure, Problem, RequestFinding, Step } from '../../../core/run/exploration.ts';
import { type Case, formatPin, inOrder, prefixRequests } from '../cases.ts';
import { closeCommitGate } from '../commit-gate.ts';
import type { CaseOptions, CaseRun } from '../run-case.ts';
import { type Attempt, Runner, type RunnerOptions } from '../runner.ts';
import type { RequestList } from '../scenario.ts';
import {
  covers,
  describeCrash,
  findAccepting,
  formatDifferences,
  selectEntries,
} from './accept.ts';
import { type Application, SerialRunError } from './application.ts';
import type { SerialBehavior } from './serial-behavior.ts';
import type { Deviation, Disagreement, Outcome, Specification } from './specification.ts';

interface Observation {
  readonly outcome: Outcome;
  readonly hasFault: boolean;
  readonly retried?: Outcome | undefined;
}

interface RequestFailure extends Failure {
  readonly finding: RequestFinding;
}

const maxRepeats = 3;
/** The first retry may get a pooled connection that the fault has broken. */
const maxRetries = 3;

const lateJobDoubt =
  'It is no race: the requests also give it one after the other, if the second comes before the job of the first. If that is intended, accept or ignore it.';

/**
 * Runs the races of two requests, or the faults of one, from the prepared state, and compares the
 * outcome with those of serial runs. A deviation counts if it recurs between further serial runs. Those
 * show that the processes are unharmed, so it needs no restart.
 */
export class ComparingRunner extends Runner {
  /** A finding is left out if another one covers it. */
  readonly findings = new Map<RequestFailure, Deviation>();
  /** The entries of `accept` that have matched. */
  readonly usedEntries = new Set<string>();
  specification: Specification;
  /** The first order whose serial runs differ. It ends the search. */
  disagreement: Disagreement | undefined;
  readonly #application: Application;
  readonly #behavior: SerialBehavior;
  readonly #list: RequestList;
  readonly #names: readonly string[];
  readonly #observations = new WeakMap<CaseRun['steps'], Observation>();
  /** The outcomes of serial runs in which both responses precede the jobs. */
  #withDeferredJobs: Outcome[] | undefined;

  constructor(
    behavior: SerialBehavior,
    list: RequestList,
    names: readonly string[],
    options: Omit<RunnerOptions, 'scenario'>,
  ) {
    const { application } = behavior;
    const scenario = application.createScenario(application.assignNodes(names), names.length > 1);
    super({ ...options, scenario });
    this.specification = behavior.specify(names);
    this.#application = application;
    this.#behavior = behavior;
    this.#list = list;
    this.#names = names;
    this.isWarm = names.length > 1;
    if (names.length > 1) this.control = inOrder;
  }

  /** Runs each order once more. */
  async runSerially(): Promise<void> {
    const targets = this.#application.assignNodes(this.#names);
    const order = targets.length > 1 ? targets : [...targets, ...targets];
    await this.#behavior.runSerially(order);
    if (!isDeepStrictEqual(order[0], order[1]))
      await this.#behavior.runSerially(order.toReversed());
    this.specification = this.#behavior.specify(this.#names);
    this.disagreement ??= this.specification.findDisagreement();
    this.isBroken ||= this.disagreement !== undefined;
  }

  /** A list judges each request by all its serial orders instead. */
  override findLoginPage(): Promise<undefined> {
    return Promise.resolve(undefined);
  }

  override isAccepted(problem: Problem): boolean {
    const crash = toDeviation(problem);
    return crash !== undefined && this.#rate(crash) === 'accepted';
  }

  /** Adds to a crash the entry that would accept it. */
  nameCrash(failure: Failure): Failure {
    const crash = toDeviation(failure);
    return crash === undefined ? failure : { ...failure, finding: this.#toFinding(crash) };
  }

  /** To wait for trailing work in every case would double the time, so only a disturbed race is repeated. */
  override async attempt(plan: Case): Promise<Attempt> {
    const application = this.#application;
    let attempt = await this.#attemptAndCompare(plan);
    for (let repeats = 0; repeats < maxRepeats && this.#names.length > 1; repeats++) {
      if (attempt.failure !== undefined || !application.trailingWork.hasDisturbed(attempt.run))
        break;
      attempt = await application.runUndisturbed(() => this.#attemptAndCompare(plan));
    }
    const { run, failure } = attempt;
    const isUncertain =
      failure === undefined && application.trailingWork.mayHaveMovedPreemption(run);
    return isUncertain ? { run: { ...run, isReached: false } } : attempt;
  }

  async #attemptAndCompare(plan: Case): Promise<Attempt> {
    const attempt = await super.attempt(plan);
    const { run } = attempt;
    if (this.#judge(run)?.kind === 'race') await this.#runWithDeferredJobs();
    const suspected = this.#judge(run);
    if (attempt.failure !== undefined || suspected === undefined) return attempt;
    if (this.#isKnown(suspected) && plan !== this.control)
      return this.#report(plan, run, suspected);
    for (let repeats = 0; repeats < maxRepeats; repeats++) {
      // It may be noise that has not varied yet, such as a date.
      await this.runSerially();
      if (this.#judge(run) === undefined) return attempt;
      const repeated = await super.attempt(plan);
      if (repeated.failure !== undefined) return repeated;
      if (suspected.kind !== 'response') await this.runSerially();
      const deviation = this.#judge(repeated.run);
      const first = this.#judge(run);
      if (deviation !== undefined && deviation.kind === first?.kind)
        return this.#report(plan, repeated.run, keepRecurringDetails(deviation, first));
    }
    // A generated value may have an unusual form once, which says nothing about timing.
    const remaining = this.#judge(run, this.specification.coarsen()) && this.#judge(run);
    const failure = remaining && this.#describe(plan, run, remaining);
    if (failure?.finding.level !== 'invalid') return attempt;
    return {
      run,
      failure: {
        ...failure,
        doubt: 'It did not recur. The rows depend on timing, or on work in the background.',
      },
    };
  }

  /** The scheduler keeps the jobs apart, which might otherwise race with each other. */
  async #runWithDeferredJobs(): Promise<void> {
    if (this.#withDeferredJobs !== undefined || this.#names.length < 2) return;
    this.#withDeferredJobs = [];
    for (const [at, first] of [...new Set(this.#names)].entries()) {
      if (!this.#application.hasJobs(first)) continue;
      const switches = at === 0 ? [] : [{ request: 2, before: '1 starts' }];
      const { steps, isBlocked } = await this.run({ faults: [], switches, defersJobs: true });
      const outcome = this.#observations.get(steps)?.outcome;
      if (outcome !== undefined && !isBlocked) this.#withDeferredJobs.push(outcome);
    }
  }

  protected override async execute(plan: Case, options: CaseOptions): Promise<CaseRun> {
    const { testbed } = options;
    const run = await this.#runAndObserve(plan, {
      ...options,
      closeCommitGate: (statement) => closeCommitGate(testbed, statement),
    });
    const crash = run.problem && toDeviation(run.problem);
    if (crash === undefined || this.#rate(crash) !== 'accepted') return run;
    this.#report(plan, run, crash);
    await testbed.reset();
    return { ...run, problem: undefined };
  }

  async #runAndObserve(plan: Case, options: CaseOptions): Promise<CaseRun> {
    await this.#application.restore();
    const run = await super.execute(plan, options);
    if (run.problem !== undefined) return run;
    const outcome = await this.#application.observe(run);
    const hasFault = run.steps.some(({ fault }) => fault !== undefined);
    const steps = [...run.steps];
    try {
      const retried = hasFault ? await this.#retry(outcome, steps) : undefined;
      this.#observations.set(steps, { outcome, hasFault, retried });
      return { ...run, steps };
    } catch (error) {
      if (!(error instanceof SerialRunError)) throw error;
      return { ...run, problem: error.problem, steps: [...steps, ...error.failure.steps] };
    }
  }

  /** Appends the statements of each retry to `steps`. */
  async #retry(outcome: Outcome, steps: Step[]): Promise<Outcome | undefined> {
    const application = this.#application;
    let retried: Outcome | undefined;
    for (let count = 0; count < maxRetries; count++) {
      const [response] = (retried ?? outcome).responses;
      if (
        !response?.isRefused ||
        (retried && application.identify(retried) !== application.identify(outcome))
      )
        break;
      const run = await application.send(response.request);
      steps.push(...run.steps);
      retried = await application.observe(run);
    }
    return retried;
  }

  #judge({ steps }: CaseRun, specification = this.specification): Deviation | undefined {
    const { outcome, hasFault, retried } = this.#observations.get(steps) ?? {};
    if (outcome === undefined || this.disagreement !== undefined) return undefined;
    if (hasFault) return specification.judgeFault(outcome, retried);
    const deviation = specification.judgeRace(outcome);
    const needsNoOverlap =
      deviation?.kind === 'race' &&
      this.#withDeferredJobs?.some((each) => specification.isSameOutcome(outcome, each));
    return needsNoOverlap ? { ...deviation, doubt: lateJobDoubt } : deviation;
  }

  #isKnown(deviation: Deviation): boolean {
    return this.#isCovered(deviation, [...this.findings.keys()]);
  }

  /** What does not fail needs no entry, so one example for each table and column is enough. */
  #isCovered(deviation: Deviation, others: readonly RequestFailure[]): boolean {
    const { kind, subjects, differences } = deviation;
    const level = this.#rate(deviation);
    const alike = others
      .filter(({ doubt }) => doubt === undefined || deviation.doubt !== undefined)
      .flatMap(({ finding }) => (finding.kind === kind && finding.level === level ? finding : []));
    if (level === 'invalid' || subjects.length === 0)
      return alike.some(({ id }) => covers(id, differences));
    return subjects.every((subject) => alike.some((each) => each.subjects.includes(subject)));
  }

  #report(plan: Case, run: CaseRun, deviation: Deviation): Attempt {
    const failure = this.#describe(plan, run, deviation);
    for (const entry of this.#findAccepting(deviation)) this.usedEntries.add(entry);
    if (!this.#isKnown(deviation)) {
      for (const [each, earlier] of this.findings)
        if (this.#isCovered(earlier, [failure])) this.findings.delete(each);
      this.findings.set(failure, deviation);
    } else if (failure.doubt !== undefined) {
      // More inconclusive cases would end the search.
      return { run };
    }
    return failure.finding.level === 'invalid' ? { run, failure } : { run };
  }

  #describe(plan: Case, { steps, problem }: CaseRun, deviation: Deviation): RequestFailure {
    const { kind, subjects, differences, doubt } = deviation;
    const requests = this.#names;
    const names =
      requests[0] === requests[1] ? `two ${requests[0]} requests` : requests.join(' and ');
    const what = subjects.join(', ');
    const messages = {
      race: `${names} had an outcome that no serial order gives${what ? `, in ${what}` : `: ${formatDifferences(differences)}`}`,
      success: `after a fault, ${names} succeeded with other changes, in ${what}`,
      retry: `after a fault, a retry of ${names} did not repair ${what}`,
      repeated: `${names} is not idempotent: after a fault, its retry changed ${what} again`,
      response: `${names} got responses that no serial order gives (${what}), but left serial rows`,
      crash: `during ${names}, ${problem?.message}`,
    };
    const finding = this.#toFinding(deviation);
    return {
      kind: 'assertion',
      log: [],
      ...problem,
      message: messages[kind],
      pin: formatPin(plan),
      steps,
      finding,
      ...(doubt !== undefined && finding.level === 'invalid' && { doubt }),
    };
  }

  #toFinding(deviation: Deviation): RequestFinding {
    const { kind, subjects, differences, rows } = deviation;
    const requests = this.#names;
    const id = prefixRequests(requests, formatDifferences(differences));
    return { id, level: this.#rate(deviation), requests, kind, subjects, ...(rows && { rows }) };
  }

  #rate(deviation: Deviation): RequestFinding['level'] {
    const { kind } = deviation;
    if (kind === 'response' || kind === 'repeated') return 'note';
    if (this.#findAccepting(deviation).length > 0) return 'accepted';
    const isAtomic = this.#names.some((name) => this.#list.atomic?.includes(name));
    return kind === 'race' || kind === 'crash' || isAtomic ? 'invalid' : 'warning';
  }

  #findAccepting({ subjects, differences }: Deviation): readonly string[] {
    return findAccepting(
      selectEntries(this.#list.accept ?? [], this.#names),
      subjects,
      differences,
    );
  }
}

function toDeviation({ kind, cause }: Problem): Deviation | undefined {
  if (kind !== 'crash' || cause === undefined) return undefined;
  return { kind, subjects: [], differences: [describeCrash(cause)] };
}

/** Serial runs do not show which values are generated in a row that only a race writes. */
function keepRecurringDetails(deviation: Deviation, earlier: Deviation): Deviation {
  const differences = deviation.differences.map(({ name, details }) => {
    const alike = earlier.differences.filter((each) => each.name === name);
    const recurs = (detail: string): boolean => alike.some((each) => each.details.includes(detail));
    return { name, details: alike.length === 0 ? details : details.filter(recurs) };
  });
  return { ...deviation, differences };
}
