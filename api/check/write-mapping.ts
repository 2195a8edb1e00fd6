import { draftMapping } from '../../histories/mapping/draft/draft-mapping.ts';
import type { MappingFunction } from '../../histories/mapping/mapping-function.ts';
import type { HistoryRecord } from '../../histories/record.ts';
import type { Json, JsonObject } from '../../core/json.ts';
import { UsageError } from '../../core/failure.ts';
import { type CheckSettings, openUncheckedHistory } from './check-source.ts';
import type { PlainSource } from '../../histories/check/history-source.ts';
import { parseRenames } from '../../histories/check/reinterpreted-events.ts';

/** The first records are all kept. A later one is kept if it has a new field or a new word. */
const minSampleRecords = 3_000;
const maxSampleRecords = 5_000;
const maxValuesPerField = 20;
const maxFields = 500;

/** Generates the source of a mapping function for a history. `command` is shown in its first comment. */
export async function generateMapping(
  source: PlainSource,
  settings: CheckSettings,
  { command }: { readonly command: string },
): Promise<string> {
  const records: HistoryRecord[] = [];
  const isNovel = createNoveltyTest();
  const sample: MappingFunction = (record, { line, text }) => {
    const fields: JsonObject = { ...record };
    if ((isNovel(fields) || records.length < minSampleRecords) && records.length < maxSampleRecords)
      records.push({ fields, text, where: { file: source.name, line } });
    return null;
  };
  const history = await openUncheckedHistory(source, { ...settings, mappingFunction: sample });
  Array.from(history.events());
  if (records.length === 0) throw new UsageError(`expected records in ${source.name}, found none`);
  return draftMapping(records, {
    mapping: settings.mapping,
    rename: parseRenames(settings.options.rename),
    command,
  });
}

function createNoveltyTest(): (record: JsonObject) => boolean {
  const seen = new Map<string, Set<Json | undefined>>();
  const visit = (path: string, value: Json | undefined): boolean => {
    if (typeof value === 'object' && value !== null) {
      const children = Object.entries(value as JsonObject).slice(0, maxValuesPerField * 3);
      return children.filter(([name, child]) => visit(`${path}.${name}`, child)).length > 0;
    }
    if (!seen.has(path) && seen.size < maxFields) seen.set(path, new Set());
    const values = seen.get(path);
    if (values === undefined || values.size > maxValuesPerField || values.has(value)) return false;
    values.add(value);
    return true;
  };
  return (record) => visit('', record);
}
