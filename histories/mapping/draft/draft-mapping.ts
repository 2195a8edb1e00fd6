// Generates a mapping function from sample records. It relies on the data where names are unknown, and
// leaves a gap wherever the data allow several readings.
import type { Json } from '../../../core/json.ts';
import { BadInput } from '../../bad-input.ts';
import { listSplitArrays } from '../../formats/json-records.ts';
import { inferLayout } from '../infer-layout.ts';
import { isBlank } from '../layout.ts';
import { type Mapping, formatValue } from '../mapping.ts';
import { type HistoryRecord, sampleRecords } from '../../record.ts';
import { parseInstant } from '../times.ts';
import {
  type Column,
  type Exchange,
  collect,
  collectTexts,
  findBest,
  isFilled,
  isWithin,
  listColumns,
  toExchange,
} from './columns.ts';
import { findEventPairing } from './event-pairing.ts';
import { type Interval, findInterval } from './interval.ts';
import { findNestedRecords } from './nested-records.ts';
import { findOutcomeColumns } from './outcome-columns.ts';
import { planOutcomes } from './outcome-plan.ts';
import { type Frame, renderMapping, renderOutline } from './render.ts';
import { Hints } from './hints.ts';
import { findStepLists } from './steps.ts';
import { type Kind, findKindColumn, listKinds, suggestName } from './structure.ts';
import { listUnused } from './unused-columns.ts';
import { type KindDraft, draftKinds, draftTransaction } from './values.ts';

export interface DraftOptions {
  /** The user's mapping flags. */
  readonly mapping: Mapping;
  readonly rename: Readonly<Record<string, string>>;
  /** The command that checks the history with the generated file. */
  readonly command: string;
}

/** A pattern in the data needs this many confirmations. */
const minEvidence = 10;

/** Returns the source of a mapping function for these records. */
export function draftMapping(roots: readonly HistoryRecord[], options: DraftOptions): string {
  const { command } = options;
  const { records = roots, marker } = findNestedRecords(roots) ?? {};
  if (marker !== undefined && roots.every((root) => omitsArray(root, marker)))
    return renderOutline({ command, marker: undefined }, roots, {});
  const hints = new Hints(tryInferLayout(records, options.mapping), options.rename);
  return draftFromRecords(records, { command, marker }, hints);
}

/** Unnesting would silently leave out the arrays whose records lack the marker. */
function omitsArray({ fields }: HistoryRecord, marker: string): boolean {
  return listSplitArrays(fields).some(([, [first]]) => first !== undefined && !(marker in first));
}

function draftFromRecords(records: readonly HistoryRecord[], frame: Frame, hints: Hints): string {
  const pairing = findEventPairing(records, hints);
  const all = pairing?.exchanges ?? records.map(toExchange);
  const columns = listVisibleColumns(all, pairing !== undefined, hints);
  const isLink = ({ path, isInCall }: Column): boolean =>
    pairing?.linkPaths[isInCall ? 'call' : 'reply'].includes(path) ?? false;
  const stepLists = findStepLists(columns, all);
  const outsideSteps = columns.filter(
    (column) => !stepLists.some((list) => isWithin(column, list.column)),
  );
  const ofCalls = outsideSteps.filter((each) => each.isInCall === (pairing !== undefined));
  const kindColumn = chooseKindColumn(
    all,
    ofCalls.filter((column) => !isLink(column)),
    { hints, typePath: pairing?.type.path, hasSteps: stepLists.length > 0 },
  );
  const kinds = listKinds(all, kindColumn, hints);
  const exchanges = kinds.filter(({ op }) => op !== undefined).flatMap((kind) => kind.exchanges);
  const operations = exchanges.length > all.length / 2 ? exchanges : all;
  const namedProcess = hints.find(
    ofCalls.filter((column) => isFilled(column, operations, 0.9) && column !== kindColumn),
    'process',
  );
  const structural = columns.filter(
    (column) =>
      isLink(column) ||
      column === kindColumn ||
      column.path === namedProcess?.path ||
      (column.path === pairing?.type.path && column.isInCall),
  );
  const open = outsideSteps.filter((column) => !structural.includes(column));
  const interval = findInterval(operations, open, hints);
  const used = [...structural, ...interval.columns];
  const transactions = kinds.flatMap((kind) => draftTransaction(kind, stepLists) ?? []);
  const singles = kinds.filter(
    (kind) =>
      isOperation(kind, interval, kindColumn) &&
      !kind.exchanges.every((each) => namedProcess?.get(each) === 'nemesis') &&
      !transactions.some((each) => each.kind === kind),
  );
  const search = {
    columns: open.filter((each) => !used.includes(each) && each.path !== pairing?.type.path),
    interval,
    positions: new Map(records.map((record, at) => [record, at])),
    hints,
  };
  const drafts = [...transactions, ...draftKinds(singles, search)];
  const hasNames = kindColumn?.parent !== undefined || drafts.some(({ op }) => op !== undefined);
  const isOpaque =
    !hasNames || records.length === 1 || (stepLists.length === 0 && areTransactions(kinds));
  if (isOpaque && pairing === undefined) return renderOutline(frame, records, interval);
  const unclaimed = new Map(drafts.map((draft) => [draft, listFree(draft, columns, used)]));
  const sources = findOutcomeColumns(unclaimed, pairing?.type, hints);
  const free = withoutOutcomes(unclaimed, sources);
  const leftOver = [...new Set([...free.values()].flat())];
  const ofClients = leftOver.filter(({ isInCall }) => isInCall === (pairing !== undefined));
  const isKnown = [namedProcess, pairing?.link].some((each) => hasRepeats(each, operations));
  const process = isKnown
    ? namedProcess
    : (findProcess(operations, ofClients, interval) ?? namedProcess);
  const others = leftOver.filter((column) => column !== process);
  const { statements, successes } = planOutcomes({ sources, drafts, hints, interval });
  const client = process ?? columns.find(isLink);
  return renderMapping({
    ...frame,
    pairing,
    kindColumn,
    process,
    isLinkShared: pairing !== undefined && isLinkShared(operations, pairing.link, interval),
    interval,
    drafts,
    timeless: findTimeless(drafts, interval),
    skipped: kinds.filter((kind) => !drafts.some((each) => each.kind === kind)),
    outcomeStatements: statements,
    unused: listUnused(others, { free, process: client, successes, hints }),
  });
}

/** The id of a request never repeats, and stands in for the process only if no field names the client. */
function hasRepeats(column: Column | undefined, exchanges: readonly Exchange[]): boolean {
  return (
    column !== undefined && collectTexts(column, exchanges).size < collect(column, exchanges).length
  );
}

function listVisibleColumns(
  all: readonly Exchange[],
  isEventLog: boolean,
  hints: Hints,
): readonly Column[] {
  const sides = isEventLog ? (['call', 'reply'] as const) : (['reply'] as const);
  return sides
    .flatMap((side) => listColumns(all, side))
    .filter((column) => !hints.isIgnored(column));
}

interface KindSearch {
  readonly hints: Hints;
  /** The column that tells invocations from completions. */
  readonly typePath: string | undefined;
  readonly hasSteps: boolean;
}

function chooseKindColumn(
  all: readonly Exchange[],
  columns: readonly Column[],
  { hints, typePath, hasSteps }: KindSearch,
): Column | undefined {
  // Of equally good columns, the type of the invocations is the likeliest to name them.
  const isType = ({ path }: Column): number => Number(path === typePath);
  // Transactions need no name, so a field of unknown words is more likely their outcome.
  const mayNameKind = (column: Column): boolean =>
    !hasSteps || collect(column, all).some((value) => suggestName(value) !== undefined);
  const candidates = columns.filter(mayNameKind).sort((one, other) => isType(other) - isType(one));
  return findKindColumn(all, candidates, hints);
}

/** Headers, summaries and log messages have no time, no name or no completion. */
function isOperation(kind: Kind, interval: Interval, kindColumn: Column | undefined): boolean {
  if (kind.op !== undefined) return true;
  if (isMessage(kind)) return false;
  return kind.exchanges.some((each) =>
    interval.start === undefined
      ? kind.value !== null || kindColumn === undefined
      : interval.columns.some((column) => !Number.isNaN(parseInstant(column.get(each)))),
  );
}

function withoutOutcomes(
  columns: ReadonlyMap<KindDraft, readonly Column[]>,
  sources: ReturnType<typeof findOutcomeColumns>,
): Map<KindDraft, readonly Column[]> {
  const free = new Map(columns);
  for (const { column, drafts } of sources) {
    for (const draft of drafts)
      free.set(draft, free.get(draft)?.filter((each) => !isWithin(each, column)) ?? []);
  }
  return free;
}

function isMessage({ exchanges }: Kind): boolean {
  return exchanges.every(
    ({ call, reply }) => reply === undefined && suggestName(call.fields) === undefined,
  );
}

/** Records that name no operation but have lists of pairs or objects access several keys each. */
function areTransactions(kinds: readonly Kind[]): boolean {
  if (kinds.some(({ op, value }) => (op ?? suggestName(value)) !== undefined)) return false;
  const isList = (value: Json | undefined): boolean =>
    Array.isArray(value) &&
    value.length > 1 &&
    value.every((each) => typeof each === 'object' && each !== null);
  const records = kinds.flatMap(({ exchanges }) => exchanges.map(({ call }) => call.fields));
  return records.filter((fields) => Object.values(fields).some(isList)).length > records.length / 4;
}

function findTimeless(
  drafts: readonly KindDraft[],
  { columns }: Interval,
): HistoryRecord | undefined {
  return drafts
    .filter(({ kind }) => kind.op === undefined)
    .flatMap(({ kind }) => kind.exchanges)
    .find((each) => columns.every((column) => (column.get(each) ?? null) === null))?.call;
}

function tryInferLayout(records: readonly HistoryRecord[], mapping: Mapping): Hints['layout'] {
  try {
    return inferLayout(records.slice(0, sampleRecords), mapping);
  } catch (error) {
    if (error instanceof BadInput) return undefined;
    throw error;
  }
}

/** The innermost columns of a kind that neither have a role nor repeat a column that has one. */
function listFree(
  { kind: { exchanges }, key, inputs, output }: KindDraft,
  columns: readonly Column[],
  common: readonly Column[],
): readonly Column[] {
  const taken = [...common, key, ...inputs, output].filter((column) => column !== undefined);
  const present = columns.filter((column) => collect(column, exchanges).length > 0);
  const isRepeated = (column: Column, others: readonly Column[]): boolean => {
    // Many encoders omit a flag that is false, so its absence is a value.
    const isFlag = collect(column, exchanges).includes(true);
    return exchanges.every((exchange) => {
      const read = (each: Column): string => formatValue(each.get(exchange) ?? false);
      const isIgnored = !isFlag && isBlank(column.get(exchange));
      return isIgnored || others.some((other) => read(other) === read(column));
    });
  };
  // A word that is left out moves the later ones, so these may repeat different columns.
  const repeats = (column: Column, others: readonly Column[]): boolean =>
    others.some((other) => isRepeated(column, [other])) ||
    (column.name === '' &&
      isRepeated(
        column,
        others.filter(({ path }) => /\.-\d+$/.test(path)),
      ));
  const covered = present.filter((each) => taken.some((other) => isWithin(each, other)));
  const free: Column[] = [];
  for (const column of present) {
    const hasOwnValue = collect(column, exchanges).some((value) => typeof value !== 'object');
    const children = present.filter(({ parent }) => parent === column);
    const isDerived = children.some(({ code }) => !code.startsWith(column.code));
    if (children.length > 0 && (!hasOwnValue || isDerived)) continue;
    if (!covered.includes(column) && !repeats(column, [...covered, ...free])) free.push(column);
  }
  return free;
}

/** Counts the operations that start before the previous one with the same value in a column has ended. */
function countOverlaps(
  exchanges: readonly Exchange[],
  column: Column | undefined,
  { start, end }: Interval,
): number {
  if (start === undefined || end === undefined) return 0;
  const ends = new Map<unknown, number>();
  return exchanges
    .toSorted((one, other) => parseInstant(start.get(one)) - parseInstant(start.get(other)))
    .filter((exchange) => {
      const client = column?.get(exchange);
      const overlaps = parseInstant(start.get(exchange)) < (ends.get(client) ?? -Infinity);
      ends.set(client, parseInstant(end.get(exchange)) % 2 ** 62);
      return overlaps;
    }).length;
}

/** In concatenated logs, a counter pairs the records although several clients use it at once. */
function isLinkShared(
  exchanges: readonly Exchange[],
  link: Column | undefined,
  interval: Interval,
): boolean {
  const ofCalls = link && { ...link, get: ({ call }: Exchange) => link.get({ call, reply: call }) };
  return countOverlaps(exchanges, ofCalls, interval) > 0;
}

/** A client does one operation at a time, which says something only if other operations overlap. */
function findProcess(
  exchanges: readonly Exchange[],
  columns: readonly Column[],
  interval: Interval,
): Column | undefined {
  if (countOverlaps(exchanges, undefined, interval) < minEvidence) return undefined;
  const sequential = columns.filter(
    (column) =>
      isFilled(column, exchanges) &&
      collectTexts(column, exchanges).size <= exchanges.length / 2 &&
      countOverlaps(exchanges, column, interval) === 0,
  );
  return findBest(sequential, (column) => -collectTexts(column, exchanges).size);
}
