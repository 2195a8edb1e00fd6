import { stat } from 'node:fs/promises';
import { StringDecoder } from 'node:string_decoder';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { CheckStream } from '../../../core/verdict/checker.ts';
import { type HistoryEvent, isFaultEvent } from '../../../core/history/event.ts';
import { tryParseJson } from '../../../core/json.ts';
import { openFile } from '../../../core/host/open-file.ts';
import { reasonOf } from '../../../core/history/reason.ts';
import type { Validity } from '../../../core/verdict/verdict.ts';
import { historyFile } from '../../../results/run-directory.ts';
import type { Progress } from '../../../runner/test.ts';
import { workloads } from '../../../plan/registry/workloads.ts';
import { type Entry, readEntry } from './entry.ts';
import { readTest } from '../../../commands/shared/readers/read-test.ts';

/** The state of a run in progress, as sent to its page. */
export interface LiveState extends Pick<Progress, 'ok' | 'fail' | 'info' | 'mismatch' | 'faults'> {
  readonly state: Entry['state'];
  readonly elapsedMs: number;
  /** Successful operations in the last second of the history. */
  readonly perSecond: number;
  /** Before the run ends, `valid` only means that no violation has been found yet. */
  readonly verdict: { readonly valid: Validity; readonly summary: string };
}

/** Maximum bytes of the history to read per poll. */
const maxReadBytes = 8 * 1024 * 1024;
/** Longer lines are skipped to bound memory use. */
const maxLineLength = 32 * 1024 * 1024;

/** Follows a run from its first event and yields its state until it ends or the signal aborts. */
export async function* watchRun(directory: string, signal: AbortSignal): AsyncGenerator<LiveState> {
  const tally = createTally(await createCheckStream(directory));
  const tail = createTail(join(directory, historyFile));
  while (!signal.aborted) {
    const entry = await readEntry(directory);
    if (entry === null) return;
    const more = await tail.read(maxReadBytes, (line) => tally.add(line));
    yield tally.state(entry);
    // A simulation can be faster than this reader, and its report has all that is left to read.
    if (entry.state === 'finished' || (entry.state !== 'running' && !more)) return;
    if (!more) await waitForNextPoll(signal);
  }
}

/** Waits for a second, or until the signal aborts. */
export async function waitForNextPoll(signal: AbortSignal): Promise<void> {
  await sleep(1000, undefined, { signal }).catch(() => undefined);
}

/** Returns the streaming form of the checker of the run's workload, if it has one. */
async function createCheckStream(directory: string): Promise<CheckStream | null> {
  try {
    const { plan } = await readTest(directory);
    const workload = Object.hasOwn(workloads, plan.workload) ? workloads[plan.workload] : undefined;
    return workload?.checker(plan).stream?.() ?? null;
  } catch {
    return null;
  }
}

interface Tail {
  /**
   * Reads up to `bytes` and passes each complete line to `take`. Resolves to whether more data is
   * available.
   */
  read(bytes: number, take: (line: string) => void): Promise<boolean>;
}

function createTail(path: string): Tail {
  const decoder = new StringDecoder('utf8');
  let offset = 0;
  let rest = '';
  let skipping = false;
  const feed = (text: string, take: (line: string) => void): void => {
    const lines = (rest + text).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) {
      if (!skipping) take(line);
      skipping = false;
    }
    if (rest.length > maxLineLength) {
      rest = '';
      skipping = true;
    }
  };
  return {
    async read(bytes, take) {
      const found = await stat(path).catch(() => null);
      if (found === null || found.size <= offset) return false;
      await using file = await openFile(path, 'r');
      const size = Math.min(bytes, found.size - offset);
      const { buffer, bytesRead } = await file.read(Buffer.alloc(size), 0, size, offset);
      offset += bytesRead;
      feed(decoder.write(buffer.subarray(0, bytesRead)), take);
      return bytesRead > 0 && offset < found.size;
    },
  };
}

interface Tally {
  add(line: string): void;
  state(entry: Entry): LiveState;
}

function createTally(stream: CheckStream | null): Tally {
  const counts = { ok: 0, fail: 0, info: 0, mismatch: 0 };
  const faults = new Map<number, string>();
  /** Completion times of the successes in the last second. */
  let recent: number[] = [];
  let lastNs = 0;
  let checking = stream;
  let violation: string | null = null;
  const check = (event: HistoryEvent): void => {
    try {
      const verdict = checking?.next(event) ?? null;
      if (verdict === null) return;
      violation = verdict.summary;
      checking = null;
    } catch {
      // This check is only a preview. The run's own check decides the verdict.
      checking = null;
    }
  };
  return {
    add(line) {
      const event = parseEvent(line);
      if (event === null) return;
      lastNs = Math.max(lastNs, event.timeNs);
      check(event);
      if (isFaultEvent(event)) {
        if (event.phase === 'active') faults.set(event.faultId, event.fault.slice(0, 60));
        if (event.phase === 'end' || event.phase === 'failed') faults.delete(event.faultId);
      } else if (event.phase !== 'invoke') {
        counts[event.phase]++;
        if (reasonOf(event) === 'mismatch') counts.mismatch++;
        if (event.phase === 'ok') recent.push(event.timeNs);
        if (recent.length > 200_000) recent = recent.filter((timeNs) => timeNs > lastNs - 1e9);
      }
    },
    state(entry) {
      recent = recent.filter((timeNs) => timeNs > lastNs - 1e9);
      return {
        state: entry.state,
        elapsedMs: lastNs / 1e6,
        ...counts,
        perSecond: recent.length,
        faults: [...faults.values()].slice(0, 20),
        verdict: verdictOf(entry, violation, checking !== null && counts.ok > 0),
      };
    },
  };
}

function parseEvent(line: string): HistoryEvent | null {
  const event = tryParseJson(line) as HistoryEvent | null | undefined;
  if (typeof event?.timeNs !== 'number') return null;
  const isWellFormed = isFaultEvent(event)
    ? typeof event.fault === 'string'
    : ['invoke', 'ok', 'fail', 'info'].includes(event.phase);
  return isWellFormed ? event : null;
}

function verdictOf(
  entry: Entry,
  violation: string | null,
  isChecked: boolean,
): LiveState['verdict'] {
  if (entry.valid !== null) return { valid: entry.valid, summary: entry.reason };
  if (violation !== null) return { valid: 'invalid', summary: violation.slice(0, 1000) };
  if (entry.state !== 'running') return { valid: 'unknown', summary: 'it ended without a verdict' };
  return isChecked
    ? { valid: 'valid', summary: 'no violation so far' }
    : { valid: 'unknown', summary: 'checked at the end' };
}
