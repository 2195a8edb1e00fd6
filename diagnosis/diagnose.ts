// The one pass over the findings of a run. It orders them, links each violation to its cause and to its
// consequences, and chooses the subject. Whatever is said about the run is derived from its result.
import type { Results } from '../core/run/run.ts';
import type { Cause, CauseViolation } from '../core/verdict/cause.ts';
import type { Finding } from '../core/verdict/finding.ts';
import { listBugs } from './bugs/run-bugs.ts';
import { findFollowedCause, leadWith } from './bugs/subject.ts';
import { findCauses } from './causes.ts';
import { compareFindings } from './precedence.ts';
import type { Records } from './scene.ts';

/** What the findings of a run mean together. */
export interface Diagnosis {
  /** The violations come first, beginning with one of the subject. */
  readonly findings: readonly Finding[];
  /** Absent unless the run is invalid, and if its records were not understood. */
  readonly causes?: readonly Cause[];
  /** The violation with which the subject began, unless the first finding is that one. */
  readonly origin?: CauseViolation;
}

export interface DiagnosisRecords extends Records {
  readonly results: Pick<Results, 'verdict' | 'stats' | 'exercised'> & {
    readonly findings: readonly Finding[];
  };
}

export function diagnose(records: DiagnosisRecords): Diagnosis {
  const { verdict, findings: given } = records.results;
  const { violation = [], doubt = [], excused = [] } = Object.groupBy(given, (each) => each.status);
  const findings = [...violation.toSorted(compareFindings), ...doubt, ...excused];
  const causes = findCauses({ ...records, results: { ...records.results, findings } });
  if (causes === undefined) return { findings };

  const judged = { valid: verdict.valid, verdict, findings, causes };
  const bugs = listBugs(judged);
  const subject = findFollowedCause(judged, records.facts) ?? bugs[0]?.cause;
  if (subject === undefined) return { findings, causes };
  const ordered = leadWith(judged, subject);
  // The violation that a finding quotes has its signature as its ID.
  const isBug = bugs.some(({ cause }) => cause?.violation.id === ordered[0]?.signature);
  return { findings: ordered, causes, ...(!isBug && { origin: subject.violation }) };
}
