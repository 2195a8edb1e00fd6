import type { HistoryFormat } from '../formats/format.ts';
import type { ReadOptions, ReadingOrder } from '../events/read-options.ts';
import { guessFormat } from '../formats/guess.ts';
import { formats } from '../formats/index.ts';
import type { Keyed } from '../events/keyed.ts';
import type { MappingFunction } from '../mapping/mapping-function.ts';
import type { Reading } from '../mapping/ambiguity.ts';
import type { Layout } from '../mapping/layout.ts';
import { parseResultMeanings } from '../mapping/result-meanings.ts';
import { mapEvents } from './accesses.ts';
import { type Mapping, mergeMappings } from '../mapping/mapping.ts';
import { createOrderWatch } from '../events/order/order-watch.ts';
import { normalizeEvents } from '../events/normalize-events.ts';
import { models } from '../../checkers/models/index.ts';
import type { ModelEntry } from '../../checkers/models/model.ts';
import type { HistoryEvent } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import { textChunks } from '../../results/lines.ts';
import { UsageError } from '../../core/failure.ts';
import { lookUp } from '../../core/collections/lookup.ts';
import type { PlainSource } from './history-source.ts';
import {
  type FirstValues,
  inferFirstValues,
  parseFirstValues,
  insertInitialWrites,
} from './first-values.ts';
import { parseRenames, reinterpretEvents } from './reinterpreted-events.ts';

/** Callbacks that are invoked while a history is read. */
export type ReadListeners = Pick<ReadOptions, Extract<keyof ReadOptions, `on${string}`>>;

/** A history whose format is known. */
export interface OpenedHistory {
  readonly name: string;
  readonly format: string;
  readonly bytes: number;
  /** The number of bytes read by the most recent pass over the events. */
  readonly bytesRead: () => number;
  /**
   * Starts a new pass over the events. Throws `OutOfOrder`, possibly at the end of the file, if
   * they are not in chronological order; use `arranged` then.
   */
  events(
    listeners?: ReadListeners & Pick<ReadOptions, 'keepsUnknownFaults'>,
  ): Iterable<HistoryEvent>;
  /** Whether the order of the events read so far is certain, regardless of the rest of the file. */
  isOrderSure(): boolean;
  /** Returns the same history, sorted in memory. */
  arranged(): OpenedHistory;
  /** Returns the same file as if the user had added the flags of a reading. */
  reread(reading: Reading): OpenedHistory;
  readonly flags: ReadingFlags;
}

export interface ReadingFlags extends Pick<Reading, 'conversions'> {
  /** The model that the user chose. Its operations keep their names. */
  readonly model?: ModelEntry | undefined;
  readonly mapping?: Mapping | undefined;
  readonly mappingFunction?: MappingFunction | undefined;
  readonly init?: Json | undefined;
  readonly format: string | undefined;
  readonly keyed: Keyed;
  /** How to order the events: inferred from the file, unchanged, or by time. */
  readonly sort?: 'auto' | 'no' | 'time' | undefined;
  /** Operation renames, such as `write-set=add`. */
  readonly rename?: readonly string[] | undefined;
  /** What updates return, such as `delete=existed`. */
  readonly results?: readonly string[] | undefined;
  readonly nilReads?: string | undefined;
  /** `unknown`, or JSON with the initial value of each key. */
  readonly firstValues?: string | undefined;
}

/** The number of characters from which the format is detected. */
const formatSampleLength = 1 << 16;

/** Detects the format of a history file and opens it for reading. */
export async function openHistory(
  source: PlainSource,
  flags: ReadingFlags,
): Promise<OpenedHistory> {
  const text = openText(source);
  const format = detectFormat(text, flags);
  await format.load?.();
  return createHistory(text, format, flags);
}

interface TextSource extends Omit<PlainSource, 'path'> {
  /** Starts a pass over the text. */
  readonly read: (onBytes?: (count: number) => void) => Iterable<string>;
}

/** A file is read at least twice, so a short one is kept in memory. */
function openText({ name, path, bytes }: PlainSource): TextSource {
  let chunks: readonly string[] | undefined;
  const read: TextSource['read'] = (onBytes = () => undefined) => {
    if (bytes >= formatSampleLength) return textChunks(path, { name, onBytes });
    chunks ??= [...textChunks(path, { name })];
    onBytes(bytes);
    return chunks;
  };
  return { name, bytes, read };
}

function createHistory(
  source: TextSource,
  format: HistoryFormat,
  flags: ReadingFlags,
  order: ReadingOrder = flags.sort === 'time' ? 'time' : 'file',
): OpenedHistory {
  const { name, bytes } = source;
  const { model, mapping, keyed, sort = 'auto', nilReads } = flags;
  const own = model?.operations;
  const hasCustomModel = model !== undefined && !Object.values(models).includes(model);
  const checksVersions = model === models['versioned-register'];
  const rename = parseRenames(flags.rename);
  const results = parseResultMeanings(flags.results);
  const isNative = format.name === 'dtest-jsonl';
  let firstValues: FirstValues | null = null;
  let bytesRead = 0;
  let watch = createOrderWatch();
  return {
    name,
    format: format.name,
    bytes,
    bytesRead: () => bytesRead,
    events(listeners = {}) {
      bytesRead = 0;
      watch = createOrderWatch();
      const onBytes = (count: number): void => void (bytesRead += count);
      let layout: Layout | undefined;
      const events = format.read(source.read(onBytes), {
        file: name,
        rename,
        own,
        order,
        mapping,
        mappingFunction: flags.mappingFunction,
        init: model?.name === 'kv-string' ? (flags.init ?? '') : flags.init,
        hasCustomModel,
        checksVersions,
        isFromJepsen: format.name.startsWith('jepsen'),
        ...listeners,
        onLayout(inferred) {
          layout = inferred;
          listeners.onLayout?.(inferred);
        },
        watch: sort === 'auto' ? watch : undefined,
      });
      // dtest's native events already have separate keys and explicit outcomes.
      const normalized = isNative
        ? events
        : normalizeEvents(events, {
            ...listeners,
            keyed,
            hasCustomModel,
            checksVersions,
            own,
            results,
            getLayout: () => layout,
          });
      const reinterpreted = reinterpretEvents(normalized, rename, nilReads);
      const converted = (flags.conversions ?? []).reduce(mapEvents, reinterpreted);
      if (flags.firstValues === undefined) return converted;
      firstValues ??= resolveFirstValues(source, format, flags, order);
      if (firstValues.doubt !== null) listeners.onDoubt?.(firstValues.doubt);
      return insertInitialWrites(converted, firstValues);
    },
    isOrderSure: () => isNative || sort !== 'auto' || order !== 'file' || watch.isSure(),
    arranged: () => createHistory(source, format, flags, 'arranged'),
    reread: (reading) => createHistory(source, format, addFlags(flags, reading)),
    flags,
  };
}

function addFlags(flags: ReadingFlags, reading: Reading): ReadingFlags {
  return {
    ...flags,
    model: reading.model === 'versioned-register' ? models[reading.model] : flags.model,
    mapping: mergeMappings(flags.mapping ?? {}, reading),
    sort: reading.sort ?? flags.sort,
    rename: [...(flags.rename ?? []), ...(reading.rename ?? [])],
    results: [...(flags.results ?? []), ...(reading.results ?? [])],
    firstValues: reading.firstValues ?? flags.firstValues,
    nilReads: reading.nilReads ?? flags.nilReads,
    init: reading.options?.init ?? flags.init,
    conversions: reading.conversions ?? [],
  };
}

/** Takes additional passes over the history. */
function resolveFirstValues(
  source: TextSource,
  format: HistoryFormat,
  flags: ReadingFlags,
  order: ReadingOrder,
): FirstValues {
  const { firstValues = 'unknown', ...others } = flags;
  const history = createHistory(source, format, others, order);
  return firstValues === 'unknown'
    ? inferFirstValues(history)
    : parseFirstValues(firstValues, history.events());
}

function detectFormat({ name, read }: TextSource, flags: ReadingFlags): HistoryFormat {
  const needsRecords = flags.mappingFunction !== undefined;
  if (flags.format !== undefined) {
    const format = lookUp('format', formats, flags.format);
    if (!needsRecords || format.hasRecords === true) return format;
    const names = Object.keys(formats).filter((each) => formats[each]?.hasRecords);
    throw new UsageError(
      `expected a format that a mapping function can read, one of ${names.join(', ')}; got ${format.name}`,
    );
  }
  let beginning = '';
  for (const chunk of read()) {
    beginning += beginning === '' ? chunk.trimStart() : chunk;
    if (beginning.length >= formatSampleLength) break;
  }
  const guess = guessFormat(name, beginning);
  if (needsRecords && (guess.kind === 'unknown' || formats[guess.name]?.hasRecords !== true))
    return lookUp('format', formats, beginning.startsWith('{"') ? 'jsonl' : 'lines');
  if (guess.kind === 'unknown') throw new UsageError(`${name}: ${guess.reason}`);
  return lookUp('format', formats, guess.name);
}
