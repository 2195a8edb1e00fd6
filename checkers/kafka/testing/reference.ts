// The transactional log as a machine, and an exhaustive search for a run of it that produces a
// history. It infers nothing: it tries every outcome, every offset and every order.

export interface Entry {
  readonly key: string;
  readonly value: number;
  /** Null if the client was not told. A polled entry always has an offset. */
  readonly offset: number | null;
}

/** An operation, in a form that needs no parsing. */
export interface LogOperation {
  readonly process: number;
  /** The positions of its two events in the history. */
  readonly begin: number;
  readonly end: number;
  readonly outcome: 'ok' | 'fail' | 'info';
  /** The keys, if the operation is an `assign`. */
  readonly assigns?: readonly string[];
  readonly sends: readonly Entry[];
  readonly polls: readonly (readonly Entry[])[];
}

interface Stored extends Entry {
  readonly offset: number;
  readonly writer: LogOperation;
}

/**
 * Returns `complete` if some run produces the history and delivers every committed message,
 * `incomplete` if every such run has messages left at the end of a log, and otherwise `impossible`.
 * A send whose offset is not known may have any offset up to `maxOffset`.
 */
export function searchRuns(
  operations: readonly LogOperation[],
  maxOffset: number,
): 'complete' | 'incomplete' | 'impossible' {
  let result: 'incomplete' | 'impossible' = 'impossible';
  for (const committed of chooseOutcomes(operations)) {
    const sends = committed.flatMap((writer) => writer.sends.map((send) => ({ ...send, writer })));
    for (const log of chooseOffsets(sends, maxOffset)) {
      if (!canRun(operations, log, [])) continue;
      const delivered = listPolled(operations, ['ok', 'info']);
      const left = log.filter((entry) => !delivered.some((other) => isSame(entry, other)));
      if (left.length === 0) return 'complete';
      const isPassedOver = listPolled(operations, ['ok']).some(({ key, offset }) =>
        left.some((entry) => entry.key === key && entry.offset < (offset ?? 0)),
      );
      if (!isPassedOver) result = 'incomplete';
    }
  }
  return result;
}

/** Yields every possible list of the committed operations. */
function* chooseOutcomes([first, ...rest]: readonly LogOperation[]): Generator<LogOperation[]> {
  if (first === undefined) {
    yield [];
    return;
  }
  for (const others of chooseOutcomes(rest)) {
    if (first.outcome !== 'ok') yield others;
    if (first.outcome !== 'fail') yield [first, ...others];
  }
}

/** Yields every log that producers can build with these sends, which are in the order of invocation. */
function* chooseOffsets(
  sends: readonly (Entry & Pick<Stored, 'writer'>)[],
  maxOffset: number,
): Generator<Stored[]> {
  const send = sends.at(-1);
  if (send === undefined) {
    yield [];
    return;
  }
  for (const log of chooseOffsets(sends.slice(0, -1), maxOffset)) {
    const ofKey = log.filter(({ key }) => key === send.key);
    const earlier = ofKey.filter(
      ({ writer }) =>
        writer === send.writer ||
        (writer.process === send.writer.process && writer.outcome === 'ok'),
    );
    for (let offset = send.offset ?? 0; offset <= (send.offset ?? maxOffset); offset++) {
      if (ofKey.some((entry) => entry.offset === offset)) continue;
      if (earlier.every((entry) => entry.offset < offset)) yield [...log, { ...send, offset }];
    }
  }
}

/** Whether the remaining operations can each poll and then commit, at a moment between their events. */
function canRun(
  remaining: readonly LogOperation[],
  log: readonly Stored[],
  done: readonly LogOperation[],
): boolean {
  if (remaining.length === 0) return canConsume(done, log);
  const visible = log.filter(({ writer }) => done.includes(writer));
  return remaining.some((next) => {
    const others = remaining.filter((each) => each !== next);
    return (
      others.every(({ end }) => end > next.begin) &&
      next.polls.flat().every((polled) => visible.some((entry) => isSame(entry, polled))) &&
      canRun(others, log, [...done, next])
    );
  });
}

/** Follows the cursor of each consumer through each log, as the set of the places where it may be. */
function canConsume(operations: readonly LogOperation[], log: readonly Stored[]): boolean {
  for (const [key, unsorted] of Map.groupBy(log, (entry) => entry.key)) {
    const entries = unsorted.toSorted((one, other) => one.offset - other.offset);
    const anywhere = entries.map((_, place) => place);
    const cursors = new Map<number, readonly number[]>();
    for (const { process, outcome, assigns, polls } of operations) {
      const before = cursors.get(process) ?? anywhere;
      let cursor = before;
      if (assigns !== undefined) cursor = assigns.includes(key) ? [...before, 0] : anywhere;
      for (const polled of polls.flat().filter((entry) => entry.key === key)) {
        const place = entries.findIndex((entry) => isSame(entry, polled));
        if (!cursor.includes(place)) return false;
        cursor = [place + 1];
      }
      if (outcome === 'fail') cursor = before;
      if (outcome === 'info' && polls.length > 0) cursor = anywhere;
      cursors.set(process, cursor);
    }
  }
  return true;
}

function listPolled(operations: readonly LogOperation[], outcomes: readonly string[]): Entry[] {
  return operations.flatMap(({ outcome, polls }) =>
    outcomes.includes(outcome) ? polls.flat() : [],
  );
}

function isSame(one: Entry, other: Entry): boolean {
  return one.key === other.key && one.offset === other.offset && one.value === other.value;
}
