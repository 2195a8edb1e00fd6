import { NotText } from '../../core/host/text-file.ts';
import { type JsonObject, isObject } from '../../core/json.ts';
import { textChunks } from '../../results/lines.ts';
import {
  type TestRecord,
  historySchema,
  isTestRecord,
  mentionsTestRecord,
} from '../../results/test-record.ts';
import { BadInput, type SourceLocation } from '../bad-input.ts';
import { parseFirstObject, splitForms } from './forms.ts';
import { parseJson } from '../json.ts';
import { upgradePlan } from '../../results/format.ts';

/** Throws `BadInput` unless this version of dtest understands the record. */
export function parseTestRecord(fields: JsonObject, where: SourceLocation): TestRecord {
  const { schema, plan } = fields;
  if (schema !== historySchema) {
    const expected = `a history of schema ${historySchema} or older (a newer dtest may read it)`;
    throw new BadInput(where, expected, `schema ${JSON.stringify(schema)}`);
  }
  if (!isObject(plan) || typeof plan.workload !== 'string')
    throw new BadInput(where, 'a plan that names its workload', JSON.stringify(plan ?? null));
  return { ...fields, plan: upgradePlan(plan) } as unknown as TestRecord;
}

/** Whether the beginning of a file is that of a record, which may be longer than this text. */
export function beginsWithTestRecord(beginning: string): boolean {
  if (!mentionsTestRecord(beginning) || !/^[\s[]*\{\s*"/.test(beginning)) return false;
  const first = parseFirstObject(beginning);
  return first === null ? /"format"\s*:/.test(beginning) : isTestRecord(first);
}

/** Reads the record with which a history file begins. Returns null if it has none. */
export function readTestRecord(file: {
  readonly name: string;
  readonly path: string;
}): TestRecord | null {
  if (!hasRecord(file.path)) return null;
  const where = { file: file.name, line: 1 };
  const [first] = splitForms(textChunks(file.path), { file: file.name, language: 'json' });
  const fields = parseJson(first?.text ?? '', where);
  return parseTestRecord(isObject(fields) ? fields : {}, where);
}

function hasRecord(path: string): boolean {
  try {
    const [beginning = ''] = textChunks(path);
    return beginsWithTestRecord(beginning);
  } catch (error) {
    // The reader of the history says what such a file is.
    if (error instanceof NotText) return false;
    throw error;
  }
}
