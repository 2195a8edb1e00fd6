// Repeats reads until their answers agree, and leaves out what changes by itself.
import { type Masks, isMasked, learnNoise, listDifferences } from '../observations/answers.ts';
import { type ApiAnswer, isAccepted, isUnavailable } from '../../core/api/description.ts';
import type { ScriptedRequest } from '../../core/api/script.ts';
import type { Difference, ObservedDifference } from '../observations/transcript.ts';
import type { Node } from '../../core/cluster/cluster.ts';
import { sameData } from '../../core/collections/same-data.ts';
import type { RunContext } from '../../runner/run-context.ts';
import type { Requester } from './requester.ts';
import { ClusterFailure } from './step-faults.ts';

/** How long a difference must last, unless `--settle` says otherwise. Redis syncs a replica after 5 s. */
export const defaultSettleMs = 10_000;
/** The time between two reads that show what changes by itself. */
export const repeatAfterMs = 50;
/** The progress explains a longer wait between two reads. */
const maxSilentWaitMs = 1000;
/** After a pause, each read is repeated this often, so that a random answer shows. */
const readsAfterPause = 4;

/** A read with the answer that its later ones must equal. */
export interface Reading {
  readonly read: ScriptedRequest;
  readonly answer: ApiAnswer;
}

export interface ReadDifference extends Difference, Pick<ObservedDifference, 'read' | 'answers'> {
  /** When the field was first read with the value that it then kept. */
  readonly sinceNs: number;
}

interface TimedAnswer {
  readonly answer: ApiAnswer;
  readonly atNs: number;
}

/** Lists how the last of the later answers differs from that of a reading. */
function compareAnswers(
  { read, answer }: Reading,
  later: readonly TimedAnswer[],
  masks: Masks,
): ReadDifference[] {
  const last = later.at(-1);
  if (last === undefined) return [];
  const compare = (other: TimedAnswer): Difference[] =>
    listDifferences(read.operation, [answer, other.answer], masks);
  const differences = compare(last);
  const earlier = differences.length === 0 ? [] : later.slice(0, -1).map(compare);
  return differences.map((each) => {
    const first = 1 + earlier.findLastIndex((all) => !all.some((other) => sameData(each, other)));
    return { ...each, read, answers: [answer, last.answer], sinceNs: (later[first] ?? last).atNs };
  });
}

export interface ConvergeOptions {
  readonly node: Node;
  /** Present if its current answers count, and not the earlier ones. */
  readonly writer?: Node;
  readonly masks: Masks;
  /** Default: that of the plan. */
  readonly settleMs?: number;
  /** Whether a difference is worth waiting for. Default: any is. */
  readonly waitsFor?: (difference: ReadDifference) => boolean;
  /** The comparison to which the reads belong. Absent in a survey. */
  readonly countsAs?: 'fault' | 'replica';
}

export function isServerFailure(status: number): boolean {
  return status === 0 || status >= 500;
}

export class Reader {
  /** These three belong to the transcript, which describes them. */
  readonly compared = new Set<number>();
  readonly comparisons = new Map<'fault' | 'replica', number>();
  readonly unstable = new Set<string>();
  readonly #run: RunContext;
  readonly #requester: Requester;
  readonly #ignored: readonly string[];
  readonly #getWriter: () => Node;

  constructor(run: RunContext, requester: Requester, getWriter: () => Node) {
    this.#run = run;
    this.#requester = requester;
    this.#ignored = run.test.system.driver.api?.ignored ?? [];
    this.#getWriter = getWriter;
  }

  /** Repeats the reads that fail on the server's side until the deadline. Resolves with the last status of each. */
  async waitForAnswers(
    reads: readonly ScriptedRequest[],
    timeoutMs: number,
  ): Promise<ReadonlyMap<ScriptedRequest, number>> {
    const { recorder } = this.#run;
    const endNs = recorder.nowNs() + timeoutMs * 1e6;
    const statuses = new Map(reads.map((read) => [read, 0]));
    let open = reads;
    for (let delayMs = repeatAfterMs; ; delayMs = Math.min(2 * delayMs, 2000)) {
      for (const read of open)
        statuses.set(read, (await this.read(this.#getWriter(), read)).status);
      open = open.filter((read) => isServerFailure(statuses.get(read) ?? 0));
      if (open.length === 0 || this.isOver() || recorder.nowNs() > endNs) return statuses;
      await this.pause(delayMs);
    }
  }

  async pause(durationMs: number): Promise<void> {
    const { test, observer, earlyStop } = this.#run;
    if (durationMs <= 0) return;
    observer.restFor(durationMs);
    await test.clock.sleep(durationMs, earlyStop.signal);
  }

  /** Lists everything that has changed, also if it is known as noise. */
  async readUnmasked(readings: readonly Reading[]): Promise<ReadDifference[]> {
    const found: ReadDifference[] = [];
    for (let turn = 0; turn < readsAfterPause; turn++) {
      for (const reading of readings) {
        const later = await this.#readTimed(this.#getWriter(), reading.read);
        found.push(...compareAnswers(reading, [later], {}));
      }
    }
    return found;
  }

  /** Reads everything several times on the writer. What has changed meanwhile is noise, but only in this step. */
  async readRepeatedly(
    all: readonly ScriptedRequest[],
    times = 2,
  ): Promise<{ readonly readings: readonly Reading[]; readonly masks: Masks }> {
    const reads = all.filter((read) => this.#requester.canSend(read));
    const node = this.#getWriter();
    const firsts: Reading[] = [];
    for (const read of reads) firsts.push({ read, answer: await this.read(node, read) });
    await this.pause(repeatAfterMs);
    const readings: Reading[] = [];
    for (const { read, answer: first } of firsts) {
      const answers = [first];
      while (answers.length < times && !isUnavailable(first))
        answers.push(await this.read(node, read));
      const answer = answers.at(-1) ?? first;
      this.#requester.keep(read, answers);
      if (!isUnavailable(answer)) readings.push({ read, answer });
    }
    const noise = learnNoise(
      readings.map(({ read: { id, operation } }) => ({
        operation,
        answers: this.#requester.exchanges.get(id)?.answers ?? [],
      })),
    );
    const masks = { noises: [noise], ignored: this.#ignored };
    for (const { operation } of reads) if (isMasked(operation, masks)) this.unstable.add(operation);
    return { readings, masks };
  }

  /** Repeats the reads whose answers differ, until they agree or the time to settle is over. */
  async converge(
    readings: readonly Reading[],
    options: ConvergeOptions,
  ): Promise<ReadDifference[]> {
    const { node, writer, masks, countsAs, waitsFor = () => true } = options;
    const { settleMs = this.getChosenSettleMs() ?? defaultSettleMs } = options;
    const { recorder, meter } = this.#run;
    const endNs = recorder.nowNs() + 1e6 * settleMs;
    let open = readings
      .filter(({ read }) => !isMasked(read.operation, masks))
      .map((each) => ({ ...each, later: [] as TimedAnswer[] }));
    if (countsAs !== undefined) this.#count(open, countsAs);
    const compare = (each: (typeof open)[number], used = masks): ReadDifference[] =>
      compareAnswers(each, each.later, used);
    for (let delayMs = repeatAfterMs; open.length > 0; delayMs *= 3) {
      for (const each of open) {
        // Time passes for the writer too.
        if (writer !== undefined) each.answer = await this.read(writer, each.read);
        each.later.push(await this.#readTimed(node, each.read));
      }
      open = open.filter((each) => compare(each).length > 0);
      const leftMs = (endNs - recorder.nowNs()) / 1e6;
      const awaited = open.find((each) => compare(each).some(waitsFor));
      if (leftMs <= 0 || this.isOver() || awaited === undefined) break;
      if (delayMs > maxSilentWaitMs)
        meter.say(`the answer of ${awaited.read.operation} differs, and may still return`);
      await this.pause(Math.min(delayMs, leftMs));
    }
    // A random answer differs from itself too, whereas a wrong one stays.
    for (const each of open) each.later.push(await this.#readTimed(node, each.read));
    const noise = learnNoise(
      open.map(({ read: { operation }, later }) => ({
        operation,
        answers: later.slice(-2).map(({ answer }) => answer),
      })),
    );
    const silent = open.find(({ later }) => later.at(-1)?.answer.status === 0);
    if (silent !== undefined && countsAs !== undefined && !this.isOver())
      throw new ClusterFailure(`${node.id} no longer answers ${silent.read.operation}`);
    return this.isOver()
      ? []
      : open.flatMap((each) =>
          compare(each, { ...masks, noises: [...(masks.noises ?? []), noise] }),
        );
  }

  #count(readings: readonly Reading[], comparison: 'fault' | 'replica'): void {
    for (const { read } of readings) this.compared.add(read.id);
    const accepted = readings.filter(({ answer }) => isAccepted(answer)).length;
    this.comparisons.set(comparison, (this.comparisons.get(comparison) ?? 0) + accepted);
  }

  read(node: Node, read: ScriptedRequest): Promise<ApiAnswer> {
    return this.#requester.send(node, read, 'read');
  }

  async #readTimed(node: Node, read: ScriptedRequest): Promise<TimedAnswer> {
    return { answer: await this.read(node, read), atNs: this.#run.recorder.nowNs() };
  }

  isOver(): boolean {
    return this.#run.earlyStop.signal.aborted;
  }

  getChosenSettleMs(): number | undefined {
    const { script, checkerOptions } = this.#run.test.plan;
    return script?.settleMs ?? checkerOptions?.settleMs;
  }
}
