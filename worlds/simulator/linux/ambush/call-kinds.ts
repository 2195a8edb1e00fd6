// Groups the storage calls of a cluster by kind, and decides which call gets the next fault. Nearly all
// calls are appends to a log and their syncs, so a fault at a random call would hardly ever meet the
// sync of a snapshot. A run therefore gives every rare kind one fault of each sort as soon as it can,
// and the other kinds wait for longer the more often they were hit.
//
// That reaches only the first steps of a long sequence, because each power loss makes the program begin
// again. A run that is a sweep therefore passes over all kinds except its own share, and other runs have
// the other shares. A hash of its name assigns a kind, so no run needs a list of them.
import type { NodeId } from '../../../../core/cluster/node-id.ts';
import { type Rng, rngOf } from '../../../../core/math/rng.ts';
import type { CallKindCoverage, Sweep } from '../../../../core/simulation/storage-calls.ts';
import type { Simulation } from '../../virtual-time.ts';
import type { DataCall } from '../disk/data-files.ts';
import type { NodeEvent } from '../node-event.ts';

export type CallFault = 'power' | 'error';

export interface CallKind {
  readonly name: string;
  readonly isDuringStart: boolean;
  /** Whether the run is a sweep whose share has this kind. */
  readonly isInShare: boolean;
  readonly hits: Record<CallFault, number>;
  count: number;
  /** How a bad disk can make such a call fail. */
  error: DataCall['error'];
}

export interface CallKindOptions {
  readonly time: Simulation;
  readonly rng: Rng;
  readonly electionMs: number;
  readonly seed: number;
  readonly sweep?: Sweep | undefined;
}

/**
 * A start ends with the first reply to a client, or after this time on a node that has no clients. A first
 * start, which may copy a whole database, lasts at least until the cluster is ready.
 */
const maxStartMs = 2000;
/** A kind is rare if the most common one has occurred this many times as often. */
const rarity = 20;
/** The usual number of steps of a snapshot or a rotation. Often only one of them can give the armed error. */
const minSequenceLength = { power: 6, error: 1 } as const;
/** A longer write bypasses the usual buffer of a library, and other code then handles its error. */
const maxBufferedBytes = 8192;
/** Names that look like words can still be random. */
const maxKinds = 300;

/**
 * A kind that has had a power loss waits this many elections for each one so far, up to a limit. With a
 * shorter wait the appends to the log would take every fault, and with a longer one a run would have few.
 */
const powerWait = { elections: 0.1, maxHits: 10 };
/**
 * Half of the runs are calm: a kind waits this many times as long for its second power loss.
 * Many programs flush or compact when they start, and never do so while they serve if they
 * are restarted every few seconds.
 */
const calmWaitFactor = 15;
/** If every call that is due got the fault, it would always be the first of the calls that one commit makes. */
const oddsOfCall = 0.5;
/**
 * A sweep hits any kind after this many elections without a power loss, because its share may be empty,
 * or may occur only in a start. With a shorter wait, the program would not get to its rarest calls.
 */
const maxIdleElections = 8;

export class CallKinds {
  readonly #options: CallKindOptions;
  readonly #kinds = new Map<string, CallKind>();
  /** The nodes that have yet to reply since their start. */
  readonly #starts = new Map<NodeId, { readonly atMs: number; readonly isFirst: boolean }>();
  readonly #started = new Set<NodeId>();
  readonly #withDataFiles = new Set<NodeId>();
  /** When each rare kind was passed over, since the last fault. */
  readonly #passedMs = { power: new Map<CallKind, number>(), error: new Map<CallKind, number>() };
  readonly #isCalm: boolean;
  #isClusterReady = false;
  #maxCount = 0;
  #kindsOfStarts = 0;
  #interruptedStarts = 0;
  #turn: number;
  /** Until when no error goes to a common kind that has already had one. */
  #restEndMs = 0;
  #lastPowerLossMs = -Infinity;

  constructor(options: CallKindOptions) {
    this.#options = options;
    this.#turn = options.seed;
    this.#isCalm = options.rng.split('wait factor').pick([false, true]);
  }

  observe(node: NodeId, { kind, isFirst = !this.#started.has(node) }: NodeEvent): void {
    if (kind === 'reply') this.#starts.delete(node);
    if (kind !== 'start') return;
    this.#starts.set(node, { atMs: this.#nowMs(), isFirst });
    this.#started.add(node);
  }

  markReady(): void {
    this.#isClusterReady = true;
  }

  /** Whether a node has made a storage call, even if only during its first start. */
  hasDataFiles(node: NodeId): boolean {
    return this.#withDataFiles.has(node);
  }

  /** Returns undefined during the first start of a node, which only first-start.ts interrupts. */
  record(node: NodeId, { verb, pattern, length = 0, error }: DataCall): CallKind | undefined {
    this.#withDataFiles.add(node);
    const start = this.#starts.get(node);
    const isDuringStart = start !== undefined && this.#nowMs() - start.atMs < maxStartMs;
    if (start?.isFirst === true && (isDuringStart || !this.#isClusterReady)) return undefined;
    const phase = isDuringStart ? ' during a start' : '';
    const size = length > maxBufferedBytes ? 'long ' : '';
    let name = `${size}${verb} ${pattern}${phase}`;
    if (this.#kinds.size >= maxKinds && !this.#kinds.has(name))
      name = `${verb} another file${phase}`;
    const kind = this.#kinds.get(name) ?? {
      name,
      isDuringStart,
      isInShare: isInShare(name, this.#options.sweep),
      hits: { power: 0, error: 0 },
      count: 0,
      error,
    };
    this.#kinds.set(name, kind);
    if (isDuringStart && kind.count === 0) this.#kindsOfStarts++;
    kind.error ??= error;
    this.#maxCount = Math.max(this.#maxCount, ++kind.count);
    return kind;
  }

  /** Whether the latest call of a kind gets a power loss, which has been waiting for this long. */
  isPowerLossDue(kind: CallKind, waitedMs: number): boolean {
    const { rng, electionMs, sweep } = this.#options;
    if (kind.isInShare && kind.hits.power === 0) return true;
    const idleMs = this.#nowMs() - this.#lastPowerLossMs;
    if (sweep !== undefined && idleMs < maxIdleElections * electionMs) return false;
    if (this.#isUntried(kind, 'power')) return this.#isNextInTurn(kind, 'power');
    const hits = Math.min(kind.hits.power, powerWait.maxHits);
    const factor = hits > 0 && this.#isCalm ? calmWaitFactor : 1;
    const share = kind.count / this.#maxCount;
    const waitMs = electionMs * powerWait.elections * factor * (1 + hits) * (1 + share);
    return waitedMs >= waitMs && rng.float() < oddsOfCall;
  }

  /**
   * Whether the latest call of a kind gets the error of a disk fault. A process gets one error, and
   * most programs exit after it, so a common kind gets another one only if no rare kind has come in time.
   * An error that a program ignores may do no harm, so a rare kind gets more of them, with falling odds.
   */
  isErrorDue(kind: CallKind, { isOverdue, isInSeries }: DataCall): boolean {
    if (this.#isUntried(kind, 'error')) return this.#isNextInTurn(kind, 'error');
    const { hits, isDuringStart } = kind;
    const draw = this.#options.rng.float();
    const isResting = isInSeries === true && this.#nowMs() < this.#restEndMs;
    if ((isOverdue && !isResting) || hits.error === 0) return draw < oddsOfCall;
    return !isDuringStart && this.#isRare(kind) && draw * hits.error < oddsOfCall;
  }

  recordHit(kind: CallKind, fault: CallFault): void {
    kind.hits[fault]++;
    if (fault === 'power') this.#lastPowerLossMs = this.#nowMs();
    if (kind.isDuringStart && fault === 'power') this.#interruptedStarts++;
    if (fault === 'error' && !kind.isDuringStart) this.#planRest(kind);
    this.#passedMs[fault].clear();
    this.#turn++;
  }

  list(): CallKindCoverage[] {
    return [...this.#kinds.values()].map(({ name, hits, error }) => ({
      kind: name,
      powerLosses: hits.power,
      ...(error !== undefined && { errors: hits.error }),
    }));
  }

  /**
   * Each error at the log ends a process, and a program that is restarted every few seconds may never take
   * a snapshot. The pause after such an error therefore doubles each time. There is none after the
   * error of a rare kind, because only a restart shows whether the program has ignored that one.
   */
  #planRest(kind: CallKind): void {
    const elections = this.#isRare(kind) ? 0 : 2 ** kind.hits.error;
    this.#restEndMs = this.#nowMs() + elections * this.#options.electionMs;
  }

  #isRare({ count, isDuringStart }: CallKind): boolean {
    return isDuringStart || count * rarity <= this.#maxCount;
  }

  #isUntried(kind: CallKind, fault: CallFault): boolean {
    const { hits, isDuringStart } = kind;
    if (isDuringStart && fault === 'power') return hits.power <= this.#countRoundsOfStarts();
    return this.#isRare(kind) && hits[fault] === 0;
  }

  /** Every power loss causes a start, and one hit may leave no damage, so a run goes through its calls repeatedly. */
  #countRoundsOfStarts(): number {
    return Math.floor(this.#interruptedStarts / this.#kindsOfStarts);
  }

  /**
   * Rare calls come in sequences, such as the steps of a snapshot, and a fault at the first step would
   * hide the others. So the seed's number says how many untried kinds to pass over, and consecutive seeds
   * begin with consecutive steps. If a sequence is shorter than that, its next repetition is hit.
   */
  #isNextInTurn(kind: CallKind, fault: CallFault): boolean {
    const passedMs = this.#passedMs[fault];
    const earlierMs = passedMs.get(kind);
    if (earlierMs !== undefined) return this.#nowMs() - earlierMs > this.#options.electionMs / 2;
    // A disk fault has one sort of error, and never meets the kinds that fail with the other.
    const isRival = ({ isDuringStart, error }: CallKind): boolean =>
      isDuringStart === kind.isDuringStart && (fault === 'power' || error === kind.error);
    const untried = [...this.#kinds.values()].filter(
      (each) => isRival(each) && this.#isUntried(each, fault),
    );
    const toPass = this.#turn % Math.max(minSequenceLength[fault], untried.length);
    if ([...passedMs.keys()].filter(isRival).length >= toPass) return true;
    passedMs.set(kind, this.#nowMs());
    return false;
  }

  #nowMs(): number {
    return this.#options.time.nowNs() / 1e6;
  }
}

function isInShare(name: string, sweep: Sweep | undefined): boolean {
  return sweep !== undefined && rngOf(sweep.round, name).int(0, sweep.shares - 1) === sweep.share;
}
