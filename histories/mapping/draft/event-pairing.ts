// Recognizes a log of events by its structure: each client alternates between two classes of records.
import type { Json } from '../../../core/json.ts';
import { parseEventType, queries } from '../conventions.ts';
import { isBlank, readPath } from '../layout.ts';
import { formatValue } from '../mapping.ts';
import { findStandardOpName } from '../op-names.ts';
import type { HistoryRecord } from '../../record.ts';
import {
  type Column,
  type Exchange,
  coalesceColumns,
  collect,
  collectTexts,
  createMarkerColumn,
  findBest,
  isFilled,
  joinColumns,
  listColumns,
  listWordColumns,
  splitName,
  switchColumns,
  toExchange,
} from './columns.ts';
import type { Hints } from './hints.ts';
import { findInterval } from './interval.ts';
import { maxKinds, suggestName } from './structure.ts';

/** The columns that may pair the records. */
interface Candidate {
  readonly type: Column;
  /** The id or the process. Undefined if each completion directly follows its invocation. */
  readonly link: Column | undefined;
  /** If the link is in different places: the type of the records that have it in its first part. */
  readonly side?: Json;
}

/** How the records of an event log are paired. */
export interface EventPairing extends Candidate {
  readonly invocationTypes: readonly Json[];
  /** The types of records that are not events, such as progress messages, with a sample of each. */
  readonly others: ReadonlyMap<Json, HistoryRecord>;
  /** A record that names an operation but lacks the link, so that it was not paired. */
  readonly unlinked: HistoryRecord | undefined;
  readonly linkPaths: Readonly<Record<keyof Exchange, readonly string[]>>;
  readonly exchanges: readonly Exchange[];
  /** The paired records, as a fraction of all records and of the events. */
  readonly share: number;
  readonly shareOfEvents: number;
}

const maxLinkSamples = 200;

/** Returns undefined unless two columns split the records into invocations and their completions. */
export function findEventPairing(
  records: readonly HistoryRecord[],
  hints: Hints,
): EventPairing | undefined {
  if (haveNamedInterval(records, hints)) return undefined;
  const singles = records.map(toExchange);
  const all = listColumns(singles, 'reply');
  const columns = all.filter((each) => isFilled(each, singles, 0.6));
  const distinct = columns.filter(
    (each) =>
      isFilled(each, singles, 0.9) && collectTexts(each, singles).size > 0.7 * records.length,
  );
  const hasInterval = findInterval(singles, distinct, hints).end !== undefined;
  const sample = singles.slice(0, maxLinkSamples);
  const links = [...columns, undefined, ...listCombinedLinks(all, sample)];
  const isNamed = ({ type, invocationTypes }: EventPairing): boolean =>
    invocationTypes.some((value) => readType(type, value, hints) === 'invoke');
  const pairings = [...listTypes(columns, singles), ...listMarkers(all, sample)]
    .flatMap((type) => [
      ...links.filter((link) => link !== type).map((link) => ({ type, link })),
      ...listSidedLinks(type, all, sample),
    ])
    .filter((candidate) => (pairRecords(sample, candidate, hints)?.share ?? 0) > 0.25)
    .flatMap((candidate) => pairRecords(singles, candidate, hints) ?? [])
    .filter((pairing) => {
      const { share, shareOfEvents } = pairing;
      const alternates = shareOfEvents > 0.85 && records.length >= 8 && !hasInterval;
      return share > 0.5 && (isNamed(pairing) || alternates);
    })
    .filter((pairing) => !columns.some((column) => changesOperation(pairing, column)));
  const rate = (column: Column | undefined, ...roles: Parameters<Hints['rate']>[1][]): number =>
    column === undefined || column.parts !== undefined
      ? -1
      : Math.max(...roles.map((role) => hints.rate(column, role)));
  return findBest(pairings, (pairing) => {
    const { share, type, link } = pairing;
    const names = rate(type, 'type') + (isNamed(pairing) ? 0.2 : 0);
    return share + names / 10 + rate(link, 'process', 'id') / 100;
  });
}

/** In an event log, the start and the end are in different records. */
function haveNamedInterval(records: readonly HistoryRecord[], { layout }: Hints): boolean {
  if (layout?.shape !== 'operations') return false;
  const { start, end, duration } = layout.fields;
  const counts = records.map(
    ({ fields }) =>
      [...start, ...end, ...duration].filter(({ segments }) => !isBlank(readPath(fields, segments)))
        .length,
  );
  const countWith = (min: number): number => counts.filter((count) => count >= min).length;
  return countWith(2) > 0.6 * countWith(1);
}

function listTypes(columns: readonly Column[], singles: readonly Exchange[]): readonly Column[] {
  return columns.filter((column) => {
    const texts = [...collectTexts(column, singles)];
    // Clients that alternate between writes and reads do not write an event log.
    const isOperation = texts.every((text) => findStandardOpName(text) !== null);
    return texts.length > 1 && texts.length <= maxKinds && !isOperation;
  });
}

/** Lists the types that follow from which fields or words a record has. Two of them also exclude other records. */
function listMarkers(columns: readonly Column[], singles: readonly Exchange[]): readonly Column[] {
  const words = columns.flatMap((column) => listWordColumns(column, singles.slice(0, maxKinds)));
  const markers = [...columns, ...words].filter((column) => {
    const share = collect(column, singles).length / singles.length;
    return share > 0.25 && share < 0.6;
  });
  const excludes = (one: Column, other: Column): boolean =>
    singles.every((each) => (one.get(each) ?? null) === null || (other.get(each) ?? null) === null);
  const pairs = markers.flatMap((one, at) =>
    markers.slice(at + 1).flatMap((other) => (excludes(one, other) ? [[one, other]] : [])),
  );
  return [...pairs.slice(0, maxKinds), ...markers.map((each) => [each])].map(createMarkerColumn);
}

/**
 * Lists ids that need two fields: a client and its own request number, or a response's reference to a request
 * and that request's id. An id appears in at most two records.
 */
function listCombinedLinks(all: readonly Column[], sample: readonly Exchange[]): readonly Column[] {
  const isId = (column: Column): boolean => {
    const groups = [...Map.groupBy(sample, (each) => column.get(each) ?? null).values()];
    const pairs = groups.filter(({ length }) => length === 2).length;
    return pairs > sample.length / 3 && groups.every(({ length }) => length <= 2);
  };
  const parts = all.filter((column) => isFilled(column, sample, 0.3) && !isId(column));
  return parts
    .flatMap((one, at) =>
      parts.flatMap((other, to) => {
        if (!isFilled(one, sample, 0.7)) return at === to ? [] : coalesceColumns(one, other);
        return at < to && isFilled(other, sample, 0.7) ? joinColumns(one, other) : [];
      }),
    )
    .filter(isId);
}

/** Invocations and completions may name their client in different places. */
function listSidedLinks(
  type: Column,
  columns: readonly Column[],
  sample: readonly Exchange[],
): readonly Candidate[] {
  return [...Map.groupBy(sample, (each) => type.get(each) ?? null)].flatMap(([side, own]) => {
    if (side === null || own.length < 0.3 * sample.length) return [];
    const rest = sample.filter((each) => ![side, null].includes(type.get(each) ?? null));
    const listValues = (some: readonly Exchange[]) =>
      columns
        .filter((column) => isFilled(column, some, 0.6))
        .map((column) => ({ column, texts: collectTexts(column, some) }));
    const others = listValues(rest);
    return listValues(own).flatMap(({ column: one, texts }) =>
      others
        .filter(({ column }) => column !== one)
        .filter((other) => texts.intersection(other.texts).size > Math.max(1, 0.8 * texts.size))
        .map(({ column }) => ({ type, side, link: switchColumns(type, side, one, column) })),
    );
  });
}

/** A completion cannot name another operation than its invocation, but it may use a synonym. */
function changesOperation({ exchanges }: EventPairing, column: Column): boolean {
  return exchanges.slice(0, 50).some(({ call, reply }) => {
    const [invoked = null, completed = null] = [call, reply].map((record) => {
      const name = suggestName(column.get({ call, reply: record }) ?? null);
      return name === 'write' ? 'put' : queries.has(name ?? '') ? 'get' : name;
    });
    return invoked !== null && completed !== null && invoked !== completed;
  });
}

function readType(column: Column, value: Json, hints: Hints): string | undefined {
  if (column.parts !== undefined) return undefined;
  const words = [hints.translate(column, value) ?? value, ...splitName(formatValue(value))];
  return words.map(parseEventType).find((type) => type !== undefined);
}

interface TypedRecord {
  readonly record: HistoryRecord;
  readonly value: Json;
  readonly id: Json | undefined;
}

/** For each type of event, whether it is an invocation. */
type Roles = ReadonlyMap<Json, boolean>;

function pairRecords(
  singles: readonly Exchange[],
  candidate: Candidate,
  hints: Hints,
): EventPairing | undefined {
  const { type, link, side } = candidate;
  const all = singles
    .map((each) => ({ record: each.call, value: type.get(each) ?? null, id: link?.get(each) }))
    .filter(({ value, id }) => value !== null && id !== 'nemesis');
  const typed = all.filter(({ id }) => link === undefined || id !== undefined);
  const byType = Map.groupBy(typed, ({ value }) => value);
  const roles = assignRoles(typed, byType, (value) => readType(type, value, hints));
  let best = matchRecords(typed, roles);
  // A message that is no event disturbs the alternation, and no pair depends on it.
  const others = new Map<Json, HistoryRecord>();
  for (const [value, own] of [...byType].sort(([, one], [, other]) => one.length - other.length)) {
    const { record } = own[0] as TypedRecord;
    const isInvocation = roles.get(value) === true;
    // An invocation that never completed may still have taken effect.
    const isOperation = isInvocation && suggestName(record.fields) !== undefined;
    if (own.length > best.pairs / 2 || isOperation) continue;
    roles.delete(value);
    const without = matchRecords(typed, roles);
    if (without.pairs < best.pairs) roles.set(value, isInvocation);
    else {
      best = without;
      others.set(value, record);
    }
  }
  const { exchanges, pairs, orphans } = best;
  if (orphans > pairs / 25) return undefined;
  const invocationTypes = [...byType.keys()].filter((value) => roles.get(value));
  const paths = (link?.parts ?? (link === undefined ? [] : [link])).map(({ path }) => path);
  const [call = '', reply = ''] = invocationTypes.includes(side ?? null)
    ? paths
    : paths.toReversed();
  return {
    ...candidate,
    invocationTypes,
    others,
    get unlinked() {
      const rest = link === undefined ? [] : all.filter(({ id }) => (id ?? null) === null);
      return rest.find(({ record }) => suggestName(record.fields) !== undefined)?.record;
    },
    linkPaths:
      side === undefined ? { call: paths, reply: paths } : { call: [call], reply: [reply] },
    exchanges,
    share: (2 * pairs) / singles.length,
    shareOfEvents: (2 * pairs) / (exchanges.length + pairs + orphans),
  };
}

/**
 * A type that is no known word is an invocation if it appears while its client has no open operation. The
 * frequent types come first, so that a greeting does not take the place of the first invocation.
 */
function assignRoles(
  typed: readonly TypedRecord[],
  byType: ReadonlyMap<Json, readonly TypedRecord[]>,
  readKnown: (value: Json) => string | undefined,
): Map<Json, boolean> {
  const roles = new Map<Json, boolean>();
  const isRare = (value: Json): boolean => (byType.get(value)?.length ?? 0) < typed.length / 8;
  for (const value of [...byType.keys()].sort((one, other) => +isRare(one) - +isRare(other))) {
    const known = readKnown(value);
    const open = new Set<Json | undefined>();
    const votes: boolean[] = [];
    for (const each of known === undefined ? typed : []) {
      if (each.value === value) votes.push(!open.delete(each.id));
      else if (roles.get(each.value) === true) open.add(each.id);
      else if (roles.has(each.value)) open.delete(each.id);
    }
    // The completions of the earlier types may have no role yet, so the first appearance is the most reliable.
    const isIdle = isRare(value) ? votes.filter(Boolean).length > votes.length / 2 : votes[0];
    roles.set(value, known === undefined ? isIdle === true : known === 'invoke');
  }
  return roles;
}

function matchRecords(
  typed: readonly TypedRecord[],
  roles: Roles,
): { readonly exchanges: readonly Exchange[]; readonly pairs: number; readonly orphans: number } {
  const open = new Map<Json | undefined, { call: HistoryRecord; reply: Exchange['reply'] }>();
  const exchanges: Exchange[] = [];
  let pairs = 0;
  let orphans = 0;
  for (const { record, value, id } of typed) {
    const isInvocation = roles.get(value);
    const call = open.get(id);
    if (isInvocation === undefined) continue;
    if (isInvocation) {
      const exchange = { call: record, reply: undefined };
      exchanges.push(exchange);
      open.set(id, exchange);
    } else if (call === undefined) {
      orphans++;
    } else {
      call.reply = record;
      open.delete(id);
      pairs++;
    }
  }
  return { exchanges, pairs, orphans };
}
