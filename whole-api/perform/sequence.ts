// Performs the steps of the workload `api`, whether they are being generated or repeated.
import { type Masks, isMasked, learnNoise, listDifferences } from '../observations/answers.ts';
import {
  type ApiAnswer,
  type ApiDescription,
  type ApiDriver,
  isAccepted,
  isUnavailable,
} from '../../core/api/description.ts';
import type {
  CompareStep,
  CrashStep,
  ProcessState,
  ScriptedFault,
  ScriptedRequest,
  Step,
  Survey,
  SurveyStep,
} from '../../core/api/script.ts';
import type { Difference, ObservedDifference, Transcript } from '../observations/transcript.ts';
import { statusField } from '../observations/transcript.ts';
import type { Node } from '../../core/cluster/cluster.ts';
import { getRestartTimeoutMs, worldTraits } from '../../core/cluster/world-traits.ts';
import { listClientNodes } from '../../core/system/roles.ts';
import type { RunContext } from '../../runner/run-context.ts';
import { Requester } from './requester.ts';
import { ClusterFailure, crashWithin, injectFault, waitForNodes } from './step-faults.ts';

/** How long a difference must last, unless `--settle` says otherwise. Redis syncs a replica after 5 s. */
const defaultSettleMs = 10_000;
/** The time between two reads that show what changes by itself. */
const repeatAfterMs = 50;
const maxProbes = 4;
/** After a pause, each read is repeated this often, so that a random answer shows. */
const readsAfterPause = 4;
/** A state counts as torn only after this many reads, because a random answer differs from any other run. */
const readsToConfirm = 12;
const noState: ProcessState = { operations: [], fields: [] };

/** A read with the answer that its later ones must equal. */
interface Reading {
  readonly read: ScriptedRequest;
  readonly answer: ApiAnswer;
}

type ReadDifference = Difference & Pick<ObservedDifference, 'read' | 'answers'>;

function compareAnswers(
  read: ScriptedRequest,
  answers: ReadDifference['answers'],
  masks: Masks,
): ReadDifference[] {
  return listDifferences(read.operation, answers, masks).map((each) => ({
    ...each,
    read,
    answers,
  }));
}

export class Sequence implements Disposable {
  readonly requester: Requester;
  readonly #run: RunContext;
  readonly #driver: ApiDriver;
  readonly #nodes: readonly Node[];
  readonly #steps: Step[] = [];
  readonly #durationsMs = new Map<number, number>();
  readonly #faults = new Map<number, string>();
  readonly #differences: ObservedDifference[] = [];
  readonly #compared = new Set<number>();
  readonly #comparisons = new Map<'fault' | 'replica', number>();
  readonly #unstable = new Set<string>();
  #survey: Survey;
  #probes: readonly ScriptedRequest[];
  #nextFaultId = 0;
  #outage: string | undefined;

  constructor(run: RunContext, driver: ApiDriver) {
    const { system, plan } = run.test;
    this.requester = new Requester(run, driver);
    this.#run = run;
    this.#driver = driver;
    this.#nodes = listClientNodes(system, run.cluster.nodes);
    this.#survey = plan.script?.survey ?? { restart: noState, replica: noState };
    this.#probes = plan.script?.probes ?? [];
  }

  /** Returns the node that gets the writes: the leader, or else the first. */
  getWriter(): Node {
    const leaders = this.#run.observer.leaders();
    return this.#nodes.find(({ id }) => leaders.includes(id)) ?? (this.#nodes[0] as Node);
  }

  /** Nodes that neither talk to each other nor share another role have different data. */
  listReplicas(): readonly Node[] {
    const { launch, traits } = this.#run.test.system;
    const isConnected =
      traits?.roles !== undefined || launch.ports.some(({ reachedBy }) => reachedBy !== 'clients');
    return isConnected ? this.#nodes.filter((node) => node !== this.getWriter()) : [];
  }

  getTranscript(problem?: string): Transcript {
    return {
      steps: this.#steps,
      exchanges: this.requester.exchanges,
      durationsMs: this.#durationsMs,
      faults: this.#faults,
      differences: this.#differences,
      survey: this.#survey,
      probes: this.#probes,
      unstable: this.#unstable,
      compared: this.#compared,
      comparisons: this.#comparisons,
      problem,
      outage: this.#outage,
    };
  }

  /** A service may need longer than a request's timeout to build its description for the first time. */
  async describe(): Promise<ApiDescription> {
    const { descriptionRequest } = this.#driver;
    const outage = await this.#findOutage(
      descriptionRequest === undefined ? [] : [{ ...descriptionRequest, id: 0 }],
    );
    if (outage !== undefined) throw new ClusterFailure(outage);
    return this.#driver.describe(this.requester.connect(this.getWriter()));
  }

  /** Rejects with `ClusterFailure` if no further step is possible. */
  async perform(step: Step): Promise<void> {
    if (this.#outage !== undefined) throw new ClusterFailure(this.#outage);
    const { recorder } = this.#run;
    const startNs = recorder.nowNs();
    if (step.kind !== 'crash') this.#steps.push(step);
    if (step.kind === 'write') await this.#write(step);
    else if (step.kind === 'pause') await this.#pause(step.durationMs);
    else if (step.kind === 'survey') await this.#takeSurvey(step);
    else if (step.kind === 'compare') await this.#compare(step);
    else if (await this.crash(step)) await this.readAfterCrash(step);
    else await this.#crashAfterWrite(step);
    this.#durationsMs.set(step.id, (recorder.nowNs() - startNs) / 1e6);
  }

  /** Sends the write of a step, and resolves with whether its node has crashed. If not, it was an ordinary write. */
  async crash(step: Omit<CrashStep, 'reads'>): Promise<boolean> {
    const { id, write, at, fault } = step;
    const { recorder, test } = this.#run;
    const startNs = recorder.nowNs();
    const crash = { node: this.getWriter(), at, fault, faultId: this.#nextFaultId };
    const summary = await crashWithin(this.#run, crash, () => this.#write(write, true));
    if (summary === undefined) {
      this.#steps.push({ kind: 'write', ...write });
      return false;
    }
    this.#nextFaultId++;
    this.#faults.set(id, summary);
    this.requester.disconnect();
    // The runs that crash before and after the write must read at the same time, with or without a timeout.
    await this.#pause(2 * test.plan.timeoutMs - (recorder.nowNs() - startNs) / 1e6);
    await waitForNodes(this.#run);
    await this.waitUntilServing();
    return true;
  }

  async readAfterCrash(step: CrashStep): Promise<void> {
    this.#steps.push(step);
    const { settleMs = 0 } = this.#run.test.plan.script ?? {};
    await this.#pause(settleMs);
    const { readings } = await this.#readRepeatedly(step.reads, settleMs > 0 ? readsToConfirm : 2);
    for (const { read } of readings) this.#compared.add(read.id);
  }

  /** After a fix, a write may have fewer calls than the saved step expects. */
  async #crashAfterWrite(step: CrashStep): Promise<void> {
    const later = { ...step, at: 'before' } as const;
    if (await this.crash(later)) await this.readAfterCrash(later);
  }

  /** Waits until the writer answers the probes. A node may listen long before that. */
  async waitUntilServing(): Promise<void> {
    const outage = await this.#findOutage();
    if (outage !== undefined) throw new ClusterFailure(outage);
  }

  /** Waits for the probes, and describes one that still gets a 5xx status. Rejects if one gets no answer at all. */
  async #findOutage(probes = this.#probes): Promise<string | undefined> {
    const { plan, system } = this.#run.test;
    const timeoutMs = getRestartTimeoutMs(plan.world, system.traits);
    const failing = await this.#waitForAnswers(probes, timeoutMs);
    const [first] = failing.keys();
    if (first === undefined || this.#isOver()) return undefined;
    const outage = `${this.getWriter().id} did not serve ${first.operation} within ${timeoutMs / 1000} s`;
    if (failing.values().some((status) => status === 0)) throw new ClusterFailure(outage);
    return outage;
  }

  /** Resolves with the reads that have only failed on the server's side until the deadline, and their last statuses. */
  async #waitForAnswers(
    reads: readonly ScriptedRequest[],
    timeoutMs: number,
  ): Promise<ReadonlyMap<ScriptedRequest, number>> {
    const { recorder } = this.#run;
    const endNs = recorder.nowNs() + timeoutMs * 1e6;
    const open = new Map(reads.map((read) => [read, 0]));
    for (let delayMs = repeatAfterMs; ; delayMs = Math.min(2 * delayMs, 2000)) {
      for (const read of open.keys()) {
        const { status } = await this.#read(this.getWriter(), read);
        if (status === 0 || status >= 500) open.set(read, status);
        else open.delete(read);
      }
      if (open.size === 0 || this.#isOver() || recorder.nowNs() > endNs) return open;
      await this.#pause(delayMs);
    }
  }

  async #write(write: ScriptedRequest, mayCrash = false): Promise<void> {
    if (!this.requester.canSend(write)) return;
    const node = this.getWriter();
    const answer = await this.requester.send(node, write, 'write');
    this.requester.keep(write, [answer]);
    if (answer.status !== 0 || mayCrash) return;
    await this.#pause(repeatAfterMs);
    if (!(await node.isRunning()))
      throw new ClusterFailure(
        `${node.id} exited at ${this.requester.exchanges.get(write.id)?.text ?? ''}`,
      );
  }

  async #pause(durationMs: number): Promise<void> {
    const { test, observer, earlyStop } = this.#run;
    if (durationMs <= 0) return;
    observer.restFor(durationMs);
    await test.clock.sleep(durationMs, earlyStop.signal);
  }

  /** Whatever differs here describes a process, since there is no data. It need not settle, apart from a status. */
  async #takeSurvey({ id, reads, fault }: SurveyStep): Promise<void> {
    const failing = await this.#waitForAnswers(reads, defaultSettleMs);
    const served = reads.filter((read) => !failing.has(read));
    const { readings, masks } = await this.#readRepeatedly(served);
    const stride = Math.ceil(served.length / maxProbes);
    if (reads.length > 0) this.#probes = served.filter((_, at) => at % stride === 0);
    const survey = async (node: Node): Promise<ReadDifference[]> =>
      this.#converge(readings, { node, masks, waitsFor: ({ field }) => field === statusField });
    const ofReplicas: ReadDifference[] = [];
    for (const node of this.listReplicas()) ofReplicas.push(...(await survey(node)));
    const writer = this.getWriter();
    if (fault !== undefined) await this.#inject(id, fault, this.#run.test.plan.faults.length);
    if (this.#outage !== undefined) throw new ClusterFailure(this.#outage);
    const ofRestart = fault === undefined ? [] : await survey(writer);
    if (reads.length > 0)
      this.#survey = { restart: toState(ofRestart), replica: toState(ofReplicas) };
  }

  async #compare({ id, reads, fault, pausesMs }: CompareStep): Promise<void> {
    const { readings, masks } = await this.#readRepeatedly(reads);
    const { restart, replica } = this.#survey;
    const first = this.getWriter();
    const report = (
      found: readonly ReadDifference[],
      across: ObservedDifference['across'],
      [before, after]: readonly [Node, Node],
    ): void => {
      const nodes = [before.id, after.id] as const;
      this.#differences.push(...found.map((each) => ({ ...each, stepId: id, across, nodes })));
    };
    for (const [pause, durationMs] of pausesMs?.entries() ?? []) {
      await this.#pause(durationMs);
      report(await this.#readUnmasked(readings), { pause }, [first, first]);
    }
    if (pausesMs !== undefined) return;
    let kept = readings;
    if (fault !== undefined && (await this.#inject(id, fault, this.#nextFaultId++))) {
      const node = this.getWriter();
      const processes = node === first ? [restart] : [restart, replica];
      const found = await this.#converge(readings, {
        node,
        masks: { ...masks, processes },
        countsAs: 'fault',
        waitsFor: (each) => this.#isWorthWaiting(each),
      });
      report(found, 'fault', [first, node]);
      // The replicas would show the same difference again.
      kept = readings.filter(({ read }) => !found.some((each) => each.read === read));
    }
    if (this.#outage !== undefined) return;
    const writer = this.getWriter();
    for (const node of this.listReplicas()) {
      const own = { ...masks, processes: [restart, replica] };
      report(
        await this.#converge(kept, { node, writer, masks: own, countsAs: 'replica' }),
        'replica',
        [writer, node],
      );
    }
  }

  /** Real time is expensive, and a field that has outlasted one wait is examined anyway. */
  #isWorthWaiting({ read, field }: ReadDifference): boolean {
    return (
      worldTraits[this.#run.test.plan.world].hasVirtualTime ||
      !this.#differences.some(
        (other) => other.read.operation === read.operation && other.field === field,
      )
    );
  }

  /** Lists everything that has changed, also if it is known as noise. */
  async #readUnmasked(readings: readonly Reading[]): Promise<ReadDifference[]> {
    const found: ReadDifference[] = [];
    for (let turn = 0; turn < readsAfterPause; turn++) {
      for (const { read, answer } of readings) {
        const later = await this.#read(this.getWriter(), read);
        found.push(...compareAnswers(read, [answer, later], {}));
      }
    }
    return found;
  }

  async #inject(stepId: number, fault: ScriptedFault, faultId: number): Promise<boolean> {
    const summary = this.#isOver() ? undefined : await injectFault(this.#run, fault, faultId);
    this.requester.disconnect();
    if (summary !== undefined) this.#faults.set(stepId, summary);
    // An error is an answer too, so the step still compares it with the earlier one.
    this.#outage = await this.#findOutage();
    return summary !== undefined;
  }

  /** Reads everything several times on the writer. What has changed meanwhile is noise, but only in this step. */
  async #readRepeatedly(
    all: readonly ScriptedRequest[],
    times = 2,
  ): Promise<{ readonly readings: readonly Reading[]; readonly masks: Masks }> {
    const reads = all.filter((read) => this.requester.canSend(read));
    const node = this.getWriter();
    const firsts: Reading[] = [];
    for (const read of reads) firsts.push({ read, answer: await this.#read(node, read) });
    await this.#pause(repeatAfterMs);
    const readings: Reading[] = [];
    for (const { read, answer: first } of firsts) {
      const answers = [first];
      while (answers.length < times && !isUnavailable(first))
        answers.push(await this.#read(node, read));
      const answer = answers.at(-1) ?? first;
      this.requester.keep(read, answers);
      if (!isUnavailable(answer)) readings.push({ read, answer });
    }
    const noise = learnNoise(
      readings.map(({ read: { id, operation } }) => ({
        operation,
        answers: this.requester.exchanges.get(id)?.answers ?? [],
      })),
    );
    const masks = { noises: [noise], ignored: this.#driver.ignored };
    for (const { operation } of reads)
      if (isMasked(operation, masks)) this.#unstable.add(operation);
    return { readings, masks };
  }

  /** Repeats the reads whose answers differ, until they agree or the time to settle is over. */
  async #converge(
    readings: readonly Reading[],
    options: ConvergeOptions,
  ): Promise<ReadDifference[]> {
    const { node, writer, masks, countsAs, waitsFor = () => true } = options;
    const { test, recorder } = this.#run;
    const { script, checkerOptions } = test.plan;
    const endNs =
      recorder.nowNs() + 1e6 * (script?.settleMs ?? checkerOptions?.settleMs ?? defaultSettleMs);
    let open = readings
      .filter(({ read }) => !isMasked(read.operation, masks))
      .map((each) => ({ ...each, later: [] as ApiAnswer[] }));
    if (countsAs !== undefined) this.#count(open, countsAs);
    const compare = (
      { read, answer, later }: (typeof open)[number],
      used = masks,
    ): ReadDifference[] => compareAnswers(read, [answer, later.at(-1) ?? answer], used);
    for (let delayMs = repeatAfterMs; open.length > 0; delayMs *= 3) {
      for (const each of open) {
        // Time passes for the writer too.
        if (writer !== undefined) each.answer = await this.#read(writer, each.read);
        each.later.push(await this.#read(node, each.read));
      }
      open = open.filter((each) => compare(each).length > 0);
      const leftMs = (endNs - recorder.nowNs()) / 1e6;
      if (leftMs <= 0 || this.#isOver() || !open.some((each) => compare(each).some(waitsFor)))
        break;
      await this.#pause(Math.min(delayMs, leftMs));
    }
    // A random answer differs from itself too, whereas a wrong one stays.
    for (const each of open) each.later.push(await this.#read(node, each.read));
    const noise = learnNoise(
      open.map(({ read: { operation }, later }) => ({ operation, answers: later.slice(-2) })),
    );
    const silent = open.find(({ later }) => later.at(-1)?.status === 0);
    if (silent !== undefined && countsAs !== undefined && !this.#isOver())
      throw new ClusterFailure(`${node.id} no longer answers ${silent.read.operation}`);
    return this.#isOver()
      ? []
      : open.flatMap((each) =>
          compare(each, { ...masks, noises: [...(masks.noises ?? []), noise] }),
        );
  }

  #count(readings: readonly Reading[], comparison: 'fault' | 'replica'): void {
    for (const { read } of readings) this.#compared.add(read.id);
    const accepted = readings.filter(({ answer }) => isAccepted(answer)).length;
    this.#comparisons.set(comparison, (this.#comparisons.get(comparison) ?? 0) + accepted);
  }

  #read(node: Node, read: ScriptedRequest): Promise<ApiAnswer> {
    return this.requester.send(node, read, 'read');
  }

  #isOver(): boolean {
    return this.#run.earlyStop.signal.aborted;
  }

  [Symbol.dispose](): void {
    this.requester.disconnect();
  }
}

interface ConvergeOptions {
  readonly node: Node;
  /** Present if its current answers count, and not the earlier ones. */
  readonly writer?: Node;
  readonly masks: Masks;
  /** Whether a difference is worth waiting for. Default: any is. */
  readonly waitsFor?: (difference: ReadDifference) => boolean;
  /** The comparison to which the reads belong. Absent in a survey. */
  readonly countsAs?: 'fault' | 'replica';
}

/**
 * An operation that reports on its process has more such fields than an empty system shows, so all of it is
 * left out. But a field that several operations share, such as the term in a header, says nothing about them.
 */
function toState(differences: readonly ReadDifference[]): ProcessState {
  const isShared = ({ field, read }: ReadDifference): boolean =>
    field !== statusField &&
    field !== '' &&
    differences.some((other) => other.field === field && other.read.operation !== read.operation);
  const { shared = [], own = [] } = Object.groupBy(differences, (each) =>
    isShared(each) ? 'shared' : 'own',
  );
  return {
    operations: [...new Set(own.map(({ read }) => read.operation))],
    fields: [...new Set(shared.map(({ field }) => field))],
  };
}
