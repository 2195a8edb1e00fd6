// Finds flags that resolve unrecognized input. A flag is advised only if the history supports it.
import { findPartitionPoint } from '../../core/collections/binary-search.ts';
import { type Reading, mergeReadings } from '../mapping/ambiguity.ts';
import type { Unrecognized } from '../mapping/input-report.ts';
import { formatValue } from '../mapping/mapping.ts';
import { type Operation, operationsOf } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';
import { listFlags } from './reading-flags.ts';
import { isRead } from '../check/accesses.ts';
import { ensureOrdered } from '../check/in-order.ts';
import { isInputError } from '../check/input-errors.ts';
import type { OpenedHistory } from '../check/opened-history.ts';

/** How plausible a history is if it is read in one way. */
interface Trial {
  readonly reading: Reading;
  readonly problems: readonly Unrecognized[];
  readonly reads: number;
  /** The reads that return the latest or a concurrent write, or nothing before the first write. */
  readonly hits: number;
  readonly isReadBack: boolean;
  /** Whether hardly any operation of some kind succeeded. */
  readonly isWipedOut: boolean;
}

/** A read or a write, with its key and its value as text. */
interface Access {
  readonly key: string;
  readonly value: string;
  readonly start: number;
  readonly end: number;
}

/** Each trial reads the whole file. */
const maxBytes = 20_000_000;
const maxTrials = 16;
const maxFlags = 3;
const maxRecentWrites = 40;
/** The rest leaves room for the violations that the check is meant to find. */
const minHitRate = 0.8;
const minSuccessRate = 0.2;

/** Returns the flags after which everything is recognized, or else `--write-mapping`. */
export function findAdvice(history: OpenedHistory, signal?: AbortSignal): readonly string[] {
  let current = history.bytes <= maxBytes ? runTrial(history, {}) : undefined;
  for (let flags = 0; current !== undefined && flags < maxFlags; flags++) {
    if (signal?.aborted === true) break;
    current = improve(history, current);
    if (current?.problems.length !== 0) continue;
    const { hits, reads, isReadBack, isWipedOut, reading } = current;
    if (isReadBack && !isWipedOut && hits >= minHitRate * reads) return listFlags(reading);
    break;
  }
  return ['--write-mapping'];
}

function countMisses({ reads, hits }: Trial): number {
  return reads - hits;
}

/** Adds the candidate that explains more reads than any other. */
function improve(history: OpenedHistory, current: Trial): Trial | undefined {
  const tried = current.problems
    .flatMap(({ candidates = [] }) => candidates.map((candidate) => ({ candidate, candidates })))
    .slice(0, maxTrials)
    .flatMap(({ candidate, candidates }) => {
      const trial = runTrial(history, mergeReadings(current.reading, candidate));
      // The meaning of an outcome follows from its words. Any other role needs evidence.
      const isOutcome = candidate.fields === undefined || 'outcome' in candidate.fields;
      const isBetter = trial !== undefined && trial.isReadBack && trial.hits > current.hits;
      const isHarmless = trial !== undefined && countMisses(trial) <= countMisses(current) + 1;
      return trial !== undefined && (isBetter || (isOutcome && isHarmless))
        ? [{ trial, candidates, isOutcome }]
        : [];
    })
    .sort((one, other) => other.trial.hits - one.trial.hits);
  const [best, ...others] = tried;
  const isTied = others.some(
    ({ trial, candidates, isOutcome }) =>
      trial.hits === best?.trial.hits &&
      (candidates === best.candidates || (!isOutcome && !best.isOutcome)),
  );
  return isTied ? undefined : best?.trial;
}

/** Returns undefined if the file cannot be read with the reading. */
function runTrial(history: OpenedHistory, reading: Reading): Trial | undefined {
  const problems: Unrecognized[] = [];
  const onUnrecognized = (problem: Unrecognized): void => void problems.push(problem);
  try {
    const ordered = ensureOrdered(history.reread(reading));
    const operations = operationsOf({ events: () => ordered.events({ onUnrecognized }) });
    return { reading, problems, ...measure(operations) };
  } catch (error) {
    if (isInputError(error)) return undefined;
    throw error;
  }
}

function measure(operations: readonly Operation[]): Omit<Trial, 'reading' | 'problems'> {
  const reads: Access[] = [];
  const writes: Access[] = [];
  for (const { invoke, complete: completion } of operations) {
    const { op, key, value, index } = invoke;
    const isOk = completion?.phase === 'ok';
    const access = { key: formatValue(key), start: index, end: isOk ? completion.index : Infinity };
    const written = op === 'cas' && Array.isArray(value) ? (value[1] as Json) : value;
    if (isRead(op) && isOk) reads.push({ ...access, value: formatResult(completion.value) });
    else if (!isRead(op) && completion?.phase !== 'fail')
      writes.push({ ...access, value: formatResult(op === 'delete' ? null : written) });
  }
  const byKey = Map.groupBy(writes, ({ key }) => key);
  for (const [key, all] of byKey) all.unshift({ key, value: nothing, start: -1, end: -1 });
  const hits = reads.filter((read) => {
    const all = byKey.get(read.key);
    return all === undefined ? read.value === nothing : isRecentWrite(read, all);
  });
  const isWipedOut = [...Map.groupBy(operations, ({ invoke }) => invoke.op)].some(([op, all]) => {
    const successes = all.filter(({ complete }) => complete?.phase === 'ok').length;
    // It is normal that most attempts of a cas fail.
    return op === 'cas'
      ? successes === 0 && all.length > 1
      : successes < minSuccessRate * all.length;
  });
  const isReadBack = hits.some(({ value }) => value !== nothing);
  return { reads: reads.length, hits: hits.length, isReadBack, isWipedOut };
}

const nothing = 'null';

function formatResult(value: Json): string {
  return value === '' ? nothing : JSON.stringify(value);
}

/** Whether a read returns a write that no other had replaced. The writes are those of its key, sorted by their start. */
function isRecentWrite(read: Access, writes: readonly Access[]): boolean {
  const begun = findPartitionPoint(writes.length, (at) => (writes[at] as Access).start <= read.end);
  const recent = writes.slice(Math.max(0, begun - maxRecentWrites), begun);
  const countLater = ({ end }: Access): number =>
    recent.filter((write) => write.start > end && write.end < read.start).length;
  return recent.some((write) => write.value === read.value && countLater(write) === 0);
}
