import { countMismatches } from '../../core/history/errors.ts';
import { type HistoryEvent, isFaultEvent } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';
import type { Topology } from '../../core/system/roles.ts';
import type { Results } from '../../core/run/run.ts';
import { type Finding, formatFinding } from '../../core/verdict/finding.ts';
import { listOtherFindings, listOwnWarnings } from '../../reports/findings.ts';
import type { FindingGroup, Outcome } from '../../core/run/campaign-summary.ts';
import { createNodeNamer, nameNodesInData } from '../../reports/node-names.ts';
import { type RunEvidence, digestRecord } from './run-evidence.ts';
import { exceptionsChecker } from '../../runner/verdict/exceptions.ts';
import { classifyException, classifyMessage } from '../../diagnosis/failure-kind.ts';
import {
  createUnexplainedBug,
  isCheckedInFull,
  listBugs,
  listDoubts,
} from '../../diagnosis/bugs/run-bugs.ts';
import { type DigestBug, digestBugs } from './bugs/digest-bugs.ts';
import { messageOf } from '../../core/failure.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { filterItems, isString } from '../../diagnosis/evidence/json.ts';
import { getLeadingFinding } from '../../diagnosis/findings.ts';
import { NotReady } from '../../runner/phases/readiness.ts';
import type { FirstRun } from '../shared/runs/second-run.ts';
import type { CoveredBlocks } from '../../core/simulation/code-coverage.ts';
import type { CallKindCoverage } from '../../core/simulation/storage-calls.ts';
import type { LongestRecovery, Waiver } from '../../core/verdict/waiver.ts';

/** Why a run that may have failed has no verdict. */
export type Gap = 'unrepeated-failure' | 'hang' | 'harness-error' | 'incomplete-run';

/** A finding that did not decide the outcome of its run, or a warning. */
export interface Remark extends Pick<FindingGroup, 'status' | 'kind'> {
  readonly reason: string;
  /** The signature of its excuse, by which runs are grouped. */
  readonly excuse?: string;
  /** Its excuse as the run has stated it. Absent if that is the same. */
  readonly statedExcuse?: string;
}

/** A summary of one run, small enough to keep for a million runs. */
export interface Digest extends RunEvidence {
  readonly outcome: Outcome;
  /** Absent if the run has a verdict, or merely proved too little. */
  readonly gap?: Gap;
  /** The failure signature, which is the same for all runs that fail in the same way. */
  readonly kind?: string;
  /** The full reason why the run is not valid. */
  readonly reason?: string;
  /** The bugs of a failed run, earliest first. Absent if they were not recorded, as for an aborted run. */
  readonly bugs?: readonly DigestBug[];
  /** Its doubts that a project can remember. Absent if there are none. */
  readonly doubts?: readonly DigestBug[];
  /** Set if a failed run still went through its plan and all of its checks. */
  readonly isCheckedInFull?: true;
  /** The stack trace of the exception. */
  readonly stack?: string;
  /** Absent if there are none. */
  readonly otherFindings?: readonly Remark[];
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  /**
   * The `fail` operations that were regular responses, such as a cas mismatch. Absent if they
   * were not counted.
   */
  readonly mismatch?: number;
  /** Number of operations invoked up to the violation. */
  readonly toViolation?: number;
  /** By fault: how many were injected, and how many of those had an effect. */
  readonly faults: Readonly<
    Record<string, { readonly injected: number; readonly effective: number }>
  >;
  /** See `Exercised`. */
  readonly longestRecovery?: LongestRecovery;
  readonly waived?: readonly Waiver[];
  readonly virtualMs: number;
  /** Number of simulator events. Together with the counts, it fingerprints the execution. */
  readonly events: number;
  /** The checksum of every byte that a simulated Go program sent or printed, with its time. */
  readonly checksum?: string;
  /** Present if a simulated program failed or caused a doubt. It is not part of the saved results. */
  readonly firstRun?: FirstRun;
  /** The coverage points that the nodes reached, if recorded. */
  readonly reached?: readonly string[];
  /** The blocks that a simulated Go program ran. */
  readonly covered?: CoveredBlocks;
  /** See `SimulationResult`. Absent if there are none. */
  readonly goals?: Readonly<Record<string, boolean>>;
  /** The program's files for which power loss could not be simulated. */
  readonly sparedFiles?: readonly string[];
  /** The kinds of storage calls that a simulated program made, and the faults that met them. */
  readonly storageCalls?: readonly CallKindCoverage[];
  /** Set if a mistake in the system file made the run inconclusive. */
  readonly concernsSystemFile?: true;
  /** Why no seed can have a verdict, for example because the program needs the real machine. */
  readonly endsCampaign?: string;
}

const maxReasonLength = 600;
const maxStackLength = 4000;

/** A completed run. `virtualNs` and `events` are 0 outside the simulator. */
export interface CompletedRun {
  readonly results: Results;
  readonly history: History;
  readonly virtualNs: number;
  readonly events: number;
  readonly reached?: readonly string[];
  /** Gives the nodes their names in the reason. Default: they keep their IDs. */
  readonly plan?: Topology;
}

/** Summarizes a completed run. `threw` is the stack trace of a node's exception, if any. */
export function createDigest(ended: CompletedRun, threw: string | null): Digest {
  const { results, virtualNs, events, history, reached } = ended;
  const { counts } = results.stats;
  const topology = ended.plan ?? { nodes: 0 };
  const nameNodes = createNodeNamer(topology);
  const faults = results.faults.map(({ fault, injected, effective }) => [
    fault,
    { injected, effective },
  ]);
  const otherFindings = listRemarks(ended, nameNodes);
  const { longestRecovery, waived, obligations = [] } = results.exercised ?? {};
  const format = (text: string): string => truncateReason(nameNodes(text));
  const doubts = digestBugs(listDoubts(results), history, format);
  const metrics = {
    ...(doubts.length > 0 && { doubts }),
    ...(otherFindings.length > 0 && { otherFindings }),
    ...counts,
    mismatch: countMismatches(results.stats),
    faults: Object.fromEntries(faults) as Digest['faults'],
    ...(longestRecovery && { longestRecovery: nameNodesInData(longestRecovery, topology) }),
    ...(waived && { waived }),
    ...nameNodesInData(digestRecord(obligations), topology),
    virtualMs: Math.round(virtualNs / 1e6),
    events,
    ...(reached === undefined ? {} : { reached }),
  };
  const failure = getLeadingFinding(results);
  if (failure !== undefined) {
    const bugs = digestBugs(listBugs(results), history, format);
    const found = { bugs, ...(isCheckedInFull(results) && { isCheckedInFull: true as const }) };
    if (failure.checker === exceptionsChecker && threw !== null)
      return { ...describeCrash(threw), ...found, ...metrics };
    const toViolation = countInvocations(history.events(), failure.atNs ?? Infinity);
    const reason = format(describeFailure(failure));
    return {
      outcome: 'invalid',
      kind: failure.signature,
      reason,
      ...found,
      ...metrics,
      toViolation,
    };
  }
  if (results.valid === 'valid') return { outcome: 'valid', ...metrics };
  return { outcome: 'unknown', ...describeUnknown(results, format), ...metrics };
}

/** A line of a campaign is too short for the name of the model before a counterexample. */
function describeFailure({ kind, summary, headline = summary, evidence }: Finding): string {
  if (evidence.kind === 'counterexamples') return evidence.failures[0]?.summary ?? summary;
  return kind === 'anomaly' ? summary : headline;
}

function describeUnknown(
  results: Results,
  format: (text: string) => string,
): Pick<Digest, 'kind' | 'reason' | 'gap' | 'concernsSystemFile'> {
  const mistake = findMistakeInSystemFile(results);
  if (mistake !== undefined) {
    const { signature: kind, summary } = mistake;
    return { gap: 'incomplete-run', kind, reason: format(summary), concernsSystemFile: true };
  }
  const doubt = results.findings?.find(({ status }) => status === 'doubt');
  if (doubt !== undefined)
    return { gap: 'incomplete-run', kind: doubt.signature, reason: format(formatFinding(doubt)) };
  // A run without a doubt only happened to exercise too little.
  return { kind: nameMissingEvidence(results.verdict), reason: format(results.reason) };
}

function nameMissingEvidence({ checker, parts = [] }: Verdict): string {
  const part = parts.find(({ valid }) => valid === 'unknown');
  const [condition] = filterItems(part?.details?.unmet, isString);
  return condition === undefined
    ? signatures.undecidedCheck(part?.checker ?? checker)
    : signatures.unmetCondition(condition);
}

/** Lists the bugs of a run. A failed run has at least one, also if only its kind of failure is known. */
export function listDigestBugs({ outcome, kind = '', bugs = [] }: Digest): readonly DigestBug[] {
  if (outcome !== 'invalid' && outcome !== 'crashed') return [];
  return bugs.length > 0 ? bugs : [createUnexplainedBug(kind)];
}

/** Lists everything of a run that a project can remember, in the order of the numbers in `RUN#2`. */
export function listDigestBugsAndDoubts(digest: Digest): readonly DigestBug[] {
  return [...listDigestBugs(digest), ...(digest.doubts ?? [])];
}

function findMistakeInSystemFile({
  verdict,
  warnings = [],
}: Results): Pick<Finding, 'signature' | 'summary'> | undefined {
  const part = verdict.parts?.find(({ details }) => details?.concernsSystemFile === true);
  if (part !== undefined)
    return { signature: signatures.undecidedCheck(part.checker), summary: part.summary };
  const warning = warnings.find(({ concernsSystemFile }) => concernsSystemFile);
  return warning && { signature: warning.signature ?? warning.summary, summary: warning.summary };
}

function listRemarks(ended: CompletedRun, nameNodes: (text: string) => string): Remark[] {
  const { results } = ended;
  const findings = listOtherFindings(results).map((finding) => ({
    status: finding.status,
    kind: finding.signature,
    reason: formatFinding(finding),
    ...(finding.status === 'excused' && describeExcuse(finding, nameNodes)),
  }));
  const warnings = listOwnWarnings(results).map(({ summary, signature = summary, log }) => ({
    status: 'warning' as const,
    kind: signature,
    reason: [summary, ...log.slice(0, 1)].join(': '),
  }));
  const kinds = Map.groupBy([...findings, ...warnings], ({ status, kind, excuse }: Remark) =>
    [status, kind, excuse].join(' '),
  );
  return [...kinds.values()]
    .flatMap((group) => group.slice(0, 1))
    .map((each) => ({ ...each, reason: truncateReason(nameNodes(each.reason)) }));
}

function describeExcuse(
  { excuse, excuseSignature }: Extract<Finding, { status: 'excused' }>,
  nameNodes: (text: string) => string,
): Pick<Remark, 'excuse' | 'statedExcuse'> {
  return excuseSignature === undefined
    ? { excuse }
    : { excuse: excuseSignature, statedExcuse: truncateReason(nameNodes(excuse)) };
}

const emptyMetrics = { ok: 0, fail: 0, info: 0, faults: {}, virtualMs: 0, events: 0 } as const;

/** Summarizes a run that was aborted after a node's exception. */
export function createCrashDigest(stack: string): Digest {
  return { ...describeCrash(stack), ...emptyMetrics };
}

/** Summarizes a failure that its seed did not repeat. */
export function createNondeterminismDigest(failure: Digest, divergence: string): Digest {
  const {
    stack: _stack,
    toViolation: _toViolation,
    otherFindings: _others,
    firstRun: _first,
    bugs: _bugs,
    doubts: _doubts,
    ...metrics
  } = failure;
  const kind = 'not deterministic: a seed failed, and then ran differently';
  const reason = truncateReason(`${kind}; ${divergence}`);
  return { ...metrics, outcome: 'unknown', gap: 'unrepeated-failure', kind, reason };
}

/** Summarizes an unfinished run in which something looks wrong. */
export function createSuspicionDigest(summary: string): Digest {
  const reason = truncateReason(summary);
  return { outcome: 'unknown', kind: signatures.unconfirmed, reason, ...emptyMetrics };
}

/** Summarizes a run that exceeded its deadline. */
export function createTimeoutDigest(deadlineMs: number): Digest {
  const reason = `the run did not end within ${deadlineMs / 1000} s of CPU time`;
  return { outcome: 'unknown', gap: 'hang', kind: reason, reason, ...emptyMetrics };
}

/**
 * Summarizes a run that could not complete because of an error in the harness or the environment.
 */
export function createHarnessErrorDigest(error: unknown): Digest {
  const reason = messageOf(error);
  // If the nodes never became ready, the stack only shows where dtest waited.
  const stack = error instanceof Error && !(error instanceof NotReady) ? error.stack : undefined;
  return {
    outcome: 'unknown',
    gap: 'harness-error',
    kind: classifyMessage(reason),
    reason: truncateReason(reason),
    ...(stack !== undefined && { stack: stack.slice(0, maxStackLength) }),
    ...emptyMetrics,
  };
}

function describeCrash(text: string): Pick<Digest, 'outcome' | 'kind' | 'reason' | 'stack'> {
  const [first = text] = text.split('\n');
  return {
    outcome: 'crashed',
    kind: classifyException(text),
    reason: truncateReason(first),
    stack: text.slice(0, maxStackLength),
  };
}

function truncateReason(text: string): string {
  return text.length > maxReasonLength ? `${text.slice(0, maxReasonLength)}…` : text;
}

function countInvocations(events: Iterable<HistoryEvent>, timeNs: number): number {
  let begun = 0;
  for (const event of events) {
    if (event.timeNs > timeNs) break;
    if (!isFaultEvent(event) && event.phase === 'invoke') begun++;
  }
  return begun;
}
