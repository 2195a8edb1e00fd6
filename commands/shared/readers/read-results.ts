// The reader of a run's `results.json`. The texts in this file are those of format 1, and do not follow
// the wording of later versions.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Exercised, Results } from '../../../core/run/run.ts';
import type { Cause } from '../../../core/verdict/cause.ts';
import type { RunFinding } from '../../../core/verdict/finding.ts';
import { parseUntried } from '../../../core/verdict/obligations.ts';
import type { Verdict } from '../../../core/verdict/verdict.ts';
import { classifyMessage } from '../../../diagnosis/failure-kind.ts';
import { getFailureSignature } from '../../../diagnosis/findings.ts';
import { isObject } from '../../../core/json.ts';
import { readEvidence, restoreEvidence } from './derive-evidence.ts';
import { upgradeFindings } from './upgrade-findings.ts';
import {
  readStored,
  toStoredResults,
  upgradeFaultCounts,
  upgradeValues,
} from '../../../results/format.ts';
import { resultsFile } from '../../../results/run-directory.ts';
import { type Schema, assertSchema, loadSchema } from '../../../results/schema.ts';

/**
 * Reads the results of the run in a directory. Resolves with undefined if it has no verdict, and throws
 * a `UsageError` that names the field if they are damaged.
 */
export async function readResults(directory: string): Promise<Results | undefined> {
  const path = join(directory, resultsFile);
  if (!existsSync(path)) return undefined;
  const { schema = 1, ...saved } = await readStored(path, undefined, 3);
  const current = loadSchema('results.json');
  if (schema === 3) assertSchema({ schema, ...saved }, current, path);
  else assertSchema(saved, describeFormerResults(current, schema === 1), path);
  const stored = saved as unknown as Results;
  if (schema === 3) return restoreResults(stored);
  const ofFormat2 =
    schema === 1 ? upgradeResults(stored) : { ...stored, verdict: restoreEvidence(stored.verdict) };
  const results = ofFormat2 && upgradeFindings(ofFormat2);
  if (results !== undefined) assertSchema(toStoredResults(results), current, path);
  return results;
}

function restoreResults(stored: Results): Results {
  const findings = stored.findings?.map((finding) => {
    const { evidence } = finding as { readonly evidence?: unknown };
    return { ...finding, evidence: readEvidence(isObject(evidence) ? evidence : {}) };
  });
  return { ...stored, verdict: restoreEvidence(stored.verdict), ...(findings && { findings }) };
}

/** Describes what the upgrades read. Whatever they only copy is validated afterwards. */
function describeFormerResults(
  { properties = {}, definitions = {} }: Schema,
  isFormat1: boolean,
): Schema {
  const { reason = {}, verdict = {} } = properties;
  const listOf = (items: Schema): Schema => ({ type: 'array', items });
  const objectOf = (fields: Readonly<Record<string, Schema>>): Schema => ({
    type: 'object',
    required: Object.keys(fields),
    properties: fields,
  });
  return {
    definitions,
    required: ['reason', 'verdict', 'faults'],
    properties: {
      reason,
      verdict,
      faults: listOf(objectOf({})),
      ...(isFormat1 && { exercised: objectOf({ notTried: listOf({ type: 'string' }) }) }),
      causes: listOf(objectOf({ violation: objectOf({ summary: { type: 'string' } }) })),
      findings: listOf(objectOf({ cause: { type: 'string' } })),
      warnings: listOf(objectOf({})),
    },
  };
}

function upgradeResults(saved: Results): Results | undefined {
  const isAborted = saved.reason.includes('dtest itself was killed before the end');
  // `report` could call the history of an aborted run valid.
  if (saved.valid === 'valid' && (isAborted || saved.isAborted === true)) return undefined;
  const { exercised, causes, findings } = saved;
  const verdict = restoreEvidence(upgradeVerdict(saved.verdict));
  const rules =
    saved.exposure === undefined ? mapCustomSignatures(verdict) : new Map<string, string>();
  const upgrade = saved.exposure === undefined ? upgradeCause : omitFormerSignature;
  return {
    ...saved,
    verdict,
    faults: saved.faults.map(upgradeFaultCounts),
    ...(isAborted && { isAborted }),
    ...(exercised && { exercised: upgradeExercised(exercised) }),
    ...(causes && { causes: causes.map((cause) => upgrade(cause, rules)) }),
    ...(findings && { findings: findings.map((finding) => upgradeFinding(finding, rules)) }),
  };
}

function upgradeVerdict(saved: Verdict): Verdict {
  const { details, parts } = saved;
  const verdict = {
    ...saved,
    ...(details && { details: upgradeValues(details) }),
    ...(parts && { parts: parts.map(upgradeVerdict) }),
  };
  return verdict.valid === 'invalid' ? moveFactsToDetails(verdict) : verdict;
}

/** The summary of a violation could end with its counts, as in `(lost: 2, stale: 1)`, and then with its guarantee. */
function moveFactsToDetails(verdict: Verdict): Verdict {
  if (isCustom(verdict)) return verdict;
  const [summary = ''] = verdict.summary.split(/ \(guarantee checked: |; a weaker guarantee /u, 1);
  const worstKind = /\(([\w-]+): \d+(?:, [\w-]+: \d+)*\)$/u.exec(summary)?.[1];
  const guarantee = /\(guarantee checked: (.*?)\)(?:;|$)/u.exec(verdict.summary)?.[1];
  const facts = {
    ...(worstKind !== undefined && verdict.details?.[worstKind] !== undefined && { worstKind }),
    ...(guarantee !== undefined && { guarantee }),
  };
  const details = { ...facts, ...verdict.details };
  return { ...verdict, summary, ...(Object.keys(details).length > 0 && { details }) };
}

function isCustom(verdict: Verdict): boolean {
  return restoreEvidence({ ...verdict, parts: [] }).evidence?.kind === 'custom';
}

function upgradeExercised(saved: Omit<Exercised, 'obligations'>): Exercised {
  return { obligations: saved.notTried.map(parseUntried), ...saved };
}

/** Today's signatures, by those that were saved. */
type Signatures = ReadonlyMap<string, string>;

/** Until 0.4.0, the signature of a custom checker had only the beginning of its summary. */
function mapCustomSignatures(verdict: Verdict): Signatures {
  const inner = (verdict.parts ?? []).flatMap((part) => [...mapCustomSignatures(part)]);
  const signature = isCustom(verdict) ? getFailureSignature(verdict) : null;
  if (signature === null) return new Map(inner);
  return new Map([
    ...inner,
    [`${verdict.checker}: ${classifyMessage(verdict.summary)}`, signature],
  ]);
}

/** In 0.4.0 every violation was a bug, and saved commands such as `replay RUN#2` name them by number. */
function upgradeCause(cause: Cause, customSignatures: Signatures): Cause {
  const { violation } = cause;
  const custom = customSignatures.get(violation.signature);
  const isRule =
    violation.kind === 'anomaly' &&
    (custom !== undefined || ['invariants', 'logs', 'log-patterns'].includes(violation.checker));
  const signature = custom ?? violation.signature;
  return {
    ...cause,
    violation: { ...violation, signature, isIndependent: true, ...(isRule && { isRule }) },
  };
}

function omitFormerSignature(
  cause: Cause & { readonly violation: { readonly formerSignature?: string } },
): Cause {
  const { formerSignature: _, ...violation } = cause.violation;
  return { ...cause, violation };
}

function upgradeFinding(
  { formerCause: _, ...finding }: RunFinding & { readonly formerCause?: string },
  customSignatures: Signatures,
): RunFinding {
  return { ...finding, cause: customSignatures.get(finding.cause) ?? finding.cause };
}
