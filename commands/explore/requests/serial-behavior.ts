import { setTimeout as sleep } from 'node:timers/promises';
import { UsageError } from '../../../core/failure.ts';
import { type SuspectedLogin, listWrites, suspectLogin } from '../login-page.ts';
import type { CaseRun } from '../run-case.ts';
import type { RequestList } from '../scenario.ts';
import { isOwnRequest } from '../scheduled-request.ts';
import { getBareName } from '../snapshot/dialect.ts';
import type { Site } from '../trace.ts';
import type { Application, ApplicationOptions, Target } from './application.ts';
import { listEffects, noNoise } from './effects.ts';
import { lagsMs } from './job-times.ts';
import { type Response, noResult } from './response.ts';
import { type Outcome, Specification } from './specification.ts';

interface SingleRun {
  readonly run: CaseRun;
  readonly outcome: Outcome;
}

/** Learns what the listed requests do alone and in serial orders, which defines the correct outcomes. */
export class SerialBehavior {
  readonly application: Application;
  readonly serialRuns: Outcome[] = [];
  /** The requests that have written something in a serial run. */
  readonly writers = new Set<string>();
  readonly suspectedLogins = new Map<string, SuspectedLogin>();
  readonly warnings: string[] = [];
  readonly #list: RequestList;
  readonly #options: ApplicationOptions;

  constructor(application: Application, list: RequestList, options: ApplicationOptions) {
    this.application = application;
    this.#list = list;
    this.#options = options;
  }

  /** Learns what each request does alone, on the state that `prepared` has left. */
  async learn(names: readonly string[], prepared: CaseRun): Promise<void> {
    const { idle } = this.#options;
    const warmUps = [];
    for (const name of names) warmUps.push({ name, ...(await this.#measureLag(name)) });
    await idle.listen({ id: prepared.id, sites: warmUps.flatMap(({ run }) => run.sites) });
    for (const { name, run } of warmUps) {
      this.application.jobTimes.learnFirstRun(name, run.sites, idle.labels.size > 0);
      await this.#learnAlone(name);
    }
    if (await this.#tryRestart(warmUps.map(({ outcome }) => outcome))) {
      this.serialRuns.length = 0;
      for (const name of names) await this.#learnAlone(name);
    }
    for (const [name, run] of this.application.runsAlone) await this.#checkLogin(name, run);
  }

  /** Records the outcome after each request of an order. */
  async runSerially(order: readonly Target[]): Promise<void> {
    await this.application.restore();
    let responses: readonly Response[] = [];
    for (const { request, node } of order) {
      const run = await this.application.send(request, node);
      const outcome = await this.application.observe(run);
      this.#noteWrites(request, run);
      this.#extendLag(request);
      responses = [...responses, ...outcome.responses];
      this.serialRuns.push({ ...outcome, responses });
    }
  }

  /** Uses only the runs of these requests, so that the noise of others hides nothing. */
  specify(names: readonly string[]): Specification {
    const runs = this.serialRuns.filter(({ responses }) =>
      responses.every(({ request }) => names.includes(request)),
    );
    return new Specification(runs, this.application.ignored, this.application.sideEffects.caches);
  }

  async #runAlone(name: string): Promise<SingleRun> {
    await this.application.restore();
    const run = await this.application.send(name);
    return { run, outcome: await this.application.observe(run) };
  }

  /** Records a run alone, once the request's statements can be told from those of a timer. */
  async #learnAlone(name: string): Promise<void> {
    let { run, outcome } = await this.#runAlone(name);
    if (run.sites.some(({ isBackground }) => isBackground)) {
      const changed = this.#listChangedTables(outcome);
      const isOwn = (site: Site, { sites }: CaseRun): boolean =>
        site.step.hasChanged === true &&
        changed.includes(getBareName(site.statement.access.target)) &&
        isInHandler(site, sites);
      if (this.#options.idle.claim([run, (await this.#runAlone(name)).run], isOwn))
        ({ run, outcome } = await this.#runAlone(name));
    }
    this.application.runsAlone.set(name, run);
    this.serialRuns.push(outcome);
    this.#noteWrites(name, run);
    if (outcome.changes.length > 0) this.writers.add(name);
    await this.application.verifyRestore();
  }

  /** If a request no longer does what it did at first, finds out whether a restart brings that back. */
  async #tryRestart(firstOutcomes: readonly Outcome[]): Promise<boolean> {
    const isRepeated = (first: Outcome, later = first): boolean =>
      first.responses[0]?.isRefused === true ||
      (first.responses[0]?.status === later.responses[0]?.status &&
        new Set(this.#listChangedTables(first)).isSubsetOf(
          new Set(this.#listChangedTables(later)),
        ));
    const first = firstOutcomes.find((each, at) => !isRepeated(each, this.serialRuns[at]));
    const name = first?.responses[0]?.request;
    if (first === undefined || name === undefined || this.#list.restart !== undefined) return false;
    this.application.restarts = true;
    this.application.restarts = isRepeated(first, (await this.#runAlone(name)).outcome);
    this.warnings.push(
      this.application.restarts
        ? `the processes are restarted before each case, because what ${name} does depends on their memory; \`restart\` turns that on or off`
        : `only the first run of ${name} had its whole effect, even after a restart; if that restart has ended a session, set \`restart: false\``,
    );
    return this.application.restarts;
  }

  async #checkLogin(name: string, run: CaseRun): Promise<void> {
    const alone = this.serialRuns.find(({ responses }) => responses[0]?.request === name);
    if (alone?.responses[0]?.isDeclared === true) return;
    const suspected = await suspectLogin(run, async (scenario) => {
      await this.application.restore();
      const visit = await this.application.run(`${name} without its cookies`, scenario);
      await sleep(this.application.jobTimes.getLagMs(name));
      return visit;
    });
    if (suspected !== undefined) this.suspectedLogins.set(name, suspected);
  }

  #listChangedTables({ changes, atMs }: Outcome): readonly string[] {
    const masks = { ignored: this.application.ignored, noise: noNoise, nowMs: atMs };
    return changes
      .filter((change) => change.kind === undefined && listEffects([change], masks).length > 0)
      .map(({ table }) => getBareName(table.name));
  }

  #noteWrites(name: string, run: CaseRun): void {
    const compared = this.application.comparedWrites.get(name) ?? new Map<string, Site>();
    this.application.comparedWrites.set(name, compared);
    for (const site of listWrites(run)) {
      this.writers.add(name);
      if (this.application.sideEffects.isCompared(site.statement)) compared.set(site.label, site);
    }
  }

  #extendLag(name: string): void {
    const writtenAtMs = this.application.sideEffects.lastWrite?.atMs ?? 0;
    this.application.jobTimes.noteLastWrite(name, writtenAtMs - this.application.respondedAtMs);
  }

  async #measureLag(name: string): Promise<SingleRun> {
    const { application } = this;
    const { jobTimes } = application;
    this.#options.onProgress(`running ${name} alone`);
    const { run, outcome: first } = await this.#runAlone(name);
    if (
      first.responses[0]?.status === noResult &&
      run.sites.some(({ statement }) => isOwnRequest(statement))
    ) {
      throw new UsageError(
        `expected the request ${name} to return its response, so that dtest knows whether it was refused, got undefined`,
      );
    }
    // A job may have run between the end of the trace and the first reading.
    const { lastWrite } = application.sideEffects;
    if (lastWrite && !run.sites.some(({ statement }) => statement === lastWrite.statement))
      jobTimes.raiseLag(name, lagsMs.queue);
    const second = await sleep(lagsMs.handler).then(() => application.observe());
    const outcome = await sleep(lagsMs.poll - lagsMs.queue).then(() => application.observe());
    if (application.identify(outcome) !== application.identify(second))
      jobTimes.raiseLag(name, lagsMs.poll);
    else if (application.identify(second) !== application.identify(first))
      jobTimes.raiseLag(name, lagsMs.queue);
    else if (lastWrite && lastWrite.atMs > application.respondedAtMs)
      jobTimes.raiseLag(name, lagsMs.handler);
    this.#extendLag(name);
    application.trailingWork.learn(name);
    return { run, outcome };
  }
}

/** Whether the node that served a request sent this statement before its response. */
function isInHandler(site: Site, sites: readonly Site[]): boolean {
  const request = sites
    .slice(0, sites.indexOf(site))
    .findLast(({ statement }) => isOwnRequest(statement));
  return request?.moment === 'before' && request.statement.callee === site.statement.caller;
}
