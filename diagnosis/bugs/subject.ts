// A run may show several bugs. Its headline, its witness and its story are about one of them, its subject:
// the earliest, or the one that a replay follows. The first of the run's findings belongs to that bug.
import { type Json, isObject } from '../../core/json.ts';
import type { Results } from '../../core/run/run.ts';
import type { BugIdentity } from '../../core/verdict/bug.ts';
import type { Cause } from '../../core/verdict/cause.ts';
import type { Finding } from '../../core/verdict/finding.ts';
import { compareFindings } from '../precedence.ts';
import { identifyCause, isSameBug } from './identity.ts';
import { type Judged, listBugs } from './run-bugs.ts';

type Facts = Readonly<Record<string, Json>>;

/** Returns the earliest cause of the bug that a replay has followed, if the run is one and shows it. */
export function findFollowedCause(
  { causes = [] }: Pick<Results, 'causes'>,
  facts: Facts = {},
): Cause | undefined {
  if (!isObject(facts.followedBug)) return undefined;
  const followed = { identity: facts.followedBug as unknown as BugIdentity };
  return causes.find((each) => isSameBug(followed, identifyCause(each)));
}

/** Returns the place of the subject among the bugs of a run, from 1. */
export function findLeadingBugNumber({
  results,
  facts,
}: {
  readonly results: Judged;
  readonly facts?: Facts | undefined;
}): number {
  const followed = findFollowedCause(results, facts);
  const at = followed && listBugs(results).findIndex(({ cause }) => cause === followed);
  return 1 + Math.max(0, at ?? 0);
}

/**
 * Orders the findings of a run for the bug with this cause. One of its consequences comes first if it says
 * more, as a lost write does after the report of a detector.
 */
export function leadWith<Each extends Finding>(
  results: Omit<Judged, 'findings'> & { readonly findings: readonly Each[] },
  cause: Cause,
): readonly Each[] {
  const { consequences = [] } = listBugs(results).find((bug) => bug.cause === cause) ?? {};
  const signatures = [cause.violation.signature, ...consequences];
  const [leading] = results.findings
    .filter(({ status, signature }) => status === 'violation' && signatures.includes(signature))
    .toSorted(compareFindings);
  const others = results.findings.filter((each) => each !== leading);
  return leading === undefined ? others : [leading, ...others];
}
