// Finds how records form operations: which are invocations, what pairs them, and what names the operation.
import type { Json } from '../../../core/json.ts';
import { isNotFoundWord, parseEventType } from '../mapping/conventions.ts';
import { formatValue } from '../mapping/mapping.ts';
import { findStandardOpName } from '../op-names.ts';
import type { HistoryRecord } from '../record.ts';
import {
  type Column,
  type Exchange,
  coalesceColumns,
  collect,
  collectTexts,
  createPresenceColumn,
  findBest,
  isFilled,
  joinColumns,
  listColumns,
  splitName,
} from './columns.ts';
import type { Hints } from './hints.ts';
import { findInterval } from './interval.ts';

/** How the records of an event log are paired. */
export interface EventPairing {
  readonly type: Column;
  readonly invocationTypes: readonly Json[];
  /** The id or the process. Undefined if each completion directly follows its invocation. */
  readonly link: Column | undefined;
  readonly exchanges: readonly Exchange[];
  /** The fraction of the records that are paired. */
  readonly share: number;
}

const maxKinds = 16;
const maxUnnamedKinds = 6;
const maxLinkSamples = 200;

/** Returns undefined unless two columns split the records into invocations and their completions. */
export function findEventPairing(
  records: readonly HistoryRecord[],
  hints: Hints,
): EventPairing | undefined {
  if (hints.layout?.shape === 'operations') return undefined;
  const singles = records.map((record) => ({ call: record, reply: record }));
  const columns = listColumns(singles, 'reply').filter((each) => isFilled(each, singles, 0.8));
  const types = columns.filter((column) => {
    const texts = [...collectTexts(column, singles)];
    // Clients that alternate between writes and reads do not write an event log.
    const isOperation = texts.every((text) => findStandardOpName(text) !== null);
    return texts.length > 1 && texts.length <= maxKinds && !isOperation;
  });
  const distinct = columns.filter(
    (each) =>
      isFilled(each, singles, 0.9) && collectTexts(each, singles).size > 0.7 * records.length,
  );
  const hasInterval = findInterval(singles, distinct, hints).end !== undefined;
  const rateLink = ({ link }: EventPairing): number =>
    link === undefined || link.parts !== undefined
      ? -1
      : Math.max(hints.rate(link, 'process'), hints.rate(link, 'id'));
  const links = [...columns, undefined, ...listCombinedLinks(singles)];
  const pairings = types
    .flatMap((type) =>
      links.flatMap((link) =>
        link === type ? [] : (pairRecords(singles, type, link, hints) ?? []),
      ),
    )
    .filter((pairing) => !columns.some((column) => changesOperation(pairing, column)))
    .filter(({ type, share, invocationTypes }) => {
      const isNamed = invocationTypes.some((value) => readType(type, value, hints) === 'invoke');
      return isNamed ? share > 0.5 : share > 0.85 && records.length >= 8 && !hasInterval;
    });
  return findBest(
    pairings,
    (pairing) => pairing.share + hints.rate(pairing.type, 'type') / 10 + rateLink(pairing) / 100,
  );
}

/**
 * Lists ids that need two fields: a client and its own request number, or a response's reference to a request
 * and that request's id. An id appears in at most two records.
 */
function listCombinedLinks(singles: readonly Exchange[]): readonly Column[] {
  const sample = singles.slice(0, maxLinkSamples);
  const columns = listColumns(sample, 'reply').filter((each) => isFilled(each, sample, 0.3));
  const isId = (column: Column): boolean => {
    const groups = [...Map.groupBy(sample, (each) => column.get(each) ?? null).values()];
    const pairs = groups.filter(({ length }) => length === 2).length;
    return pairs > sample.length / 3 && groups.every(({ length }) => length <= 2);
  };
  const parts = columns.filter((column) => !isId(column));
  return parts
    .flatMap((one, at) =>
      parts.flatMap((other, to) => {
        if (!isFilled(one, sample, 0.7)) return at === to ? [] : coalesceColumns(one, other);
        return at < to && isFilled(other, sample, 0.7) ? joinColumns(one, other) : [];
      }),
    )
    .filter(isId);
}

/** A completion cannot name another operation than its invocation. */
function changesOperation({ exchanges }: EventPairing, column: Column): boolean {
  return exchanges.slice(0, 50).some(({ call, reply }) => {
    const [invoked = null, completed = null] = [call, reply].map((record) =>
      suggestName(column.get({ call, reply: record }) ?? null),
    );
    return invoked !== null && completed !== null && invoked !== completed;
  });
}

function readType(column: Column, value: Json, hints: Hints): string | undefined {
  const words = [hints.translate(column, value) ?? value, ...splitName(formatValue(value))];
  return words.map(parseEventType).find((type) => type !== undefined);
}

/** A value that is no known word is an invocation if it first appears while no operation is open. */
function pairRecords(
  singles: readonly Exchange[],
  type: Column,
  link: Column | undefined,
  hints: Hints,
): EventPairing | undefined {
  const isInvocation = new Map<Json, boolean>();
  const open = new Map<Json | undefined, { call: HistoryRecord; reply: Exchange['reply'] }>();
  const exchanges: Exchange[] = [];
  let paired = 0;
  let unpaired = 0;
  for (const single of singles) {
    const value = type.get(single) ?? null;
    const id = link?.get(single);
    if (value === null || (link !== undefined && id === undefined) || id === 'nemesis') continue;
    const call = open.get(id);
    if (!isInvocation.has(value)) {
      const known = readType(type, value, hints);
      isInvocation.set(value, known === undefined ? call === undefined : known === 'invoke');
    }
    if (isInvocation.get(value) === true) {
      const exchange = { call: single.call, reply: undefined };
      exchanges.push(exchange);
      open.set(id, exchange);
    } else if (call === undefined) {
      unpaired++;
    } else {
      call.reply = single.call;
      open.delete(id);
      paired += 2;
    }
  }
  if (unpaired > paired / 50) return undefined;
  const invocationTypes = [...isInvocation.keys()].filter((value) => isInvocation.get(value));
  return { type, invocationTypes, link, exchanges, share: paired / singles.length };
}

/** The operations that have one value in the column that names them. */
export interface Kind {
  readonly value: Json;
  /** The standard name, if the value is known to mean one. */
  readonly op: string | undefined;
  readonly exchanges: readonly Exchange[];
}

/** Prefers known names of operations, then a conventional field, then what best predicts the other fields. */
export function findKindColumn(
  exchanges: readonly Exchange[],
  columns: readonly Column[],
  hints: Hints,
): Column | undefined {
  const describeShape = (exchange: Exchange): string =>
    columns.map((column) => (collect(column, [exchange]).every(isNotFoundWord) ? 0 : 1)).join('');
  const shapes = new Map(exchanges.map((exchange) => [exchange, describeShape(exchange)]));
  const score = (column: Column): number => {
    const kinds = listKinds(exchanges, column, hints);
    const named = kinds.filter(({ value }) => suggestName(value) !== undefined);
    const count = (groups: readonly (readonly Exchange[])[]): number =>
      groups.reduce((sum, group) => sum + group.length, 0) / exchanges.length;
    const commonest = kinds.map(({ exchanges: group }) => {
      const byShape = [...Map.groupBy(group, (each) => shapes.get(each)).values()];
      return findBest(byShape, ({ length }) => length) ?? [];
    });
    const known = count(named.map((kind) => kind.exchanges));
    // Names of operations are few and have no digits.
    const isNameLike =
      kinds.length > 1 && kinds.every(({ value }) => !/\d/.test(formatValue(value)));
    const evidence = 8 * known + hints.rate(column, 'operation');
    const isData =
      kinds.length > Math.min(maxUnnamedKinds, Math.max(2, exchanges.length / 3)) ||
      kinds.some(({ value }) => isNotFoundWord(value));
    if (evidence === 0 && (kinds.length === 1 || isData || hints.suggests(column, 'process')))
      return 0;
    return evidence + count(commonest) + (isNameLike ? 0.1 : 0) - kinds.length / 100;
  };
  const candidates = columns.filter(
    (column) =>
      isFilled(column, exchanges, 0.5) && collectTexts(column, exchanges).size <= maxKinds,
  );
  const presences = columns
    .filter((column) => isFilled(column, exchanges, 0.1))
    .map((column) => createPresenceColumn(column, exchanges))
    .filter((column) => {
      const groups = [...Map.groupBy(exchanges, (each) => column.get(each)).values()];
      return groups.every(({ length }) => length <= 0.9 * exchanges.length);
    });
  const rate = (column: Column): number => score(column) - (presences.includes(column) ? 0.25 : 0);
  return findBest([...candidates, ...presences], rate, 0);
}

export function listKinds(
  exchanges: readonly Exchange[],
  column: Column | undefined,
  hints: Hints,
): readonly Kind[] {
  const groups = Map.groupBy(exchanges, (exchange) => column?.get(exchange) ?? null);
  const names = [...groups.keys()].map((value) => splitName(formatValue(value)));
  // A prefix that all kinds share, or a word such as "invoke", does not change the meaning.
  const isNeutral = (word: string): boolean =>
    findStandardOpName(word) === null &&
    (parseEventType(word) !== undefined ||
      (names.length > 1 && names.every((words) => words.includes(word))));
  return [...groups].map(([value, group]) => {
    const given =
      column === undefined ? undefined : (hints.translate(column, value) ?? hints.rename(value));
    const words = splitName(formatValue(value)).filter((word) => !isNeutral(word));
    const op = typeof given === 'string' ? given : findStandardOpName(words.join(''));
    return { value, op: op ?? undefined, exchanges: group };
  });
}

/** The standard name among the words of a name such as `quorum_read`. */
export function suggestName(value: Json): string | undefined {
  const text = formatValue(value);
  if (/^with(?:out)? /.test(text)) return undefined;
  const words = [text, ...splitName(text).filter((word) => word.length > 1)];
  return words.map(findStandardOpName).find((name) => name !== null);
}
