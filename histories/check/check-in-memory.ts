import { EventTable } from '../../checkers/event-table.ts';
import { isCustomLayout } from '../mapping/layout.ts';
import { checkers } from '../../checkers/index.ts';
import type { CheckContext, Checker } from '../../core/verdict/checker.ts';
import { type HistoryEvent, isFaultEvent } from '../../core/history/event.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { BlockList } from './block-list.ts';
import { chooseChecker } from './choose-checker.ts';
import { visitEvents } from './event-visit.ts';
import { initProcess } from './first-values.ts';
import {
  type CheckRequest,
  type CheckOutcome,
  describeBasis,
  describeSource,
  collectDiagnostics,
  emptyHistoryVerdict,
  describeReadStop,
  unknown,
  createReadWatch,
} from './check-request.ts';
import type { OpenedHistory } from './opened-history.ts';
import { areContained, describeContained, rejectUnrecognized } from './unrecognized.ts';
import { createErrorVerdict, qualifyVerdict } from './qualify-verdict.ts';
import { type OperationCounts, createWitness } from './witness.ts';
import { createTraitCollector } from './guess-checker.ts';

/** Below this size, the memory that a table saves is not worth its time. */
const minTableBytes = 1_000_000;

/** Reads a whole history into memory and checks it. */
export async function checkInMemory(
  history: OpenedHistory,
  request: CheckRequest,
): Promise<CheckOutcome> {
  const diagnostics = collectDiagnostics();
  const witness = createWitness(request.selection.options.init);
  // dtest's own events often have fields for which the table has no column.
  const usesTable = history.bytes >= minTableBytes && history.format !== 'dtest-jsonl';
  const collected = usesTable ? new EventTable() : new BlockList<HistoryEvent>();
  const { savedRun, model, checkers: named } = request.selection;
  const traits = (savedRun ?? model ?? named[0]) === undefined ? createTraitCollector() : undefined;
  const clients = new Set<number>();
  const visit = await visitEvents(
    history.events(diagnostics),
    createReadWatch(history, request),
    (event) => {
      collected.push(event);
      witness.take(event);
      if (!isFaultEvent(event)) {
        if (clients.size < 2 && event.process !== initProcess) clients.add(event.process);
        traits?.take(event);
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
  if (refused !== null && !areContained(diagnostics)) return refused;
  if (operations === 0) return { chosen: null, verdict: emptyHistoryVerdict, operations, notes };
  const events = collected instanceof BlockList ? collected.takeAll() : collected;
  const chosen = chooseChecker(request.selection, traits ?? events, describeSource(history));
  const context = { ...request.budget, signal: request.signal };
  const step = { phase: 'judging', file: history.name, events: events.length, operations } as const;
  const onProgress = (share: number): void => request.onProgress({ ...step, share });
  onProgress(0);
  const verdict = await check(chosen.checker, events, { ...context, onProgress });
  const { selection } = request;
  if (refused !== null && verdict.valid !== 'invalid') return refused;
  const qualified = qualifyVerdict(verdict, { chosen, selection, witness, diagnostics });
  const counts = witness.countOperations();
  // In the files of dtest and Jepsen, a failure says only that the operation had no effect.
  // Another recorder may borrow their field names without that convention.
  const isNative = history.format === 'dtest-jsonl' || history.format.startsWith('jepsen');
  const isForeign = isCustomLayout(diagnostics.getLayout()) || !isNative;
  const dropped = isForeign && chosen.model ? describeDroppedCas(counts, request) : [];

  return {
    chosen,
    verdict: qualified,
    basis: describeBasis(verdict, diagnostics, { events: () => events, isStreamed: false }),
    operations,
    counts,
    notes: [
      ...chosen.notes,
      ...notes,
      ...describeContained(diagnostics),
      ...(qualified.valid === 'valid' ? [...witness.describeGaps(), ...dropped] : []),
      ...(request.stream ? [describeStreamFallback(chosen.names)] : []),
      ...(verdict.valid === 'invalid' && chosen.model !== null && clients.size === 1
        ? [singleClientNote]
        : []),
    ],
  };
}

function describeDroppedCas(
  counts: OperationCounts,
  { selection }: CheckRequest,
): readonly string[] {
  if ((counts.cas?.fail ?? 0) === 0 || 'failedCas' in selection.options) return [];
  return [
    'failed cas operations were dropped, so a wrong refusal passes; if each means that the comparison failed, use --failed-cas assert',
  ];
}

const singleClientNote =
  'all operations are by one client; if other clients have their own files, check them together: cat FILES | dtest check -';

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
