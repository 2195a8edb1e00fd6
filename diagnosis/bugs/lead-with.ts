// A run may show several bugs, but its headline, its witness and its story are about the first invalid part of
// its verdict. This puts the part of a chosen bug there.
import { type Json, isObject } from '../../core/json.ts';
import type { Results } from '../../core/run/run.ts';
import { attachEvidence } from '../../core/verdict/attach-evidence.ts';
import type { BugIdentity } from '../../core/verdict/bug.ts';
import type { Cause } from '../../core/verdict/cause.ts';
import type { RunFinding } from '../../core/verdict/finding.ts';
import { type Verdict, hasPart } from '../../core/verdict/verdict.ts';
import { getVerdictEvidence } from '../evidence/derive-evidence.ts';
import { listInvalidParts } from '../evidence/witness.ts';
import { getFailureSignature } from '../failure-kind.ts';
import { identifyCause, isSameBug } from './identity.ts';
import { type Judged, listBugs } from './run-bugs.ts';

type Told = Pick<Results, 'verdict'> & Partial<Pick<Results, 'reason' | 'findings' | 'causes'>>;

interface LedRun {
  readonly results: Judged;
  readonly facts?: Readonly<Record<string, Json>> | undefined;
}

/** Returns the earliest cause of the bug that a replay has followed, if the run is one and shows it. */
export function findFollowedCause(
  { causes = [] }: Told,
  facts: Readonly<Record<string, Json>> = {},
): Cause | undefined {
  if (!isObject(facts.followedBug)) return undefined;
  const followed = { identity: facts.followedBug as unknown as BugIdentity };
  return causes.find((each) => isSameBug(followed, identifyCause(each)));
}

/** Returns the place of the bug that the verdict of a run is about, from 1. */
export function findLeadingBugNumber({ results, facts }: LedRun): number {
  const followed = findFollowedCause(results, facts);
  const at = followed && listBugs(results).findIndex(({ cause }) => cause === followed);
  return 1 + Math.max(0, at ?? 0);
}

/**
 * Returns results that begin with the violation of one of their causes, or the same results if its part is
 * already the first. The ID of a violation is its position, so the causes of new results have none.
 */
export function leadWith<Shown extends Told>(results: Shown, cause: Cause): Shown {
  const { verdict: earlier, findings = [], causes = [] } = results;
  const part = findPart(results, cause);
  if (part === undefined || part === listInvalidParts(earlier)[0]) return results;
  const verdict = moveToFront(earlier, part);
  const { signature } = cause.violation;
  // A checker has one finding, which names the first of its violations.
  const former = earlier.parts?.find((each) => each !== part && hasPart(each, part));
  const renamed = findings.map((each) =>
    former !== undefined && each.cause === getFailureSignature(former)
      ? { ...each, cause: signature, summary: part.summary }
      : each,
  );
  const isLater = (each: RunFinding): number => Number(each.cause !== signature);
  return {
    ...results,
    verdict,
    reason: verdict.summary,
    findings: renamed.toSorted((one, other) => isLater(one) - isLater(other)),
    causes: causes.map(({ violation: { id: _, ...violation }, ...each }) => ({
      ...each,
      violation,
    })),
  };
}

function findPart({ verdict, findings = [] }: Told, { violation }: Cause): Verdict | undefined {
  const parts = listInvalidParts(verdict);
  const finding = findings.find(({ cause }) => cause === violation.id);
  if (finding === undefined) return parts.find((_, at) => violation.id?.startsWith(`${at}.`));
  return (
    parts.find((part) => getVerdictEvidence(part).cause === finding.cause) ?? createPart(finding)
  );
}

/** The verdicts on crashes and on logs are about only the first of their findings. */
function createPart(finding: RunFinding): Verdict | undefined {
  const { kind, cause, summary, node, atNs, log = [], stack, report } = finding;
  if (kind === 'logged-failure') {
    return attachEvidence(
      { checker: report === undefined ? 'log-patterns' : 'detectors', valid: 'invalid', summary },
      { kind: 'statement', cause, site: { anomaly: report?.kind, node, atNs } },
    );
  }
  if (kind !== 'crash') return undefined;
  return attachEvidence(
    { checker: 'crashes', valid: 'invalid', summary: `node crash: ${summary}` },
    {
      kind: 'crashes',
      cause,
      crashes: [{ cause: '', summary, log, atNs: atNs ?? null, ...(stack && { stack }) }],
      site: { anomaly: 'node crash', node, atNs },
    },
  );
}

function moveToFront(verdict: Verdict, part: Verdict): Verdict {
  if (verdict === part) return part;
  const { parts = [] } = verdict;
  const branch = parts.find((each) => hasPart(each, part)) ?? part;
  const others = parts.filter((each) => each !== branch);
  return { ...verdict, summary: part.summary, parts: [moveToFront(branch, part), ...others] };
}
