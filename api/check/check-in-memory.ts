import { EventTable } from '../../checkers/event-table.ts';
import { findTypeMismatch } from '../../checkers/formats/type-mismatch.ts';
import { checkers } from '../../checkers/index.ts';
import type { CheckContext, Checker } from '../../core/checker.ts';
import { type HistoryEvent, type Key, isFaultEvent } from '../../core/event.ts';
import type { LinearizabilityFailure } from '../../core/evidence.ts';
import type { Verdict } from '../../core/verdict.ts';
import { mayDependOnAssumption } from './assumptions.ts';
import { BlockList } from './block-list.ts';
import { type ChosenChecker, chooseChecker } from './choose-checker.ts';
import { visitEvents } from './event-visit.ts';
import { initProcess, inferFirstValues, insertInitialWrites } from './first-values.ts';
import {
  type CheckRequest,
  type CheckOutcome,
  describeSource,
  collectDiagnostics,
  emptyHistoryVerdict,
  describeReadStop,
  unknown,
  createReadWatch,
} from './check-request.ts';
import type { OpenedHistory } from './opened-history.ts';
import { rejectUnrecognized } from './unrecognized.ts';
import { createErrorVerdict, qualifyVerdict } from './qualify-verdict.ts';
import { createWitness } from './witness.ts';

/** Below this size, the memory that a table saves is not worth its time. */
const minTableBytes = 8_000_000;

/** Reads a whole history into memory and checks it. */
export async function checkInMemory(
  history: OpenedHistory,
  request: CheckRequest,
): Promise<CheckOutcome> {
  const diagnostics = collectDiagnostics();
  const witness = createWitness();
  // dtest's own events often have fields for which the table has no column.
  const usesTable = history.bytes >= minTableBytes && history.format !== 'dtest-jsonl';
  const collected = usesTable ? new EventTable() : new BlockList<HistoryEvent>();
  const clients = new Set<number>();
  const visit = await visitEvents(
    history.events(diagnostics),
    createReadWatch(history, request),
    (event) => {
      collected.push(event);
      if (!isFaultEvent(event)) {
        if (clients.size < 2 && event.process !== initProcess) clients.add(event.process);
        witness.take(event);
      }
      return true;
    },
  );
  const { notes } = diagnostics;
  const { operations } = visit;
  if (visit.stopped === 'because memory was full') request.onFull?.();
  if (visit.stopped !== null) {
    const verdict = unknown(`${describeReadStop(visit, request)}, while reading`);
    return { chosen: null, verdict, operations, notes, isIncomplete: true };
  }
  const refused = rejectUnrecognized(diagnostics, operations);
  if (refused !== null) return refused;
  if (operations === 0) return { chosen: null, verdict: emptyHistoryVerdict, operations, notes };
  const events = collected instanceof BlockList ? collected.takeAll() : collected;
  const chosen = chooseChecker(request.selection, events, describeSource(history));
  const context = { ...request.budget, signal: request.signal };
  const step = { phase: 'judging', file: history.name, events: events.length, operations } as const;
  const onProgress = (share: number): void => request.onProgress({ ...step, share });
  onProgress(0);
  const found = await check(chosen.checker, events, { ...context, onProgress });
  const verdict = await explainVerdict(found, events, { chosen, request, context });
  return {
    chosen,
    verdict: qualifyVerdict(verdict, { chosen, witness, doubts: diagnostics.doubts }),
    operations,
    notes: [
      ...chosen.notes,
      ...notes,
      ...(verdict.valid === 'valid' ? witness.describeGaps() : []),
      ...(request.stream ? [describeStreamFallback(chosen.names)] : []),
      ...(verdict.valid === 'invalid' && chosen.model !== null && clients.size === 1
        ? [singleClientNote]
        : []),
    ],
  };
}

const singleClientNote =
  'all operations are by one client; if other clients have their own files, check them together: cat FILES | dtest check -';

/** Finds the evidence and its hints, unless the request omits them and no hint can apply. */
async function explainVerdict(
  verdict: Verdict,
  events: Iterable<HistoryEvent>,
  hintContext: HintContext,
): Promise<Verdict> {
  const { checker, valid } = verdict;
  const { omitsEvidence = false, onVerdict, selection } = hintContext.request;
  const mayOmit = omitsEvidence && checker === 'linearizable' && valid === 'invalid';
  const mayHaveHint = (): boolean =>
    singleValueModels.has(hintContext.chosen.model) &&
    mayDependOnAssumption(events, selection.options.init);
  if (mayOmit && !mayHaveHint()) {
    return { checker, valid, summary: 'not linearizable; check this file alone to see why' };
  }
  onVerdict?.(verdict);
  return addInitialValueHint(verdict, events, hintContext);
}

/** Models whose objects hold one value. */
const singleValueModels: ReadonlySet<string | null> = new Set([
  'register',
  'cas-register',
  'kv',
  'kv-string',
  'multi-register',
]);

/**
 * A value that is read before any write may be the initial value. If that explains every violation,
 * the summary names the flag that sets it.
 */
async function addInitialValueHint(
  verdict: Verdict,
  events: Iterable<HistoryEvent>,
  { chosen, request, context }: HintContext,
): Promise<Verdict> {
  const needsHint = verdict.valid === 'invalid' && singleValueModels.has(chosen.model);
  const mismatch = needsHint ? findTypeMismatch(events) : null;
  if (mismatch !== null) return { ...verdict, summary: `${mismatch}; ${verdict.summary}` };
  if (!needsHint || request.selection.options.init !== undefined) return verdict;
  const first = inferFirstValues({ events: () => events });
  if (first.values.length === 0) return verdict;
  const isExplained = async (some: Iterable<HistoryEvent>): Promise<boolean> =>
    (await check(chosen.checker, [...insertInitialWrites(some, first)], context)).valid === 'valid';
  // One key usually refutes it, without a second check of the whole history.
  const key = findFailedKey(verdict);
  if (key !== null && !(await isExplained(selectKey(events, key)))) return verdict;
  if (!(await isExplained(events))) return verdict;
  const [value = null, ...more] = first.values;
  const text = JSON.stringify(value);
  const hint =
    more.length === 0 && !first.hasEmptyKey && first.transaction === null
      ? `if the initial value was ${text}, use --init ${typeof value === 'number' ? text : `'${text}'`}`
      : 'if the first value read from each key was its initial value, use --first-values unknown';
  const { checker, valid, summary, details } = verdict;
  return { checker, valid, summary: `${hint}; otherwise ${summary}`, ...(details && { details }) };
}

function* selectKey(events: Iterable<HistoryEvent>, key: Key): Generator<HistoryEvent> {
  for (const event of events) if (!isFaultEvent(event) && event.key === key) yield event;
}

function findFailedKey({ checker, details }: Verdict): Key | null {
  if (checker !== 'linearizable') return null;
  const failures = (details?.failures ?? []) as unknown as readonly LinearizabilityFailure[];
  return failures[0]?.operations[0]?.key ?? null;
}

interface HintContext {
  readonly chosen: ChosenChecker;
  readonly request: CheckRequest;
  readonly context: CheckContext;
}

function describeStreamFallback(names: readonly string[]): string {
  const whole = names.filter((name) => checkers[name]?.create().stream === undefined);
  return `${whole.join(', ')} needs the whole history, so --stream kept all of it in memory`;
}

async function check(
  checker: Checker,
  events: Iterable<HistoryEvent>,
  context: CheckContext,
): Promise<Verdict> {
  try {
    return await checker.check({ events: () => events }, context);
  } catch (error) {
    return createErrorVerdict(checker, error);
  }
}
