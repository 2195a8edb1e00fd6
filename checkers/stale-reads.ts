import type { Checker } from '../core/verdict/checker.ts';
import { type Key, type OpEvent, isFaultEvent } from '../core/history/event.ts';
import { type History, type Operation, operationsOf } from '../core/history/history.ts';
import type { Json } from '../core/json.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { describeEarlyRead, isFinalRead, isSettledRead } from './final-reads.ts';
import { valueKey } from './models/value.ts';

export interface StaleReadOptions {
  /** The time that replicas have to catch up with the last update of a key. */
  readonly settleMs: number;
  /** The value of a key that was never written, or was deleted. */
  readonly init: Json;
}

/** The operations of the registers that `allowStaleReads` supports. */
export const registerOperations: readonly string[] = ['read', 'write', 'cas', 'delete'];

/**
 * Weakens a linearizability checker of registers to "stale reads allowed, no lost writes":
 *
 * - Updates must be linearizable, and so must each final read together with them.
 *   If a key was read only before the deadline, these reads can prove convergence but not its absence.
 * - Any other read may return any value that had been written to its key by the time it completed.
 *
 * Reads that satisfy the second rule are left out, and the given checker checks the rest. A read that breaks that rule
 * cannot be linearized either, so every violation has the same kind of evidence.
 */
export function allowStaleReads(linearizable: Checker, options: StaleReadOptions): Checker {
  return {
    name: linearizable.name,
    summary: 'no acknowledged write is lost, and every read returns a value that was written',
    isIrrevocable: () => true,
    async check(history, context) {
      const check = async (reads: ClassifiedReads): Promise<Verdict> => {
        let unknown: Verdict | undefined;
        for (const omitted of listOmissions(reads)) {
          const found = await linearizable.check(omitOperations(history, omitted), {
            ...context,
            unfiltered: history,
          });
          if (found.valid === 'invalid') return found;
          if (found.valid === 'unknown') unknown ??= found;
        }
        return unknown ?? summarize(linearizable.name, reads);
      };
      const reads = classifyReads(history, options, 'accept');
      const verdict = await check(reads);
      if (verdict.valid !== 'invalid' || !reads.hasEarlyReads) return verdict;
      const certain = await check(classifyReads(history, options, 'excuse'));
      if (certain.valid === 'invalid') return certain;
      const summary = describeEarlyRead('a final read misses an update', options.settleMs);
      return { checker: linearizable.name, valid: 'unknown', summary };
    },
  };
}

interface ClassifiedReads {
  /** Successful reads that may be stale, and that returned a written value. */
  readonly excused: readonly Operation[];
  /** The final reads of each key that has any, grouped by the value that they returned. */
  readonly final: readonly (readonly (readonly Operation[])[])[];
  /** Keys with an acknowledged update and no final read. */
  readonly unverified: readonly (Key | undefined)[];
  /** Whether some of the final reads began before the deadline. */
  readonly hasEarlyReads: boolean;
}

function classifyReads(
  history: History,
  { settleMs, init }: StaleReadOptions,
  earlyReads: 'accept' | 'excuse',
): ClassifiedReads {
  let hasEarlyReads = false;
  const excused: Operation[] = [];
  const final: Operation[][][] = [];
  const unverified: (Key | undefined)[] = [];
  for (const [key, operations] of Map.groupBy(operationsOf(history), ({ invoke }) => invoke.key)) {
    const updates = operations.filter(
      ({ invoke, complete }) => invoke.op !== 'read' && complete?.phase !== 'fail',
    );
    const firstWritten = new Map([[valueKey(init), -1]]);
    let lastUpdateNs = -Infinity;
    for (const { invoke, complete = invoke } of updates) {
      const value = valueKey(getWrittenValue(invoke, init));
      if (!firstWritten.has(value)) firstWritten.set(value, invoke.index);
      lastUpdateNs = Math.max(lastUpdateNs, complete.timeNs);
    }

    const reads = operations.filter(
      ({ invoke, complete }) => invoke.op === 'read' && complete?.phase === 'ok',
    );
    const last = reads.filter(isFinalRead);
    const settled = last.filter((read) => isSettledRead(read, lastUpdateNs, settleMs));
    const finalReads = settled.length > 0 || earlyReads === 'excuse' ? settled : last;
    hasEarlyReads ||= finalReads.length > settled.length;
    for (const read of reads) {
      const { invoke, complete = invoke } = read;
      const writtenAt = firstWritten.get(valueKey(complete.value)) ?? Infinity;
      if (writtenAt < complete.index && !finalReads.includes(read)) excused.push(read);
    }
    if (finalReads.length > 0) {
      const byValue = Map.groupBy(finalReads, ({ complete }) => valueKey(complete?.value ?? null));
      final.push([...byValue.values()]);
    } else if (updates.some(({ complete }) => complete?.phase === 'ok')) {
      unverified.push(key);
    }
  }
  return { excused, final, unverified, hasEarlyReads };
}

export function getWrittenValue({ op, value }: OpEvent, init: Json): Json {
  if (op === 'delete') return init;
  return op === 'cas' ? ((value as readonly Json[])[1] ?? null) : value;
}

/**
 * The reads to leave out of each check. Replicas may disagree without having lost anything, for example about an
 * indeterminate write, so each check includes the final reads of only one value per key.
 */
function* listOmissions({ excused, final }: ClassifiedReads): Iterable<readonly Operation[]> {
  const rounds = final.reduce((max, groups) => Math.max(max, groups.length), 1);
  for (let round = 0; round < rounds; round++) {
    const others = final.flatMap((groups) => groups.filter((_, index) => index !== round).flat());
    yield [...excused, ...others];
  }
}

export function omitOperations(history: History, omitted: readonly Operation[]): History {
  const indexes = new Set(
    omitted.flatMap(({ invoke, complete }) => [invoke.index, complete?.index]),
  );
  return {
    *events() {
      for (const event of history.events()) {
        if (isFaultEvent(event) || !indexes.has(event.index)) yield event;
      }
    },
  };
}

function summarize(checker: string, { excused, final, unverified }: ClassifiedReads): Verdict {
  const finalReads = final.flat(2).length;
  const details = { finalReads, otherReads: excused.length, unverifiedKeys: unverified.length };
  if (unverified.length > 0) {
    const summary = `key ${JSON.stringify(unverified[0] ?? null)} has no final read, so a lost write would go unnoticed (such keys: ${unverified.length})`;
    return { checker, valid: 'unknown', summary, details };
  }
  const summary = `${finalReads} final reads show the last write of every key, and ${excused.length} other reads returned written values`;
  return { checker, valid: 'valid', summary, details };
}
