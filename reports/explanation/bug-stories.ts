// Gives each bug of a run a story of its own, so that a campaign can tell any of them from that run.
import { findLeadingBugNumber, leadWith } from '../../diagnosis/bugs/subject.ts';
import { type Judged, listBugs } from '../../diagnosis/bugs/run-bugs.ts';
import { listViolationFindings } from '../../diagnosis/findings.ts';
import type { Records } from '../../diagnosis/scene.ts';
import { explain } from './explain.ts';
import type { Explanation, OtherBugStory } from './explanation.ts';

/** Each story takes several passes through the history, and a detector may report dozens of bugs. */
const maxStories = 10;

/** Explains the verdict of a run, and its other bugs. Returns null unless the run is invalid. */
export function explainBugs(records: Records & { readonly results: Judged }): Explanation | null {
  const explanation = explain(records);
  const { rule: _, results, facts, ...shared } = records;
  const findings = results.findings ?? listViolationFindings(results);
  const bugs = listBugs(results).slice(0, maxStories);
  const leading = findLeadingBugNumber(records);
  const otherBugs = bugs.flatMap((bug, at): OtherBugStory | [] => {
    if (at + 1 === leading || bug.cause === undefined) return [];
    const story = explain({
      ...shared,
      results: { ...results, findings: leadWith({ ...results, findings }, bug.cause) },
      facts: { ...facts, followedBug: { ...bug.identity } },
    });
    const headline = bug.cause.violation.summary;
    return story === null ? [] : { ...story, headline, bugNumber: at + 1 };
  });
  return explanation && { ...explanation, ...(otherBugs.length > 0 && { otherBugs }) };
}
