// Decides what each observation means. Every excuse that appears in a result is in this file, and
// docs/verdicts.md says what users can declare. runner/verdict/README.md lists the few
// events that observers leave out by rules of their own.
//
// An excuse needs a recorded cause that came before the observation, and that can have led to it.
// This guarantees that a later fault never removes a violation: if an assertion fails at 2 s and
// `corrupt` damages a file at 5 s, the assertion still counts. If the order or the connection is
// unknown, the result is a doubt, which names the declaration that would decide it.

import type { Judgment } from '../../core/verdict/finding.ts';
import type { Nemesis } from '../../core/faults/nemesis.ts';
import { blameGaps } from '../../core/simulation/simulator-limits.ts';
import { classifyMessage } from '../../diagnosis/failure-kind.ts';
import type { FaultWindow } from '../faults/fault-windows.ts';
import { findSignal, reportsBusError } from '../logs/defects.ts';
import { findExpectedExit } from './expected-exits.ts';
import type {
  Circumstances,
  Declarations,
  Divergence,
  LateRecovery,
  Observation,
  Outage,
  OutageAfterDiskError,
  OutageOccasion,
  OutageScope,
  ProcessFailure,
  ServiceFailure,
  TwoLeaders,
  UnendedOutage,
} from './observation.ts';
import type { Exemption } from '../waivers.ts';
import { getNodeKind } from '../../core/cluster/world-traits.ts';
import { createTraits } from '../../core/system/defaults.ts';

const violation: Judgment = { status: 'violation' };
const doubt = (remedy: string): Judgment => ({ status: 'doubt', remedy });
/** An event with a time or another particular needs a `signature`, by which a campaign groups its runs. */
const excuse = (event: string, signature?: string): Judgment => ({
  status: 'excused',
  excuse: event,
  ...(signature !== undefined && { excuseSignature: signature }),
});

const noCircumstances: Circumstances = {
  plan: { world: 'local', settings: {} },
  system: { traits: createTraits() },
  nemeses: new Map(),
  windows: [],
};

/** Decides whether an observation is a violation, a doubt, or excused by something that occurred. */
export function judge(seen: Observation, circumstances: Circumstances = noCircumstances): Judgment {
  switch (seen.kind) {
    case 'anomaly':
      return violation;
    case 'incomplete-check':
      return { status: 'doubt' };
    case 'false-mismatch':
      return excuse('its response can also mean a refusal');
    case 'unparsed-read':
      return doubt('if that response means an error or no value, add a rule `fail` or `absent`');
    case 'endless-shutdown':
      // Some programs drain for many minutes, or ignore the signal on purpose.
      return doubt('if it is meant to run on, use --nemesis all,-stop');
    case 'service-exit':
      return judgeServiceExit(seen, circumstances);
    case 'exception':
      return excuseByLostData(seen, circumstances) ?? violation;
    case 'crash':
    case 'logged-failure':
      return allowForGaps(seen, judgeProcessFailure(seen, circumstances));
    case 'two-leaders':
      return excuseByLostData(seen, circumstances) ?? judgeTwoLeaders(seen, circumstances);
    case 'diverged-replicas':
      return excuseByLostData(seen, circumstances) ?? judgeDivergence(seen, circumstances);
    case 'outage':
      return judgeOutage(seen, circumstances);
    case 'possible-consequence':
      // dtest restarts a node after a crash, which a real machine might never have needed.
      return seen.latestNs < seen.crashNs ? violation : doubt('the crash may be the reason');
    case 'failed-start':
      // One node may hang at a gap, and its peers then fail because they cannot join.
      return doubt(blameGaps(seen.gaps));
  }
}

/** What would excuse a crash also excuses a defect that the process has survived. Nothing makes it more than a doubt. */
export function judgeSurvivedDefect(seen: ProcessFailure, circumstances: Circumstances): Judgment {
  const judgment = judge(seen, circumstances);
  return judgment.status === 'violation'
    ? doubt('declare its text in `logViolations` if it is a bug, or else in `expectedExits`')
    : judgment;
}

/** Only nodes are under test, so this is never a violation. But the run may have tested another system than was meant. */
function judgeServiceExit(
  { code, atNs, isOptional }: ServiceFailure,
  { windows }: Circumstances,
): Judgment {
  if (code === 0)
    return doubt(
      'it may have changed the data during the test; if it is a job, let it depend on a node, and raise `startTimeoutMs`',
    );
  if (isOptional) return excuse('the project declares it as optional');
  const fault = windows.findLast(
    ({ activeNs, beginNs }) => activeNs !== undefined && beginNs <= atNs,
  );
  return fault === undefined
    ? doubt('if the test does not need it, give it `profiles` in the Compose file')
    : excuse(
        `it followed ${nameFault(fault)}, and only nodes must survive faults`,
        `after ${fault.fault}`,
      );
}

/**
 * Whether the end of a process is no finding at all: an exit that dtest has asked for, or the abort
 * of a child, which is for its parent to handle.
 */
export function isRoutine(seen: ProcessFailure): boolean {
  if (seen.isChild === true) return seen.manner !== 'defect' && listNewGaps(seen).length === 0;
  return seen.wasStopping === true && seen.manner === 'exit';
}

/**
 * Judges a crash or a logged failure. Each earlier fault, and the state of the process itself, may
 * offer an explanation. One excuse is enough, and otherwise one doubt keeps the failure from being
 * a violation.
 *
 * A defect, such as a null dereference, gets fewer explanations than a deliberate exit. A failed
 * sync explains why a program gives up, but a defect after it is a bug in the handling of that
 * error. Nor does a failed call explain every exit: see `hasGivenUpOnCall`.
 */
function judgeProcessFailure(seen: ProcessFailure, circumstances: Circumstances): Judgment {
  const expected = findExpectedExit(seen, circumstances);
  if (expected !== undefined) return excuse(`"${expected}" is declared as an expected exit`);
  const judgments = [
    ...listFaults(circumstances, seen.latestNs).map((fault) =>
      requireOrder(seen, fault, explainByFault(seen, fault, circumstances)),
    ),
    seen.manner === 'defect' ? undefined : explainByProcess(seen, circumstances),
  ].filter((judgment) => judgment !== undefined);
  const explained = judgments.find(({ status }) => status === 'excused') ?? judgments.at(-1);
  if (explained !== undefined) return explained;
  if (seen.interference !== undefined) return doubt(seen.interference);
  if (seen.code === 0 && seen.manner === 'exit' && circumstances.system.traits.mayBeAskedToExit)
    return doubt('if a request is meant to shut it down, list that in `api.without`');
  return seen.wasNotRetried === true && seen.manner !== 'defect'
    ? doubt('dtest run shows whether it starts later')
    : violation;
}

/** A fault that may have begun only after a failure is no excuse for it. */
function requireOrder(
  { earliestNs }: ProcessFailure,
  fault: InjectedFault,
  judgment: Judgment | undefined,
): Judgment | undefined {
  if (judgment?.status !== 'excused' || fault.beginNs <= earliestNs) return judgment;
  return doubt(`dtest cannot tell whether that came before ${nameFault(fault)}; ${advise(fault)}`);
}

/** Returns undefined if the fault cannot be the reason for the failure. */
function explainByFault(
  seen: ProcessFailure,
  fault: InjectedFault,
  { plan }: Circumstances,
): Judgment | undefined {
  const { effects = {}, requires = {}, variant = '', activeNs = 0, healNs = Infinity } = fault;
  // After a node has lost synced data, its peers may detect the contradiction, or trip over it.
  if (destroysData(fault)) return excuse(describeAssumption(fault), `outside ${fault.fault}`);
  const ranUnderFault = (seen.startNs ?? -Infinity) < healNs;
  const undecided = doubt(`${nameFault(fault)} may be the reason; ${advise(fault)}`);
  const isOfDisk = requires.changes === 'disk';
  const mayFailCalls =
    fault.targets.includes(seen.node) &&
    effects.mayCrashNodes === true &&
    effects.delayingVariants?.includes(variant) !== true &&
    // The simulator records each call that a disk fails, which is better evidence.
    !(isOfDisk && getNodeKind(plan) === 'program');
  if (seen.manner === 'defect') {
    // Linux reports an I/O error in a mapped file with this signal.
    const isBusError = findSignal(seen) === 'SIGBUS' || seen.lines.some(reportsBusError);
    return mayFailCalls && isOfDisk && isBusError ? undecided : undefined;
  }
  // Some systems stop when they notice that clocks disagree.
  if (requires.changes === 'wall-clock') return ranUnderFault ? undecided : undefined;
  // To tear a write, dtest makes the bundled node server exit in the middle of it.
  const isTearing = isOfDisk && variant === 'torn' && getNodeKind(plan) !== 'program';
  if (isTearing && fault.targets.includes(seen.node) && seen.latestNs <= activeNs)
    return excuse(`${nameFault(fault)} ended it in the middle of a write`, 'torn write');
  if (!mayFailCalls) return undefined;
  // dtest cannot see the calls of a real process, so any exit during the fault may have followed one.
  const mayBeImmediate = seen.manner === 'exit' && seen.latestNs <= fault.endNs;
  if (ranUnderFault && isOfDisk && seen.namesDiskError !== true && !mayBeImmediate)
    return doubtUnnamedError(`it ran under ${nameFault(fault)}`);
  if (ranUnderFault) return excuse(`it ran under ${nameFault(fault)}`, `under ${fault.fault}`);
  // A real file system may go on failing calls after the fault, and dtest cannot see them.
  return isOfDisk ? undecided : undefined;
}

/** A program may give up after a failed call, or if it cannot start. */
function explainByProcess(
  seen: ProcessFailure,
  circumstances: Circumstances,
): Judgment | undefined {
  const { startObstacle, hasPanickedInService } = seen;
  const failedCall = mustSurviveDisk(circumstances) ? undefined : seen.failedCall;
  if (failedCall !== undefined) {
    const event = `${failedCall} in this process`;
    if (hasGivenUpOnCall(seen)) return excuse(event, classifyMessage(failedCall));
    if (seen.manner !== 'exit' || startObstacle === undefined) return doubtUnnamedError(event);
  }
  if (startObstacle === undefined) return undefined;
  return hasPanickedInService === true
    ? doubt(
        'it had just started; if it refuses to start in this way, declare that in `expectedExits`',
      )
    : excuse(startObstacle, 'obstacle at the start');
}

/**
 * Whether an end answers a failed call, and not a state that the handling of that call has damaged.
 * Unless its last message names the error, it must come before further work. An orderly exit may
 * clean up first. An abort may also be a failed check, so it needs the error in the lines before it.
 */
function hasGivenUpOnCall(seen: ProcessFailure): boolean {
  if (seen.namesDiskError === true) return true;
  if (seen.manner === 'exit') return seen.workAfterFailedCall !== 'service';
  return seen.followsDiskError === true && seen.workAfterFailedCall === undefined;
}

function doubtUnnamedError(event: string): Judgment {
  return doubt(
    `${event}, but its last message does not name that error, so this may be a bug in its handling; ${advise({ fault: 'disk' })}`,
  );
}

export function mustSurviveDisk({ system }: Declarations): boolean {
  return system.traits.mustSurvive.includes('disk');
}

function advise({ fault }: Pick<FaultWindow, 'fault'>): string {
  return `declare the failure in \`expectedExits\`, or set \`mustSurvive: ['${fault}']\``;
}

/**
 * Lists the gaps of the simulator that may be the cause of a failure. A program that has met a gap
 * and then passed the baseline has shown that it can do without that feature.
 */
export function listNewGaps({
  gaps = [],
  latestNs = Infinity,
}: Pick<ProcessFailure, 'gaps'> & { readonly latestNs?: number }): string[] {
  // The times of log lines are rounded to microseconds. Without the margin, a gap could seem to
  // come after the line that it caused.
  const met = gaps.filter(({ isOutlived, atNs }) => !isOutlived && atNs <= latestNs + 2000);
  return [...new Set(met.map(({ what }) => what))].toReversed();
}

/** Turns a judgment other than an excuse into a doubt if the simulator may be to blame. */
function allowForGaps(
  seen: ProcessFailure | UnendedOutage | OutageAfterDiskError,
  judgment: Judgment,
): Judgment {
  const gaps = listNewGaps(seen);
  return judgment.status === 'excused' || gaps.length === 0 ? judgment : doubt(blameGaps(gaps));
}

/** A node that has forgotten a vote or an entry can mislead any other node. */
function excuseByLostData(
  { atNs, wasMemoryLost }: Pick<Divergence, 'atNs' | 'wasMemoryLost'>,
  circumstances: Circumstances,
): Judgment | undefined {
  const fault = listFaults(circumstances, atNs).find(
    (each) => destroysData(each) || (each.changedFiles ?? 0) > 0,
  );
  if (fault !== undefined) return excuse(describeAssumption(fault), `outside ${fault.fault}`);
  return wasMemoryLost ? excuse('a node had restarted, and the nodes store no data') : undefined;
}

/**
 * Judges two claims to lead one term. Many programs read their role and their term without a common
 * lock, so a deposed leader may report its old role with the new term. Unless the system declares
 * terms of elections, the claims are a violation only if such a lag cannot explain them.
 */
function judgeTwoLeaders(seen: TwoLeaders, { system }: Circumstances): Judgment {
  const { hasCommitted, areClaimsNew, signOfLag } = seen;
  const declared = system.traits.leaderReports?.term;
  if (declared === 'election') return violation;
  if (hasCommitted && (areClaimsNew || declared === 'last-entry')) return violation;
  if (!hasCommitted && signOfLag !== undefined) return excuse(signOfLag, 'lagging report');
  return doubt(
    "declare what the term is with `leaderReports: { term: 'election' }`, 'last-entry' or 'approximate'",
  );
}

/**
 * Judges two hashes at one applied index. A hash may lag behind the index that is reported with it,
 * but not in an idle cluster.
 */
function judgeDivergence(
  { isLasting, signOfLag }: Divergence,
  { system }: Circumstances,
): Judgment {
  if (isLasting || system.traits.leaderReports?.hash === 'exact') return violation;
  if (signOfLag !== undefined) return excuse(signOfLag, 'lagging report');
  return doubt(
    "declare whether the hash is read together with its index, with `leaderReports: { hash: 'exact' }` or 'approximate'",
  );
}

function judgeOutage(seen: Outage, circumstances: Circumstances): Judgment {
  switch (seen.form) {
    case 'idle-lag':
      return excuse('it caught up once clients wrote again, and some systems replicate only then');
    case 'isolated-leader':
      // Some systems rather wait than risk two leaders, unless a refused connection proves a crash.
      return doubt(
        'if it needs longer, set `recoveryTimeoutMs`; if it is meant to wait, use --nemesis all,-partition,-ambush',
      );
    case 'after-disk-error':
      return allowForGaps(seen, judgeOutageAfterDiskError(seen, circumstances));
    case 'late-recovery':
      return judgeLateRecovery(seen, circumstances);
    case 'standstill':
    case 'after-healing':
    case 'after-stop':
    case 'after-handover':
      return allowForGaps(seen, judgeUnendedOutage(seen, circumstances));
  }
}

/** Says why a node may stay down from now on, in words without times. */
export function findExemptionToStayDown(circumstances: Circumstances): Exemption | undefined {
  const faults = listFaults(circumstances, Infinity);
  if (findReasonToStayDown(faults, circumstances) === undefined) return undefined;
  const { fault } = faults.find(destroysData) ?? {};
  if (fault === undefined)
    return { reason: 'the system declares `needsOperator`', remedy: 'remove that declaration' };
  return {
    reason: `the fault "${fault}" is outside the system's assumptions`,
    remedy: `set \`mustSurvive: ['${fault}']\``,
  };
}

/** Returns the excuse that a node would have for staying down from now on. */
export function findExcuseToStayDown(circumstances: Circumstances): string | undefined {
  return findReasonToStayDown(listFaults(circumstances, Infinity), circumstances);
}

const doubtSlowMachine = doubt('only --world sim can rule out a slow machine as the reason');

/** Only a process that answers with errors has shown that it stopped on purpose. */
function judgeOutageAfterDiskError(
  { failedCall, responses, wasRestarted, isDeadlock }: OutageAfterDiskError,
  circumstances: Circumstances,
): Judgment {
  const hasGivenUp = responses === 'errors' && !mustSurviveDisk(circumstances);
  if (hasGivenUp)
    return wasRestarted
      ? excuse(`${failedCall} in its process`, classifyMessage(failedCall))
      : doubt('if it needs a restart then, add kill to --nemesis');
  const reason = findExcuseToStayDown(circumstances);
  if (reason !== undefined) return excuse(reason, 'may stay down');
  if (isDeadlock === true) return violation;
  return doubt(
    "if it stops on purpose, let it exit or answer with an error; `mustSurvive: ['disk']` makes this a violation",
  );
}

function judgeLateRecovery(seen: LateRecovery, circumstances: Circumstances): Judgment {
  const faults = listFaults(circumstances, Infinity);
  const explained = explainStayingDown(seen.scope, faults, circumstances);
  if (explained !== undefined) return explained;
  if (!seen.isDeclared) return doubt('set `recoveryTimeoutMs` to the time that it may take');
  // A cluster that recovers late needed no restart, so nothing shows that the call is the reason.
  if (seen.failedCall !== undefined && !mustSurviveDisk(circumstances))
    return doubt(
      `${seen.failedCall}, which may be the reason; raise \`recoveryTimeoutMs\`, or set \`mustSurvive: ['disk']\``,
    );
  if (!seen.isSimulated) return doubtSlowMachine;
  return doubtClockJump(faults) ?? violation;
}

/**
 * An outage is a violation only if nothing explains it and it has outlasted the whole wait in
 * virtual time. On real processes, an overloaded machine looks the same as a cluster that hangs.
 */
function judgeUnendedOutage(seen: UnendedOutage, circumstances: Circumstances): Judgment {
  const sinceNs = seen.form === 'after-healing' ? seen.sinceNs : undefined;
  const faults = listFaults(circumstances, sinceNs ?? Infinity);
  const explained = explainStayingDown(seen.scope, faults, circumstances);
  if (explained !== undefined) return explained;
  if (seen.wait !== 'outlasted')
    return seen.form === 'standstill'
      ? doubtSlowMachine
      : doubt('if the system needs longer, set `recoveryTimeoutMs` in its file');
  const ofClock = seen.isDeadlock === true ? undefined : doubtClockJump(faults);
  return doubtDemand(seen) ?? ofClock ?? violation;
}

/** Returns a doubt if dtest may have asked for more than the system claims. */
function doubtDemand(occasion: OutageOccasion): Judgment | undefined {
  switch (occasion.form) {
    case 'standstill':
    case 'after-healing':
      return undefined;
    case 'after-handover':
      // A majority that does not serve even after a restart may no longer be one, by the system's own
      // rules. But a bug that is stored on disk looks the same, so the cut is no excuse.
      if (occasion.hasServedAfterRestart) return undefined;
      return doubt(
        'if the system changes its own members, or has nodes that do not vote, use --nemesis all,-ambush:handover',
      );
    case 'after-stop':
      if (occasion.isFailoverUnclear)
        return doubt("if the system fails over, declare `leaderReports: { term: 'election' }`");
      // The restart between the two stops may also have cured a bug, so the second one is no excuse.
      if (occasion.hasSurvivedLaterStop !== true) return undefined;
      return doubt(
        'it survived the same stop later; if a node votes only some time after its return, let `ready` wait for that',
      );
  }
}

/** A timer may have been set while the clock was wrong. */
function doubtClockJump(faults: readonly InjectedFault[]): Judgment | undefined {
  const jump = faults.find((fault) => fault.assumption !== undefined && isOfClock(fault));
  if (jump === undefined) return undefined;
  return doubt(`${nameFault(jump)} may be the reason; set \`mustSurvive: ['${jump.fault}']\``);
}

/** A reason to stay down excuses a node, but not the whole cluster. */
function explainStayingDown(
  scope: OutageScope,
  faults: readonly InjectedFault[],
  circumstances: Circumstances,
): Judgment | undefined {
  const reason = findReasonToStayDown(faults, circumstances);
  if (reason === undefined) return undefined;
  return scope === 'node'
    ? excuse(reason, 'may stay down')
    : doubt(`${reason}, so this may be intended`);
}

function findReasonToStayDown(
  faults: readonly InjectedFault[],
  { system }: Circumstances,
): string | undefined {
  const destructive = faults.find(destroysData);
  if (destructive !== undefined) return describeAssumption(destructive);
  const last = faults.at(-1);
  return last !== undefined && system.traits.needsOperator
    ? `it followed ${nameFault(last)}, and the system declares \`needsOperator\``
    : undefined;
}

interface InjectedFault extends FaultWindow {
  readonly effects: Nemesis['effects'];
  readonly requires: Nemesis['requires'];
  /** What it does that the system may assume never to happen, as a clause. */
  readonly assumption: string | undefined;
}

/** Lists the faults that took effect by this time, except those that the system must survive. */
function listFaults(
  { plan, system, nemeses, windows }: Circumstances,
  untilNs: number,
): InjectedFault[] {
  return windows.flatMap((window) => {
    const { fault, activeNs, healNs, hasChangedFilesAtEnd } = window;
    const beginNs = (hasChangedFilesAtEnd === true ? healNs : undefined) ?? window.beginNs;
    if (activeNs === undefined || beginNs > untilNs) return [];
    if (system.traits.mustSurvive.includes(fault)) return [];
    const { effects, requires } = nemeses.get(fault) ?? {};
    const assumption =
      effects?.violatesAssumption ??
      system.constraints?.violatedAssumption?.(fault, plan.settings) ??
      undefined;
    return { ...window, beginNs, effects, requires, assumption };
  });
}

/** A wrong clock is the one fault outside a system's assumptions that is known to leave its data intact. */
function isOfClock({ requires }: InjectedFault): boolean {
  return requires?.changes === 'clock' || requires?.changes === 'wall-clock';
}

/** A fault on files counts only if it changed some. Of any other, dtest has only the declaration. */
function destroysData(fault: InjectedFault): boolean {
  const { assumption, requires, changedFiles, hasRunCommands } = fault;
  if (assumption === undefined || isOfClock(fault)) return false;
  if (requires?.changes !== 'files' || hasRunCommands === true) return true;
  // dtest records every action of a custom fault, so one without a count has changed nothing.
  return changedFiles === undefined ? requires.hasManagedHooks !== true : changedFiles > 0;
}

function describeAssumption(fault: InjectedFault): string {
  return `${nameFault(fault)} is outside the system's assumptions`;
}

function nameFault({ fault, beginNs }: FaultWindow): string {
  return `the fault "${fault}" at ${(beginNs / 1e9).toFixed(1)} s`;
}
