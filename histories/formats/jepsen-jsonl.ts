import type { JsonObject } from '../../core/json.ts';
import type { HistoryFormat } from './format.ts';
import { convertRecords } from '../events/history-events.ts';
import { readJsonRecords } from './json-records.ts';
import { type Mapping, mergeMappings } from '../mapping/mapping.ts';
import type { HistoryRecord } from '../record.ts';

/** One JSON object per line, with the fields of Jepsen's operations. */
export const jsonl: HistoryFormat = {
  name: 'jsonl',
  summary: 'one JSON object per line with process, type, f, value, and optional key and time (ns)',
  details: [
    "The fields may have other names, and a record may be a whole operation. This includes Porcupine's operations and events.",
  ],
  hasRecords: true,
  read: (chunks, options) => convertRecords(readJsonRecords(chunks, options), options),
};

/** The same objects in an array, as elle-cli reads them, or pretty-printed one after another. */
export const jepsenJson: HistoryFormat = {
  name: 'jepsen-json',
  summary: 'the objects of jsonl in a JSON array, or one after another over several lines',
  details: ['The history may also be a field of an enclosing object.'],
  hasRecords: true,
  read: (chunks, options) => jsonl.read(chunks, options),
};

/**
 * JSON Lines with uppercase `type` and `f` and `time` in milliseconds, as jepsen-in-java writes
 * them. The `value` of a read invocation is ignored.
 */
export const upperJsonl: HistoryFormat = {
  name: 'upper-jsonl',
  summary: 'one JSON object per line with uppercase type and f, and time in milliseconds',
  read: (chunks, options) =>
    convertRecords(inLowerCase(readJsonRecords(chunks, options)), {
      ...options,
      mapping: mergeMappings(jepsenInJava, options.mapping ?? {}),
    }),
};

const jepsenInJava: Mapping = {
  timeUnit: 'ms',
  ignore: ['subIndex', 'nemesis', 'fail', 'latency', 'position'],
};

function* inLowerCase(records: Iterable<HistoryRecord>): Generator<HistoryRecord> {
  for (const record of records) yield { ...record, fields: lowerCased(record.fields) };
}

function lowerCased(fields: JsonObject): JsonObject {
  const { f, type } = fields;
  if (typeof f !== 'string') return fields;
  const op = f.toLowerCase();
  return type === 'INVOKE' && op === 'read'
    ? { ...fields, f: op, value: null }
    : { ...fields, f: op };
}
