// Chooses the name, key, input and output of each kind of operation.
import type { Json } from '../../../core/json.ts';
import { parseSum } from '../../../checkers/models/value.ts';
import {
  nestedInputNames,
  nestedOutputNames,
  operationsWithInput,
  queries,
} from '../conventions.ts';
import { type CasSearch, draftCasInput, findCasParts } from './cas-input.ts';
import {
  type Column,
  collect,
  collectTexts,
  findBest,
  isElement,
  isFilled,
  isWithin,
  joinColumns,
} from './columns.ts';
import {
  type ReadBack,
  type ReadBackSearch,
  findReadBack,
  minHits,
  removals,
} from './read-back.ts';
import { type Choice, formatLiteral, spread } from '../source-text.ts';
import { type StepList, writeSteps } from './steps.ts';
import { type Kind, suggestName } from './structure.ts';

/** The properties that the mapping returns for one kind of operation. */
export interface KindDraft {
  readonly kind: Kind;
  /** The standard name that the rest of the draft assumes. */
  readonly op: string | undefined;
  readonly properties: ReadonlyMap<string, Choice>;
  readonly key: Column | undefined;
  readonly inputs: readonly Column[];
  readonly output: Column | undefined;
}

interface ValueSearch extends ReadBackSearch {
  /** Whether reads should return what was written, but do not in any column. */
  readonly isUnconfirmed: boolean;
  /** Whether the data prove that the unnamed writer and reader are a put and a get. */
  readonly isProven: boolean;
  /** The values of the fields that are named as keys, in any kind of operation. */
  readonly namedKeys: ReadonlySet<string>;
}

const unknownNameHint =
  "Write a name such as 'get', 'put' or 'delete' (see dtest list models), or null to skip it.";

const registerOperations = new Set(['read', 'write', 'get', 'put', 'cas', 'delete']);

const returnsValue = (op: string | undefined): boolean =>
  op !== undefined && (queries.has(op) || ['contains', 'txn', 'add-and-get'].includes(op));

const takesValue = (op: string | undefined): boolean =>
  op !== undefined && (operationsWithInput.has(op) || op === 'contains' || op === 'add-and-get');

export function draftKinds(kinds: readonly Kind[], search: ReadBackSearch): readonly KindDraft[] {
  const guess = ({ op, value }: Kind): string | undefined => op ?? suggestName(value);
  const writers = kinds.filter((kind) => guess(kind) !== 'cas' && !returnsValue(guess(kind)));
  const readers = kinds.filter((kind) => guess(kind) === undefined || returnsValue(guess(kind)));
  const readBack = findBest(
    writers.flatMap((writer) =>
      readers.flatMap((reader) =>
        writer === reader ? [] : (findReadBack(writer, reader, search) ?? []),
      ),
    ),
    (each) =>
      each.score +
      Math.log(each.hits) / 10 +
      (takesValue(each.writer.op) ? 1 : 0) -
      (involvesCas(each, search.columns) ? 2 : 0),
  );
  const names = kinds.map(
    (kind) =>
      guess(kind) ??
      (kind === readBack?.writer
        ? readBack.isAppended
          ? 'append'
          : 'put'
        : kind === readBack?.reader
          ? (removals.get(guess(readBack.writer)) ?? 'get')
          : undefined),
  );
  // No model has both vocabularies.
  const isMixed = names.includes('put') || names.includes('get');
  const mixed = isMixed ? { read: 'get', write: 'put' } : {};
  const renames: Readonly<Record<string, string | undefined>> = names.includes('add')
    ? { get: 'read' }
    : mixed;
  const rename = (op: string | undefined): string | undefined => renames[op ?? ''] ?? op;
  const isRegister = names.every((op) => op !== undefined && registerOperations.has(op));
  const reads = readers.reduce((sum, { exchanges }) => sum + exchanges.length, 0);
  const isUnconfirmed =
    isRegister && readBack === undefined && writers.length > 0 && reads > minHits;
  const namedKeys = new Set(
    kinds.flatMap(({ exchanges }) => {
      const filled = search.columns.filter((column) => isFilled(column, exchanges));
      const named = search.hints.find(filled, 'key');
      return named === undefined ? [] : [...collectTexts(named, exchanges)];
    }),
  );
  const isProven =
    names.every((op) => op === undefined || op === 'append' || registerOperations.has(op)) &&
    readBack !== undefined &&
    provesRegister(readBack, kinds, search.columns);
  const valueSearch = { ...search, isUnconfirmed, isProven, namedKeys };
  return kinds.map((kind, at) =>
    new KindDrafter(kind, rename(names[at]), valueSearch, readBack).draft(),
  );
}

/**
 * Whether many reads return the latest write, some of them repeatedly, which a queue would not. They must
 * return it as it was sent: the result of an append or an increment is read back too.
 */
function provesRegister(
  { reader, value, hits, valueEvidence, isEcho, isAppended }: ReadBack,
  kinds: readonly Kind[],
  columns: readonly Column[],
): boolean {
  const results = collectTexts(value.read, reader.exchanges);
  const updates = kinds.flatMap((kind) => (kind === reader ? [] : kind.exchanges));
  const sent = new Set(columns.flatMap((column) => [...collectTexts(column, updates)]));
  const isVerbatim = !isEcho && !isAppended && results.difference(sent).size <= minHits;
  return isVerbatim && valueEvidence >= 5 * minHits && hits > 1.1 * results.size;
}

/** Returns undefined if the operations of this kind have none of the lists. */
export function draftTransaction(kind: Kind, lists: readonly StepList[]): KindDraft | undefined {
  const own = lists.filter(({ column }) => collect(column, kind.exchanges).length > 0);
  if (own.length === 0) return undefined;
  const properties = new Map([[spread, writeSteps(own)]]);
  const inputs = own.map(({ column }) => column);
  return { kind, op: 'txn', properties, key: undefined, inputs, output: undefined };
}

/** An unnamed operation with two of the written values is more likely a cas than a read or a write. */
function involvesCas(
  { writer, reader, value, key }: ReadBack,
  columns: readonly Column[],
): boolean {
  const known = collectTexts(value.written, writer.exchanges);
  return [writer, reader].some(({ op, exchanges }) => {
    const parts = columns.filter((column) => {
      const texts = collectTexts(column, exchanges);
      const isKey = column === key?.written || column === key?.read;
      return !isKey && texts.size > 2 && texts.intersection(known).size > 0.7 * texts.size;
    });
    return op === undefined && parts.length > 1;
  });
}

class KindDrafter {
  private readonly kind: Kind;
  private readonly op: string | undefined;
  private readonly search: ValueSearch;
  private readonly readBack: ReadBack | undefined;
  private readonly properties = new Map<string, Choice>();
  /** The columns that have values in this kind and no role yet. */
  private free: readonly Column[];
  private key: Column | undefined;

  constructor(
    kind: Kind,
    op: string | undefined,
    search: ValueSearch,
    readBack: ReadBack | undefined,
  ) {
    this.kind = kind;
    this.op = op;
    this.search = search;
    this.readBack = readBack;
    this.free = search.columns.filter((column) => collect(column, kind.exchanges).length > 0);
  }

  draft(): KindDraft {
    const { kind, op, properties } = this;
    const key = (this.key = this.chooseKey());
    const isCas =
      op === 'cas' || (op === undefined && findCasParts(this.createCasSearch()).length === 2);
    const inputs = isCas ? this.chooseCasInput() : this.chooseInput();
    const result = isCas ? undefined : this.findResultOfUpdate();
    const output = returnsValue(op)
      ? this.chooseValue('output')
      : result && this.take('output', result, true);
    const isSum = op === 'add' && result !== undefined && !this.hasOnly(result, 'boolean');
    const name = this.chooseName(isCas, isSum);
    const all = new Map([['op', name], ...properties]);
    return { kind, op: isCas ? 'cas' : op, properties: all, key, inputs, output };
  }

  private chooseName(isCas: boolean, isSum: boolean): Choice {
    const isKnown = this.kind.op !== undefined;
    const op = isCas ? 'cas' : this.op;
    if (!isKnown && !this.isProvenByData()) {
      const hint = op === undefined ? unknownNameHint : `Perhaps '${op}'`;
      return { question: `Which operation is this? ${hint}` };
    }
    if (isSum) return { question: "Is the output the new sum? Perhaps 'add-and-get'" };
    return { code: formatLiteral(this.op), reason: isKnown ? undefined : 'judging by the values' };
  }

  private isProvenByData(): boolean {
    const { kind, readBack, search } = this;
    const isLinked = kind === readBack?.writer || kind === readBack?.reader;
    return search.isProven && isLinked && suggestName(kind.value) === undefined;
  }

  private hasOnly(column: Column, type: 'boolean' | 'number'): boolean {
    return collect(column, this.kind.exchanges).every((value) => typeof value === type);
  }

  /** Sets report whether they changed, counters their new sum, and locks a token. */
  private findResultOfUpdate(): Column | undefined {
    const { op = '' } = this;
    if (op === 'increment') return this.findSum();
    const column = this.findNamed('output');
    if (column === undefined) return undefined;
    const isFlag = ['add', 'remove'].includes(op) && this.hasOnly(column, 'boolean');
    const isNumber =
      ['add', 'acquire'].includes(op) &&
      this.hasOnly(column, 'number') &&
      collectTexts(column, this.kind.exchanges).size > 1;
    const isData = op === '' && collectTexts(column, this.kind.exchanges).size > 4;
    return isFlag || isNumber || isData ? column : undefined;
  }

  /** An increment returns its sum in a field for results, or in the only number of its response. */
  private findSum(): Column | undefined {
    const numeric = this.free.filter((column) =>
      collect(column, this.kind.exchanges).every((value) => parseSum(value) !== null),
    );
    const named = this.findNamed('output');
    if (named !== undefined && numeric.includes(named)) return named;
    const [only, other] = numeric.filter(
      (column) => named !== undefined && isWithin(column, named),
    );
    return other === undefined ? only : undefined;
  }

  private isEventLog(): boolean {
    return this.search.columns.some(({ isInCall }) => isInCall);
  }

  private take(property: string, column: Column, isSure: boolean, reason?: string): Column {
    const { length } = this.kind.exchanges;
    const mayBeMissing = property !== 'key' && collect(column, this.kind.exchanges).length < length;
    const converted = property === 'key' ? column.code : this.convert(column);
    const value = mayBeMissing ? `${converted} ?? null` : converted;
    const isLate = property === 'input' && this.isEventLog() && !column.isInCall;
    const code = isLate ? `isCall ? null : ${value}` : value;
    const question = `Which field is the ${property}? Perhaps ${code}`;
    this.properties.set(property, isSure ? { code, reason } : { question });
    // In a transaction, one field is the input and the output.
    if (this.op !== 'txn') this.free = this.free.filter((each) => !isWithin(each, column));
    return column;
  }

  /** If numbers are written and their text is read, or the reverse, all values become numbers. */
  private convert(column: Column): string {
    const { readBack, kind } = this;
    if (readBack === undefined) return column.code;
    const written = collect(readBack.value.written, readBack.writer.exchanges);
    const read = collect(readBack.value.read, readBack.reader.exchanges);
    const numbers = [written, read].filter((all) => all.some((each) => typeof each === 'number'));
    const hasText = collect(column, kind.exchanges).some((each) => typeof each === 'string');
    const isMixed = numbers.length === 1 && hasText && readBack.writer.op !== 'append';
    return isMixed ? `numberOf(${column.code})` : column.code;
  }

  private ask(property: string, example: string): void {
    const fields = this.free.slice(0, 8).map(({ code }) => code);
    const question = `What is the ${property}${example}? Unused fields: ${fields.join(', ') || 'none'}`;
    this.properties.set(property, { question });
  }

  /** The free column that has most of its values in common with a column of the writes. */
  private findSimilar(model: Column, columns: readonly Column[]): Column | undefined {
    const known = collectTexts(model, this.readBack?.writer.exchanges ?? []);
    const measure = (column: Column): number => {
      const texts = collectTexts(column, this.kind.exchanges);
      return (
        texts.intersection(known).size / texts.size +
        (column === model ? (isElement(model) ? 0.1 : 0.6) : 0)
      );
    };
    return findBest(columns, measure, 0.5);
  }

  private chooseKey(): Column | undefined {
    const { kind, readBack, search } = this;
    const filled = this.free.filter((column) => isFilled(column, kind.exchanges));
    const named = search.hints.find(filled, 'key');
    if (named !== undefined) return this.take('key', named, true);
    if (readBack?.key === undefined) return this.chooseKeyOfOthers(filled);
    const { key, keyEvidence, reader } = readBack;
    const column = kind === reader ? key.read : this.findSimilar(key.written, filled);
    if (column === undefined) {
      this.ask('key', '');
      return undefined;
    }
    if (search.hints.suggests(key.written, 'key')) return this.take('key', column, true);
    this.take('key', column, keyEvidence >= minHits);
    // A version also links a read to its write, but as the key it would hide every stale read.
    const countWritten = (each: Column): number =>
      collectTexts(each, readBack.writer.exchanges).size;
    const pairs = joinColumns(key.written, readBack.value.written);
    if (countWritten(pairs) < 1.5 * countWritten(key.written)) {
      const question = `Which field is the key? Delete the next line if there is one object. ${column.code} follows the values, as a version would`;
      this.properties.set('key', { question });
    }
    return column;
  }

  /** If other kinds of operations have a key, this one probably has one too. */
  private chooseKeyOfOthers(filled: readonly Column[]): Column | undefined {
    const { namedKeys } = this.search;
    const column = filled.find((each) =>
      collectTexts(each, this.kind.exchanges).isSubsetOf(namedKeys),
    );
    if (column !== undefined)
      return this.take('key', column, true, 'other operations have these keys');
    if (namedKeys.size > 1 && registerOperations.has(this.op ?? '')) this.ask('key', '');
    return undefined;
  }

  private findNamed(role: 'input' | 'output'): Column | undefined {
    const nestedNames = role === 'input' ? nestedInputNames : nestedOutputNames;
    const { hints } = this.search;
    const { exchanges } = this.kind;
    const rate = (column: Column): number => {
      const isWrongSide = (column.isInCall && role === 'output') || column.code.startsWith('tagOf');
      const name = Math.max(hints.rate(column, role), nestedNames.includes(column.name) ? 1 : 0);
      // An array or an object that contains a field with a role is only an envelope.
      const isEnvelope = this.search.columns.some(
        (each) =>
          each.parent === column &&
          collect(each, exchanges).length > 0 &&
          (nestedNames.includes(each.name) || !this.free.includes(each)),
      );
      return isWrongSide || isEnvelope ? 0 : name;
    };
    return findBest(this.free, rate, 0);
  }

  private chooseInput(): readonly Column[] {
    const { op } = this;
    if (op === 'increment') {
      const amount = this.free.find(({ name }) => nestedInputNames.includes(name));
      if (amount === undefined || amount === this.findNamed('output')) return [];
      // A request may have a field for the value that only other operations use.
      const isUnused = collect(amount, this.kind.exchanges).every((each) => each === 0);
      return isUnused ? [] : [this.take('input', amount, true)];
    }
    if (op !== undefined && !takesValue(op)) return [];
    const column = this.chooseValue('input');
    return column === undefined ? [] : [column];
  }

  /** Prefers the column in which values are read back to one that only has a conventional name. */
  private chooseValue(role: 'input' | 'output'): Column | undefined {
    const { kind, readBack, search } = this;
    const isInput = role === 'input';
    const linked = readBack?.value[isInput ? 'written' : 'read'];
    if (linked !== undefined && kind === readBack?.[isInput ? 'writer' : 'reader']) {
      const reason = isInput ? 'reads return these values' : 'these values were written before';
      const isNamed = isInput ? search.hints.suggests(linked, role) : search.hints.isOutput(linked);
      // Two responses may share a version or an offset instead of a value.
      const isEcho = readBack.isEcho && (isInput || !isNamed);
      const isSure = (isNamed || readBack.valueEvidence >= minHits) && !isEcho;
      return this.take(role, linked, isSure, isNamed ? undefined : reason);
    }
    const column = this.free.find((each) => each === linked) ?? this.findNamed(role);
    if (column !== undefined) {
      // A name alone does not show that a response repeats the input.
      const isEcho = isInput && column !== linked && this.isEventLog() && !column.isInCall;
      return this.take(role, column, !search.isUnconfirmed && !isEcho);
    }
    if (this.op !== undefined)
      this.ask(role, `, such as the value that was ${isInput ? 'written' : 'read'}`);
    return undefined;
  }

  private chooseCasInput(): readonly Column[] {
    const { hints } = this.search;
    const { exchanges } = this.kind;
    const isPair = (value: Json | undefined): boolean => Array.isArray(value) && value.length === 2;
    const pair = this.free.find(
      (column) =>
        exchanges.every((each) => isPair(column.get(each))) &&
        !isWithin(this.key, column) &&
        !hints.isInResponse(column),
    );
    if (pair !== undefined) return [this.take('input', pair, true)];
    const input = draftCasInput(this.createCasSearch());
    if (input === undefined) this.ask('input', ', as [expected, replacement]');
    else this.properties.set('input', input.choice);
    return input?.columns ?? [];
  }

  private createCasSearch(): CasSearch {
    return {
      kind: this.kind,
      readBack: this.readBack,
      hints: this.search.hints,
      free: this.free,
      namedInput: this.findNamed('input'),
      convert: (column) => this.convert(column),
    };
  }
}
