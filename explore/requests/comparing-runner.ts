import type { Failure, RequestFinding, Step } from '../../reports/exploration/exploration.ts';
import { type Case, formatPin, inOrder, prefixRequests, splitRequests } from '../cases.ts';
import type { CaseOptions, CaseRun } from '../run-case.ts';
import { type Attempt, Runner, type RunnerOptions } from '../runner.ts';
import type { RequestList } from '../scenario.ts';
import { type Application, SerialRunError } from './application.ts';
import type { Deviation, Disagreement, Outcome, Specification } from './specification.ts';

interface Observation {
  readonly outcome: Outcome;
  readonly hasFault: boolean;
  readonly retried?: Outcome | undefined;
}

interface Finding extends Failure {
  readonly finding: RequestFinding;
}

const maxRepeats = 3;
/** The first retry may get a pooled connection that the fault has broken. */
const maxRetries = 3;

/**
 * Runs the races of two requests, or the faults of one, from the prepared state, and compares the
 * rows with those of serial runs. A deviation counts if it recurs between further serial runs. Those
 * show that the processes are unharmed, so it needs no restart.
 */
export class ComparingRunner extends Runner {
  /** A finding is left out if others cover its tables and columns. */
  findings: readonly Finding[] = [];
  specification: Specification;
  /** It ends the search. */
  disagreement: Disagreement | undefined;
  readonly #application: Application;
  readonly #list: RequestList;
  readonly #names: readonly string[];
  readonly #observations = new WeakMap<CaseRun['steps'], Observation>();

  constructor(
    application: Application,
    list: RequestList,
    names: readonly string[],
    options: Omit<RunnerOptions, 'scenario'>,
  ) {
    super({ ...options, scenario: application.createScenario(names) });
    this.specification = application.specify(names);
    this.#application = application;
    this.#list = list;
    this.#names = names;
    this.isWarm = names.length > 1;
    if (names.length > 1) this.control = inOrder;
  }

  /** Runs each order once more. */
  async runSerially(): Promise<void> {
    const [first = '', second = first] = this.#names;
    await this.#application.runSerially([first, second]);
    if (second !== first) await this.#application.runSerially([second, first]);
    this.specification = this.#application.specify(this.#names);
    this.disagreement ??= this.specification.findDisagreement();
    this.isBroken ||= this.disagreement !== undefined;
  }

  override async attempt(plan: Case): Promise<Attempt> {
    const attempt = await super.attempt(plan);
    const { run } = attempt;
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
      if (deviation !== undefined && deviation.kind === this.#judge(run)?.kind)
        return this.#report(plan, repeated.run, deviation);
    }
    const remaining = this.#judge(run);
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

  protected override async execute(plan: Case, options: CaseOptions): Promise<CaseRun> {
    await this.#application.restore();
    const run = await super.execute(plan, options);
    if (run.problem !== undefined) return run;
    const outcome = await this.#application.observe();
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
      steps.push(...(await application.send(response.request)).steps);
      retried = await application.observe();
    }
    return retried;
  }

  #judge({ steps }: CaseRun): Deviation | undefined {
    const { outcome, hasFault, retried } = this.#observations.get(steps) ?? {};
    if (outcome === undefined || this.disagreement !== undefined) return undefined;
    return hasFault
      ? this.specification.judgeFault(outcome, retried)
      : this.specification.judgeRace(outcome);
  }

  #isKnown({ kind, subjects }: Deviation): boolean {
    return subjects.every((subject) =>
      this.findings.some(
        ({ finding: each }) => each.kind === kind && each.subjects.includes(subject),
      ),
    );
  }

  #report(plan: Case, run: CaseRun, deviation: Deviation): Attempt {
    const failure = this.#describe(plan, run, deviation);
    const isDistinct = ({ finding: { kind, level, subjects } }: Finding): boolean =>
      kind !== deviation.kind ||
      level !== failure.finding.level ||
      subjects.some((subject) => !deviation.subjects.includes(subject));
    if (!this.#isKnown(deviation)) this.findings = [...this.findings.filter(isDistinct), failure];
    return failure.finding.level === 'invalid' ? { run, failure } : { run };
  }

  #describe(plan: Case, { steps }: CaseRun, deviation: Deviation): Finding {
    const { kind, subjects } = deviation;
    const requests = this.#names;
    const names =
      requests[0] === requests[1] ? `two ${requests[0]} requests` : requests.join(' and ');
    const what = subjects.join(', ');
    const messages = {
      race: `${names} left rows that no serial order gives, in ${what}`,
      success: `after a fault, ${names} succeeded with other rows, in ${what}`,
      retry: `after a fault, a retry of ${names} did not repair ${what}`,
      repeated: `${names} is not idempotent: after a fault, its retry changed ${what} again`,
      response: `${names} got responses that no serial order gives (${what}), but left serial rows`,
    };
    const id = prefixRequests(requests, what);
    const finding = { id, level: this.#rate(deviation), requests, ...deviation };
    return {
      kind: 'assertion',
      message: messages[kind],
      log: [],
      pin: formatPin(plan),
      steps,
      finding,
    };
  }

  #rate({ kind, subjects }: Deviation): RequestFinding['level'] {
    if (kind === 'response' || kind === 'repeated') return 'note';
    const { accept = [], atomic = [] } = this.#list;
    const accepted = accept
      .map(splitRequests)
      .filter(({ requests = [] }) => requests.toSorted().join() === this.#names.toSorted().join())
      .flatMap(({ rest }) => rest.split(', '));
    if (subjects.every((subject) => accepted.includes(subject))) return 'accepted';
    return kind === 'race' || this.#names.some((name) => atomic.includes(name))
      ? 'invalid'
      : 'warning';
  }
}
