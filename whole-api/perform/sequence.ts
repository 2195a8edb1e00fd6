// Performs the steps of the workload `api`, whether they are being generated or repeated.
import { isWithin } from '../observations/answers.ts';
import type { ApiDescription, ApiDriver } from '../../core/api/description.ts';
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
import type { ObservedDifference, Transcript } from '../observations/transcript.ts';
import { statusField } from '../observations/transcript.ts';
import type { Node } from '../../core/cluster/cluster.ts';
import { getRestartTimeoutMs, worldTraits } from '../../core/cluster/world-traits.ts';
import { listClientNodes } from '../../core/system/roles.ts';
import type { RunContext } from '../../runner/run-context.ts';
import { Requester } from './requester.ts';
import { ClusterFailure, crashWithin, injectFault, waitForNodes } from './step-faults.ts';
import {
  type ConvergeOptions,
  type ReadDifference,
  Reader,
  defaultSettleMs,
  isServerFailure,
  repeatAfterMs,
} from './reader.ts';
import { getCatchUpMs, isRenewed } from './catch-up.ts';
import { LockoutWatch } from './lockout.ts';

/** A lifetime that a restart has renewed counts down through its old value. One that has returned stays for this long. */
const stayMs = 65_000;
const maxProbes = 4;
/** A state counts as torn only after this many reads, because a random answer differs from any other run. */
const readsToConfirm = 12;
const noState: ProcessState = { operations: [], fields: [] };

type ReadField = Pick<ReadDifference, 'read' | 'field'>;

export class Sequence implements Disposable {
  readonly requester: Requester;
  readonly #run: RunContext;
  readonly #reader: Reader;
  readonly #driver: ApiDriver;
  readonly #nodes: readonly Node[];
  readonly #lockout = new LockoutWatch();
  readonly #steps: Step[] = [];
  readonly #durationsMs = new Map<number, number>();
  readonly #faults = new Map<number, string>();
  readonly #differences: ObservedDifference[] = [];
  readonly #transient: ObservedDifference[] = [];
  readonly #renewed: string[] = [];
  #survey: Survey;
  #probes: readonly ScriptedRequest[];
  #nextFaultId = 0;
  #outage: string | undefined;

  constructor(run: RunContext, driver: ApiDriver) {
    const { system, plan } = run.test;
    this.requester = new Requester(run, driver);
    this.#run = run;
    this.#reader = new Reader(run, this.requester, () => this.getWriter());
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
      traits.roles !== undefined || launch.ports.some(({ reachedBy }) => reachedBy !== 'clients');
    return isConnected ? this.#nodes.filter((node) => node !== this.getWriter()) : [];
  }

  getTranscript(problem?: string): Transcript {
    return {
      steps: this.#steps,
      exchanges: this.requester.exchanges,
      durationsMs: this.#durationsMs,
      faults: this.#faults,
      differences: this.#differences,
      transient: this.#transient,
      renewed: this.#renewed,
      survey: this.#survey,
      probes: this.#probes,
      unstable: this.#reader.unstable,
      compared: this.#reader.compared,
      comparisons: this.#reader.comparisons,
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
    else if (step.kind === 'lookup') await this.#lookUp(step);
    else if (step.kind === 'pause') await this.#reader.pause(step.durationMs);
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
    await this.#reader.pause(2 * test.plan.timeoutMs - (recorder.nowNs() - startNs) / 1e6);
    await waitForNodes(this.#run);
    await this.waitUntilServing();
    return true;
  }

  async readAfterCrash(step: CrashStep): Promise<void> {
    this.#steps.push(step);
    const { settleMs = 0 } = this.#run.test.plan.script ?? {};
    await this.#reader.pause(settleMs);
    const { readings } = await this.#reader.readRepeatedly(
      step.reads,
      settleMs > 0 ? readsToConfirm : 2,
    );
    for (const { read } of readings) this.#reader.compared.add(read.id);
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
    const statuses = await this.#reader.waitForAnswers(probes, timeoutMs);
    const first = probes.find((read) => isServerFailure(statuses.get(read) ?? 0));
    if (first === undefined || this.#reader.isOver()) return undefined;
    const outage = `${this.getWriter().id} did not serve ${first.operation} within ${timeoutMs / 1000} s`;
    if (statuses.values().some((status) => status === 0)) throw new ClusterFailure(outage);
    return outage;
  }

  async #write(write: ScriptedRequest, mayCrash = false): Promise<void> {
    if (!this.requester.canSend(write)) return;
    const node = this.getWriter();
    const answer = await this.requester.send(node, write, 'write');
    this.requester.keep(write, [answer]);
    const lockout = this.#lockout.add(write.operation, answer);
    if (lockout !== undefined) throw new ClusterFailure(lockout);
    if (answer.status !== 0 || mayCrash) return;
    await this.#reader.pause(repeatAfterMs);
    // It may be shutting down.
    if (await node.isRunning()) await this.#reader.waitForAnswers(this.#probes, defaultSettleMs);
    if (!(await node.isRunning()))
      throw new ClusterFailure(this.#lockout.blame(`${node.id} exited`));
  }

  async #lookUp(read: ScriptedRequest): Promise<void> {
    if (this.requester.canSend(read))
      this.requester.keep(read, [await this.#reader.read(this.getWriter(), read)]);
  }

  /** Whatever differs here describes a process, since there is no data. It need not settle, apart from a status. */
  async #takeSurvey({ id, reads, fault }: SurveyStep): Promise<void> {
    const statuses = await this.#reader.waitForAnswers(reads, defaultSettleMs);
    const answered = reads.filter((read) => !isServerFailure(statuses.get(read) ?? 0));
    // Most reads of a large API name an object, and so say nothing about an empty system.
    const found = answered.filter((read) => statuses.get(read) !== 404);
    const served = found.length > maxProbes ? found : answered;
    const { readings, masks } = await this.#reader.readRepeatedly(served);
    const stride = Math.ceil(served.length / maxProbes);
    if (reads.length > 0) this.#probes = served.filter((_, at) => at % stride === 0);
    const survey = async (node: Node): Promise<ReadDifference[]> =>
      this.#reader.converge(readings, {
        node,
        masks,
        waitsFor: ({ field }) => field === statusField,
      });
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
    const { readings, masks: ofStep } = await this.#reader.readRepeatedly(reads);
    const masks = { ...ofStep, ignored: [...(ofStep.ignored ?? []), ...this.#renewed] };
    const { restart, replica } = this.#survey;
    const first = this.getWriter();
    const startNs = this.#run.recorder.nowNs();
    const observe = (
      found: readonly ReadDifference[],
      across: ObservedDifference['across'],
      [before, after]: readonly [Node, Node],
    ): ObservedDifference[] => {
      const nodes = [before.id, after.id] as const;
      return found.map(({ sinceNs, ...each }) => {
        const elapsedMs = (sinceNs - startNs) / 1e6;
        return { ...each, stepId: id, across, nodes, elapsedMs };
      });
    };
    for (const [pause, durationMs] of pausesMs?.entries() ?? []) {
      await this.#reader.pause(durationMs);
      this.#differences.push(
        ...observe(await this.#reader.readUnmasked(readings), { pause }, [first, first]),
      );
    }
    if (pausesMs !== undefined) return;
    let kept = readings;
    if (fault !== undefined && (await this.#inject(id, fault, this.#nextFaultId++))) {
      const node = this.getWriter();
      const processes = node === first ? [restart] : [restart, replica];
      const options = { node, masks: { ...masks, processes } };
      const waitsFor = (each: ReadDifference): boolean =>
        worldTraits[this.#run.test.plan.world].hasVirtualTime || this.#isNew(each);
      const seen = await this.#reader.converge(readings, {
        ...options,
        countsAs: 'fault',
        waitsFor,
      });
      const found = await this.#keepLasting(observe(seen, 'fault', [first, node]), options);
      // The replicas would show the same difference again.
      kept = readings.filter(({ read }) => !found.some((each) => each.read === read));
    }
    if (this.#outage !== undefined) return;
    const writer = this.getWriter();
    for (const node of this.listReplicas()) {
      const options = { node, writer, masks: { ...masks, processes: [restart, replica] } };
      const seen = await this.#reader.converge(kept, { ...options, countsAs: 'replica' });
      await this.#keepLasting(observe(seen, 'replica', [writer, node]), options);
    }
  }

  /** A field that has outlasted one wait is examined anyway, so no later step waits for it. */
  #isNew({ read, field }: ReadField): boolean {
    return !this.#differences.some(
      (other) => other.read.operation === read.operation && other.field === field,
    );
  }

  /** Waits for the service to catch up, and records the differences that remain. Resolves with those. */
  async #keepLasting(
    seen: readonly ObservedDifference[],
    options: ConvergeOptions,
  ): Promise<ObservedDifference[]> {
    const { world } = this.#run.test.plan;
    const open =
      this.#reader.getChosenSettleMs() === undefined
        ? seen.filter((each) => this.#isNew(each))
        : [];
    const readings = new Map(open.map(({ read, answers: [answer] }) => [read, { read, answer }]));
    const { hasVirtualTime } = worldTraits[world];
    const writes = this.getTranscript();
    const converge = (settleMs: number): Promise<ReadDifference[]> =>
      this.#reader.converge([...readings.values()], {
        ...options,
        settleMs,
        waitsFor: (each) =>
          open.some((other) => overlaps(each, other) && !isRenewed(other, each, writes)),
      });
    const waitsMs = open.map((each) => getCatchUpMs(each, writes, hasVirtualTime));
    const later = await converge(Math.max(defaultSettleMs, ...waitsMs) - defaultSettleMs);
    if (hasVirtualTime && open.some((each) => !later.some((other) => overlaps(each, other)))) {
      await this.#reader.pause(stayMs);
      later.push(...(await converge(0)));
    }
    const {
      gone = [],
      renewed = [],
      lasting = [],
    } = Object.groupBy(seen, (each) => {
      if (!open.includes(each) || this.#reader.isOver()) return 'lasting';
      const same = later.filter((other) => overlaps(each, other));
      if (same.length === 0) return 'gone';
      return same.every((one) => isRenewed(each, one, writes)) ? 'renewed' : 'lasting';
    });
    this.#transient.push(...gone);
    this.#renewed.push(...renewed.map(({ read, field }) => `${read.operation} ${field}`));
    this.#differences.push(...lasting);
    return lasting;
  }

  async #inject(stepId: number, fault: ScriptedFault, faultId: number): Promise<boolean> {
    const summary = this.#reader.isOver()
      ? undefined
      : await injectFault(this.#run, fault, faultId);
    this.requester.disconnect();
    if (summary !== undefined) this.#faults.set(stepId, summary);
    // An error is an answer too, so the step still compares it with the earlier one.
    this.#outage = await this.#findOutage();
    return summary !== undefined;
  }

  [Symbol.dispose](): void {
    this.requester.disconnect();
  }
}

/** An object that expires meanwhile changes its whole answer, which does not restore its field. */
function overlaps(one: ReadField, other: ReadField): boolean {
  return (
    one.read === other.read &&
    (isWithin(one.field, other.field) || isWithin(other.field, one.field))
  );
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
