// The first line of a run's history says what was tested, so that the file is of use without its directory.
import { isObject } from '../core/json.ts';
import type { Plan } from '../core/run/run.ts';

const format = 'dtest-history';

/** Histories of format 1 have no record. */
export const historySchema = 2;

/** It has no time and no absolute path, so that one simulated seed always gives the same file. */
export interface TestRecord {
  readonly format: typeof format;
  readonly schema: typeof historySchema;
  /** The version that wrote it. */
  readonly dtest: string;
  /** As in `test.json`. */
  readonly plan: Plan;
  /** Set if the plan listed its operations, so that its seed does not generate those of the history. */
  readonly hasListedOperations?: true;
}

/** `plan` must be masked and portable. */
export function createTestRecord(
  plan: Plan,
  { dtest, hasListedOperations }: { readonly dtest: string; readonly hasListedOperations: boolean },
): TestRecord {
  // The bug files of a project change these, but not the run.
  const { watchedLines: _, watchesRaces: _races, ...test } = plan;
  return {
    format,
    schema: historySchema,
    dtest,
    plan: test,
    ...(hasListedOperations && { hasListedOperations }),
  };
}

/** Whether a record of a JSON file claims to be the record of a test, of whichever schema. */
export function isTestRecord(value: unknown): boolean {
  return isObject(value) && value.format === format;
}

/** Whether a text has the name of the record's format. If not, it need not be parsed. */
export function mentionsTestRecord(text: string): boolean {
  return text.includes(`"${format}"`);
}
