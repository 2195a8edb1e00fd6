// The file in which a project remembers a bug. People edit it, so every field is validated, and a
// file that dtest does not understand is an error: ignoring it would drop a regression test.
import { access } from 'node:fs/promises';
import { UsageError, blameInput, messageOf } from '../../../core/failure.ts';
import { type FaultClass, faultClasses } from '../../../core/faults/fault-class.ts';
import { readJsonFile } from '../../../core/host/text-file.ts';
import { type Json, type JsonObject, isObject } from '../../../core/json.ts';
import { assertKnown } from '../../../core/options/nearest.ts';
import type { Settings } from '../../../core/options/settings.ts';
import { maskData } from '../../../core/secrets/mask.ts';
import type { BugIdentity } from '../../../core/verdict/bug.ts';
import { type BugSymptom, identityFields } from '../../../diagnosis/bugs/identity.ts';
import type { RememberedBug } from '../../../diagnosis/bugs/matching.ts';
import { writeJson } from '../../../results/run-directory.ts';
import { type MeasuredPlan, parseMeasuredPlan } from './measured-plan.ts';
import { isSamePlan } from './seed-plan.ts';
import { upgradePattern, upgradeSignature } from '../readers/upgrade-identity.ts';

/** The content of a bug file. */
export interface BugRecord extends Omit<RememberedBug, 'isApproximate'> {
  /** Only an `open` bug needs schema 3. */
  readonly schema: 2 | 3;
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
  /** The day, the version of dtest and the project's commit at which the plan was measured, and for an open bug its run. */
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
  'symptoms',
  'failurePattern',
  'needs',
  'logLine',
  'plan',
  'campaigns',
  'measured',
] as const satisfies readonly (keyof BugRecord)[];

/** Throws `UsageError` if the file cannot be read, or is not a valid bug file. */
export async function readBugFile(path: string): Promise<BugFile> {
  await access(path).catch((error: unknown) => {
    throw new UsageError(`expected a bug file at ${path}: ${messageOf(error)}`);
  });
  const advice = `${path} is not a valid bug file, so correct or remove it`;
  // The failures with which it is compared are masked.
  return blameInput(advice, () => ({ ...maskData(parseBug(readJsonFile(path))), path }));
}

export async function writeBugFile(bug: BugFile): Promise<void> {
  const record = { ...bug, schema: chooseSchema(bug.status) };
  await writeJson(bug.path, Object.fromEntries(fields.map((field) => [field, record[field]])));
}

export function chooseSchema(status: BugRecord['status']): BugRecord['schema'] {
  return status === 'open' ? 3 : 2;
}

function parseBug(value: unknown): BugRecord {
  if (!isObject(value) || ![1, 2, 3].some((each) => each === value.schema)) {
    throw new Error(
      'expected an object with "schema": 1, 2 or 3; was it written by a newer dtest?',
    );
  }
  assertKnown(Object.keys(value), fields, 'a field');
  const { schema, status, symptoms, needs, logLine, campaigns = [] } = value;
  if (status !== 'known' && status !== 'open' && status !== 'fixed') {
    throw new Error(
      `expected "status" to be "open", "known" or "fixed", got ${JSON.stringify(status)}`,
    );
  }
  if (!Array.isArray(campaigns)) throw new Error('expected "campaigns" to be a list of plans');
  const plan = parseMeasuredPlan(value.plan);
  if (plan.failures === 0) throw new Error('expected a "plan" with at least one failure, got 0');
  const counted = campaigns.map(parseMeasuredPlan);
  const identity = parseIdentity(readTexts(value, 'identity'), schema === 1 ? ['fault'] : []);
  // 0.4.0 took the counts of a campaign for the plan if they were better than its own.
  const isOfCampaign =
    schema === 1 && counted.some((each) => isSamePlan(each, plan) && each.times === plan.times);
  return {
    schema: chooseSchema(status),
    title: readText(value, 'title'),
    status,
    note: readText({ note: '', ...value }, 'note'),
    system: readText(value, 'system'),
    settings: readTexts(value, 'settings'),
    ...(schema === 1
      ? upgradePattern(identity)
      : { identity: 'judgment' in identity ? upgradeSignature(identity) : identity }),
    ...(symptoms !== undefined && { symptoms: parseSymptoms(symptoms).map(upgradeSignature) }),
    ...('failurePattern' in value && {
      failurePattern: new RegExp(readText(value, 'failurePattern'), 'u').source,
    }),
    ...(needs !== undefined && { needs: parseNeeds(needs) }),
    ...(logLine !== undefined && { logLine: parseLogLine(logLine) }),
    plan: isOfCampaign ? { ...plan, isSelected: true } : plan,
    campaigns: counted,
    measured: readTexts(value, 'measured'),
  };
}

function parseIdentity(
  texts: Readonly<Record<string, string>>,
  formerFields: readonly string[],
): BugIdentity {
  assertKnown(Object.keys(texts), [...identityFields, ...formerFields], 'a field of "identity"');
  return { failure: readText(texts, 'failure'), ...texts };
}

function parseSymptoms(value: unknown): BugSymptom[] {
  if (!Array.isArray(value) || value.length === 0)
    throw new Error(
      `expected "symptoms" to be a list of at least one, got ${JSON.stringify(value)}`,
    );
  return (value as readonly Json[]).map((symptom) => {
    const texts = readTexts({ symptom }, 'symptom');
    assertKnown(Object.keys(texts), ['failure', 'anomaly', 'link'], 'a field of a symptom');
    return { ...texts, failure: readText(texts, 'failure'), link: readText(texts, 'link') };
  });
}

function parseNeeds(value: unknown): FaultClass[] {
  if (!Array.isArray(value))
    throw new Error(`expected "needs" to be a list, got ${JSON.stringify(value)}`);
  assertKnown(value.map(String), faultClasses, 'a class of faults in "needs"');
  return faultClasses.filter((each) => value.includes(each));
}

/** Throws unless the value is text that one line of a log can contain. An empty text would match every run. */
export function parseLogLine(value: unknown): string {
  if (typeof value === 'string' && value.trim() !== '' && !/[\r\n]/u.test(value)) return value;
  throw new UsageError(
    `expected the log line to be a part of one line that the program prints, got ${JSON.stringify(value)}`,
  );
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
