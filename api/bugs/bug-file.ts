// The file in which a project remembers a bug. People edit it, so every field is validated, and a
// file that dtest does not understand is an error: ignoring it would drop a regression test.
import { readFile } from 'node:fs/promises';
import { UsageError, blameInput, messageOf } from '../../core/failure.ts';
import { type JsonObject, isObject } from '../../core/json.ts';
import { assertKnown } from '../../core/options/nearest.ts';
import type { Settings } from '../../core/options/settings.ts';
import { type Bug, type BugIdentity, identityFields } from '../../diagnosis/bugs/identity.ts';
import { writeJson } from '../../results/run-directory.ts';
import { type MeasuredPlan, parseMeasuredPlan } from './measured-plan.ts';

/** The content of a bug file. */
export interface BugRecord extends Bug {
  readonly schema: 1;
  /** A `known` bug does not fail a campaign. A `fixed` one is a regression test. */
  readonly status: 'known' | 'fixed';
  /** The user's text, such as the address of an issue. */
  readonly note: string;
  /** A bundled system, or the name of the system file beside the directory of bugs. */
  readonly system: string;
  /** The changed settings with which it was found. Under other settings, it counts as a new bug. */
  readonly settings: Settings;
  /** The plan that shows it most often. */
  readonly plan: MeasuredPlan;
  /** How often each combination of a campaign showed it. */
  readonly campaigns: readonly MeasuredPlan[];
  /** The day, the version of dtest and the project's commit at which the plan was measured. */
  readonly measured: Readonly<Record<string, string>>;
}

/** A remembered bug, and the file that holds it. */
export interface BugFile extends BugRecord {
  readonly path: string;
}

/** In the order in which they are written. */
const fields = [
  'schema',
  'title',
  'status',
  'note',
  'system',
  'settings',
  'identity',
  'plan',
  'campaigns',
  'measured',
] as const satisfies readonly (keyof BugRecord)[];

/** Throws `UsageError` if the file cannot be read, or is not a valid bug file. */
export async function readBugFile(path: string): Promise<BugFile> {
  const text = await readFile(path, 'utf8').catch((error: unknown) => {
    throw new UsageError(`expected a bug file at ${path}: ${messageOf(error)}`);
  });
  const advice = `${path} is not a valid bug file, so correct or remove it`;
  // Some editors add a byte order mark.
  return blameInput(advice, () => ({
    ...parseBug(JSON.parse(text.replace(/^\uFEFF/u, ''))),
    path,
  }));
}

export async function writeBugFile(bug: BugFile): Promise<void> {
  await writeJson(bug.path, Object.fromEntries(fields.map((field) => [field, bug[field]])));
}

function parseBug(value: unknown): BugRecord {
  if (!isObject(value) || value.schema !== 1) {
    throw new Error('expected an object with "schema": 1; was it written by a newer dtest?');
  }
  assertKnown(Object.keys(value), fields, 'a field');
  const { status, campaigns = [] } = value;
  if (status !== 'known' && status !== 'fixed') {
    throw new Error(`expected "status" to be "known" or "fixed", got ${JSON.stringify(status)}`);
  }
  if (!Array.isArray(campaigns)) throw new Error('expected "campaigns" to be a list of plans');
  const plan = parseMeasuredPlan(value.plan);
  if (plan.failures === 0) throw new Error('expected a "plan" with at least one failure, got 0');
  return {
    schema: 1,
    title: readText(value, 'title'),
    status,
    note: readText({ note: '', ...value }, 'note'),
    system: readText(value, 'system'),
    settings: readTexts(value, 'settings'),
    identity: parseIdentity(readTexts(value, 'identity')),
    plan,
    campaigns: campaigns.map(parseMeasuredPlan),
    measured: readTexts(value, 'measured'),
  };
}

function parseIdentity(texts: Readonly<Record<string, string>>): BugIdentity {
  assertKnown(Object.keys(texts), identityFields, 'a field of "identity"');
  return { failure: readText(texts, 'failure'), ...texts };
}

function readText(object: JsonObject, field: string): string {
  const value = object[field];
  if (typeof value === 'string') return value;
  throw new Error(`expected "${field}" to be a string, got ${JSON.stringify(value ?? null)}`);
}

function readTexts(object: JsonObject, field: string): Readonly<Record<string, string>> {
  const value = object[field] ?? {};
  if (!isObject(value)) throw new Error(`expected "${field}" to be an object of strings`);
  return Object.fromEntries(Object.keys(value).map((name) => [name, readText(value, name)]));
}
