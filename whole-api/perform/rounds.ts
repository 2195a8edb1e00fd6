// Generates the steps of a run. Each planned fault is a round: some writes, reads of what they may have
// changed, the fault, and the same reads again.
import { type ApiOperation, type ApiRequest, isAccepted } from '../../core/api/description.ts';
import type { ScriptedFault, ScriptedRequest } from '../../core/api/script.ts';
import { isCrash } from '../observations/transcript.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { type Rng, rngOf } from '../../core/math/rng.ts';
import { RequestSource, type Send } from '../requests/requests.ts';
import type { RunContext } from '../../runner/run-context.ts';
import type { Sequence } from './sequence.ts';

/** The accepted writes of a round. Short rounds keep the effect of each, and long ones reach deeper states. */
const roundLengths = [8, 20, 40, 60];
/** A round ends once this many more writes were refused than accepted. A limit in time would test a slow service less. */
const maxExcessRefusals = 80;
/** Before the reads, work in the background gets this long to finish. */
const quietMs = { virtual: 1200, real: 300 };
/** In virtual time, some rounds let a minute pass, so that lifetimes have visibly run down. */
const longPauseMs = 65_000;
/** The share of those rounds. Nodes that talk to each other are expensive to simulate for that long. */
const longPauseShares = { alone: 0.5, cluster: 0.02 };
/** A crash that waits for a long request falls back to any request after this many writes. */
const maxArmedWrites = 100;
const roundsBeforeCrash = 3;
/** A missed write may need the object of another one, which comes after it. */
const turnsForMissed = 3;
/** With the usual retries, a group of hopeless writes would cost a thousand requests. */
const retriesForMissed = 3;
/** A trial retries more in each turn, so that it reaches every operation of a large API within its time. */
const retriesOfTrial = [1, 3, 8, 8, 8, 8, 8, 8];
/** A user waits for `dtest try`, and hundreds of operations would take many minutes. */
const maxTrialMs = 60_000;
/** The share of crashes that wait for a long request. */
const longShare = 0.9;
/** The faults that restart a process without needing anything else. */
const restarts = ['kill', 'stop', 'restart', 'power'];

/** The storage call at which a crash comes, and the operations that it waits for. */
interface Aim {
  readonly at: number;
  readonly isTarget: (operation: string) => boolean;
}

export class Rounds {
  readonly source: RequestSource;
  readonly #run: RunContext;
  readonly #sequence: Sequence;
  readonly #rng: Rng;
  #nextId = 1;
  #writes = 0;

  constructor(
    run: RunContext,
    sequence: Sequence,
    operations: readonly ApiOperation[],
    turn: number | 'all',
  ) {
    this.#run = run;
    this.#sequence = sequence;
    this.#rng = rngOf(run.test.plan.seed, 'api');
    // A crash chooses among the operations that it has seen.
    const isEven = run.test.plan.faults.some(isCrash);
    this.source = new RequestSource(operations, this.#rng.split('requests'), {
      isEven,
      turn,
      lookUp: async (request) => {
        const id = this.#nextId++;
        await sequence.perform({ kind: 'lookup', id, ...request });
        return { id, answer: this.#getAnswer(id) };
      },
    });
  }

  listFocus(): string[] {
    return this.source.listFocus();
  }

  async perform(): Promise<void> {
    const { faults } = this.#run.test.plan;
    const [restart] = restarts.flatMap((name) => faults.filter(({ kind }) => kind === name));
    // Only the writer is compared across a restart.
    const aim = restart?.variant === 'one' && { nodes: [this.#sequence.getWriter().id] };
    const fault = restart && { ...restart, ...aim };
    const reads = await this.source.listFirstReads();
    await this.#sequence.perform({
      kind: 'survey',
      id: this.#nextId++,
      reads: this.#number(reads),
      fault,
    });
    const rounds = faults.length > 0 ? faults : [undefined];
    for (const [at, each] of rounds.entries()) {
      if (this.#run.earlyStop.signal.aborted) return;
      this.#run.meter.say(`round ${at + 1} of ${rounds.length}`);
      if (each !== undefined && isCrash(each)) await this.#crash(each);
      else await this.#compare(each, at === rounds.length - 1);
    }
  }

  /** Sends only writes, until each operation was accepted or seems hopeless, or the time is over. */
  async tryEachWrite(): Promise<void> {
    const { recorder } = this.#run;
    const endNs = recorder.nowNs() + maxTrialMs * 1e6;
    await this.source.listFirstReads();
    for (const maxRetries of retriesOfTrial) {
      for (const operation of this.#listNextWrites()) {
        const isDone = this.source.listMissed().length === 0 || recorder.nowNs() > endNs;
        if (isDone || !this.#mayWrite()) return;
        await this.source.write(this.#write, operation, maxRetries);
      }
    }
  }

  async #compare(fault: ScriptedFault | undefined, isLast: boolean): Promise<void> {
    const { hasVirtualTime } = worldTraits[this.#run.test.plan.world];
    await this.#writeSome(this.#write);
    if (isLast) await this.#writeMissed(this.#write);
    const share = longPauseShares[this.#run.cluster.nodes.length === 1 ? 'alone' : 'cluster'];
    const virtualMs = this.#rng.float() < share ? longPauseMs : quietMs.virtual;
    const durationMs = hasVirtualTime ? virtualMs : quietMs.real;
    if (durationMs === longPauseMs && this.#mayWrite())
      await this.source.writeLargeNumbers(this.#write);
    if (fault?.kind === 'power') await this.#writeUntilUnsynced();
    await this.#sequence.perform({ kind: 'pause', id: this.#nextId++, durationMs });
    const reads = await this.#findReads();
    // A restart of all nodes can repair a replica.
    const hasReplicas = this.#sequence.listReplicas().length > 0;
    for (const each of hasReplicas && fault !== undefined ? [undefined, fault] : [fault])
      await this.#sequence.perform({
        kind: 'compare',
        id: this.#nextId++,
        reads: this.#number(reads),
        fault: each,
      });
  }

  /** The sync of a later write would save one that has none, so a power loss should follow that one at once. */
  async #writeUntilUnsynced(): Promise<void> {
    const { programs } = this.#run.cluster;
    if (programs === undefined) return;
    using watch = programs.watchStorage(this.#sequence.getWriter().id);
    await this.#writeSome(this.#write, () => !watch.endsInSync());
  }

  /** A request with more storage calls than usual may commit in parts, so most crashes wait for such a one. */
  async #crash(fault: ScriptedFault): Promise<void> {
    const counts = await this.#countStorageCalls();
    const [, usual = 1] = counts[Math.floor(counts.length / 3)] ?? [];
    const long = new Map(counts.filter(([, calls]) => calls > usual));
    // Each has the same chance, however often it is sent. An operation may also become long later.
    const aims: Aim[] = [
      ...[...long].map(([name, calls]) => ({
        at: this.#rng.pick([usual + 1, this.#rng.int(2, calls)]),
        isTarget: (operation: string) => operation === name,
      })),
      { at: usual + 1, isTarget: (operation) => !long.has(operation) },
    ];
    const chosen = this.#rng.float() < longShare ? this.#rng.shuffle(aims).slice(0, 2) : [];
    for (const aim of chosen) {
      for (let turn = 0; turn < maxArmedWrites; turn++)
        if (await this.#tryCrash(fault, aim)) return;
    }
    for (let turn = 0; turn < maxArmedWrites; turn++) {
      const aim = { at: this.#rng.int(1, usual), isTarget: () => true };
      if (await this.#tryCrash(fault, aim)) return;
    }
  }

  /** Sends writes, and lists those that have stored something, by their number of calls. */
  async #countStorageCalls(): Promise<(readonly [operation: string, calls: number])[]> {
    const counts: (readonly [string, number])[] = [];
    const send: Send = async (request) => {
      using watch = this.#run.cluster.programs?.watchStorage(this.#sequence.getWriter().id);
      const sent = await this.#write(request);
      counts.push([request.operation, watch?.countCalls() ?? 0]);
      return sent;
    };
    for (let round = 0; round < roundsBeforeCrash; round++) await this.#writeSome(send);
    await this.#writeMissed(send);
    return counts.filter(([, calls]) => calls > 0).sort(([, one], [, other]) => one - other);
  }

  async #tryCrash(fault: ScriptedFault, { at, isTarget }: Aim): Promise<boolean> {
    if (this.#run.earlyStop.signal.aborted) return false;
    let crashed: { readonly id: number; readonly write: ScriptedRequest } | undefined;
    await this.source.write(async (request) => {
      if (crashed === undefined && !isTarget(request.operation)) return this.#write(request);
      const write = { ...request, id: this.#nextId++ };
      if (crashed !== undefined) return { id: write.id, answer: unsent };
      const id = this.#nextId++;
      if (await this.#sequence.crash({ kind: 'crash', id, write, at, fault }))
        crashed = { id, write };
      // A write that was interrupted has not hung.
      return { id: write.id, answer: crashed === undefined ? this.#getAnswer(write.id) : unsent };
    });
    if (crashed === undefined) return false;
    const reads = this.#number(await this.#findReads());
    await this.#sequence.readAfterCrash({ kind: 'crash', ...crashed, at, fault, reads });
    return true;
  }

  async #writeSome(send: Send, isDone = () => false): Promise<void> {
    const scale = Math.max(1, this.source.countFocused() / 8);
    let left = Math.ceil(this.#rng.pick(roundLengths) * scale);
    let excess = 0;
    const counting: Send = async (request) => {
      const sent = await send(request);
      excess += isAccepted(sent.answer) ? -1 : 1;
      return sent;
    };
    for (let tries = 20 + 4 * left; left > 0 && tries > 0; tries--) {
      if (!this.#mayWrite() || isDone() || excess > maxExcessRefusals) return;
      if (await this.source.write(counting)) left--;
    }
  }

  /** A run that misses most of its writes is no pass, so that must not happen only because it never drew them. */
  async #writeMissed(send: Send): Promise<void> {
    for (let turn = 0; turn < turnsForMissed; turn++) {
      for (const operation of this.#listNextWrites()) {
        const hasEnough = 2 * this.source.listMissed().length <= this.listFocus().length;
        if (hasEnough || !this.#mayWrite()) return;
        await this.source.write(send, operation, retriesForMissed);
      }
    }
  }

  /** A deletion may have removed the objects that the missed writes need. */
  #listNextWrites(): ApiOperation[] {
    return [...this.source.listCreators(), ...this.source.listMissed()];
  }

  #mayWrite(): boolean {
    const { test, earlyStop } = this.#run;
    return !earlyStop.signal.aborted && (test.plan.ops === 0 || this.#writes < test.plan.ops);
  }

  readonly #write: Send = async (request) => {
    const id = this.#nextId++;
    this.#writes++;
    await this.#sequence.perform({ kind: 'write', id, ...request });
    return { id, answer: this.#getAnswer(id) };
  };

  #getAnswer(id: number) {
    return this.#sequence.requester.exchanges.get(id)?.answers[0] ?? unsent;
  }

  #findReads(): Promise<ApiRequest[]> {
    const { requester } = this.#sequence;
    return this.source.findReads(async (request) => {
      const read = { ...request, id: this.#nextId++ };
      return {
        id: read.id,
        answer: await requester.send(this.#sequence.getWriter(), read, 'read'),
      };
    });
  }

  #number(reads: readonly ApiRequest[]): ScriptedRequest[] {
    return reads.map((read) => ({ ...read, id: this.#nextId++ }));
  }
}

const unsent = { status: 409, body: null };
