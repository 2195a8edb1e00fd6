import type { HistoryEvent } from '../../core/history/event.ts';
import { createAssembler } from './assemble.ts';
import { BadInput } from '../bad-input.ts';
import { Batches } from '../batches.ts';
import type { ReadOptions } from './read-options.ts';
import { createFaultReader } from './jepsen-nemesis.ts';
import { type LooseEvent, type LooseItem, isNemesisLine } from './loose-event.ts';
import { createOpNames, findStandardOpName } from '../mapping/op-names.ts';
import { createPairing } from './pairing.ts';

/** Items that are converted to events one at a time, because they may not fit into memory. */
export interface Source<Item> {
  readonly items: Iterable<Item>;
  /** Returns null for an item that is not an event. */
  readonly read: (item: Item) => LooseItem | null;
  /** Called after the last item. Returns notes for the user. */
  readonly end: () => readonly string[];
  /** Called once when reading ends, also if it ends early. */
  readonly finish: () => void;
  /**
   * Whether `read` or `end` may still throw because the order is wrong. A wrong order is the best
   * explanation for an unpaired completion, so the rest of the file is read before that error is
   * thrown.
   */
  readonly isWatched: boolean;
}

/**
 * Converts parsed records to numbered history events, matching each completion to its invocation
 * and turning nemesis records into fault events. Throws `BadInput` if a completion cannot be
 * matched.
 */
export function* pairEvents<Item>(
  source: Source<Item>,
  options: ReadOptions,
): Generator<readonly HistoryEvent[]> {
  const names = createOpNames(options);
  const assembler = createAssembler(names);
  const pairing = createPairing();
  const readFault = createFaultReader(options);
  let skippedLines = 0;
  /** The name of each annotation, and the error that applies if a client invokes that name. */
  const annotations = new Map<string, BadInput>();
  let refusal = null as BadInput | null;
  const refuse = (error: BadInput): void => {
    if (!source.isWatched) throw error;
    refusal ??= error;
  };
  const pairBatch = (items: readonly Item[]): readonly HistoryEvent[] => {
    const events: HistoryEvent[] = [];
    for (const each of items) {
      const item = source.read(each);
      if (item === null || refusal !== null) continue;
      if (isNemesisLine(item)) {
        const fault = readFault(item);
        if (fault === null) skippedLines++;
        else events.push(assembler.fault(fault));
        continue;
      }
      const unanswered = pairing.unansweredBefore(item);
      if (unanswered !== null) events.push(assembler.unanswered(unanswered, item.timeNs));
      const invocation = pairing.findInvocation(item);
      if (invocation instanceof BadInput) {
        if (!mayBeAnnotation(item, options)) refuse(invocation);
        else if (!annotations.has(item.op)) annotations.set(item.op, invocation);
      } else if (invocation === null) skippedLines++;
      else events.push(assembler.event(item, invocation));
    }
    for (const [name, error] of annotations) if (names.isUsed(name)) refuse(error);
    return events;
  };
  try {
    for (const items of Batches.from(source.items).arrays()) yield pairBatch(items);
  } finally {
    source.finish();
    const guesses = names.guesses();
    if (guesses !== null) options.onNote?.(guesses);
  }
  const sourceNotes = source.end();
  if (refusal !== null) throw refusal;
  const notes = [
    ...sourceNotes,
    skippedLines === 0 ? null : describeSkippedLines(skippedLines),
    annotations.size === 0 ? null : describeAnnotations([...annotations.keys()]),
    pairing.unanswered() === 0 ? null : describeUnanswered(pairing.unanswered()),
  ];
  for (const note of notes) if (note !== null) options.onNote?.(note);
}

/**
 * Jepsen records an `info` operation of a generator without an invocation, and its checkers ignore
 * it. An event that has a value or the name of a client operation may instead be an indeterminate
 * write whose invocation is missing, and skipping that could make a correct history invalid.
 */
function mayBeAnnotation(
  event: LooseEvent,
  { rename = {}, own = [] }: ReadOptions,
): event is LooseEvent & { readonly op: string } {
  const { phase, op, value } = event;
  if (phase !== 'info' || op === undefined || value !== null) return false;
  return findStandardOpName(op) === null && !own.includes(op) && !Object.hasOwn(rename, op);
}

const maxNamedAnnotations = 10;

function describeAnnotations(names: readonly string[]): string {
  const rest = names.length - maxNamedAnnotations;
  const list = names.slice(0, maxNamedAnnotations).join(', ');
  return `skipped info events of operations that no client invoked: ${list}${rest > 0 ? ` and ${rest} more` : ''}`;
}

function describeSkippedLines(count: number): string {
  const lines = count === 1 ? '1 line' : `${count} lines`;
  return `skipped ${lines} that no client wrote, such as nemesis operations that dtest does not know`;
}

function describeUnanswered(count: number): string {
  const operations = count === 1 ? '1 operation has' : `${count} operations have`;
  return `${operations} no completion although the process continued; each is treated as indeterminate`;
}
