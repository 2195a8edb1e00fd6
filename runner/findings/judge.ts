// Every excuse of every command is in this file. docs/reference/verdicts.md has the same rules.

import type { FindingKind, Judgment } from '../../core/verdict/finding.ts';
import type { Nemesis } from '../../core/faults/nemesis.ts';
import type { FaultWindow } from '../faults/fault-windows.ts';
import { findExpectedExit } from './expected-exits.ts';
import type {
  Circumstances,
  Divergence,
  FindingWithGaps,
  Observation,
  Outage,
  ProcessFailure,
  TwoLeaders,
} from './observation.ts';

const violation: Judgment = { status: 'violation' };
const doubt = (remedy: string): Judgment => ({ status: 'doubt', remedy });
const excuse = (event: string): Judgment => ({ status: 'excused', excuse: event });

const noCircumstances: Circumstances = {
  plan: { settings: {} },
  system: {},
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
    case 'exception':
      return excuseByLostData({ atNs: Infinity }, circumstances) ?? violation;
    case 'crash':
    case 'logged-failure':
      return judgeProcessFailure(seen, circumstances);
    case 'two-leaders':
      return excuseByLostData(seen, circumstances) ?? judgeTwoLeaders(seen, circumstances);
    case 'diverged-replicas':
      return excuseByLostData(seen, circumstances) ?? judgeDivergence(seen, circumstances);
    case 'outage':
      return judgeOutage(seen, circumstances);
    case 'finding-with-gaps':
      return judgeWithGaps(seen);
  }
}

function judgeProcessFailure(seen: ProcessFailure, circumstances: Circumstances): Judgment {
  const expected = findExpectedExit(seen, circumstances);
  if (expected !== undefined) return excuse(`"${expected}" is declared as an expected exit`);
  const faults = listFaults(circumstances, seen.atNs ?? Infinity);
  const judgments = faults.flatMap((fault) => explainFailure(seen, fault, circumstances) ?? []);
  const explained = judgments.findLast(({ status }) => status === 'excused') ?? judgments.at(-1);
  if (seen.startObstacle !== undefined && explained?.status !== 'excused') {
    return seen.hasPanickedInService === true
      ? doubt(
          'it had just started; if it refuses to start in this way, declare that in `expectedExits`',
        )
      : excuse(seen.startObstacle);
  }
  if (explained !== undefined) return explained;
  return seen.wasNotRetried === true ? doubt('dtest run shows whether it starts later') : violation;
}

/** Returns undefined if the fault cannot be the reason for the failure. */
function explainFailure(
  { node, atNs, startNs = -Infinity, failedCall }: ProcessFailure,
  fault: InjectedFault,
  { plan }: Circumstances,
): Judgment | undefined {
  const { effects = {}, requires = {}, variant = '', activeNs = 0, healNs = Infinity } = fault;
  // After a node has lost synced data, its peers may detect the contradiction and stop.
  if (destroysData(fault)) return excuse(describeAssumption(fault));
  const ranUnderFault = startNs < healNs;
  const undecided = doubt(
    `${nameFault(fault)} may be the reason; declare the failure in \`expectedExits\`, or set \`mustSurvive: ['${fault.fault}']\``,
  );
  // Some systems stop when they notice that clocks disagree.
  if (requires.changes === 'wall-clock') return ranUnderFault ? undecided : undefined;
  if (!fault.targets.includes(node)) return undefined;
  const isOfDisk = requires.changes === 'disk';
  if (isOfDisk && plan.hasOpaqueNodes === true) {
    const hasFailed = effects.mayCrashNodes === true && failedCall !== undefined;
    return hasFailed ? excuse(`${failedCall} in this process`) : undefined;
  }
  // To tear a write, dtest makes the bundled node server exit in the middle of it.
  if (isOfDisk && variant === 'torn' && (atNs ?? Infinity) <= activeNs)
    return excuse(`${nameFault(fault)} ended it in the middle of a write`);
  if (effects.mayCrashNodes !== true || effects.delayingVariants?.includes(variant) === true)
    return undefined;
  if (ranUnderFault) return excuse(`it ran under ${nameFault(fault)}`);
  // A real file system may go on failing calls after the fault, and dtest cannot see them.
  return isOfDisk ? undecided : undefined;
}

/** A node that has forgotten a vote or an entry can mislead any other node. */
function excuseByLostData(
  { atNs, wasMemoryLost }: Pick<Divergence, 'atNs' | 'wasMemoryLost'>,
  circumstances: Circumstances,
): Judgment | undefined {
  const fault = listFaults(circumstances, atNs).find(
    (each) => destroysData(each) || each.requires?.changes === 'files',
  );
  if (fault !== undefined) return excuse(describeAssumption(fault));
  return wasMemoryLost ? excuse('a node had restarted, and the nodes store no data') : undefined;
}

function judgeTwoLeaders(seen: TwoLeaders, { system }: Circumstances): Judgment {
  const { hasCommitted, areClaimsNew, signOfLag } = seen;
  const declared = system.traits?.leaderReports?.term;
  if (declared === 'election') return violation;
  if (hasCommitted && (areClaimsNew || declared === 'last-entry')) return violation;
  if (!hasCommitted && signOfLag !== undefined) return excuse(signOfLag);
  return doubt(
    "declare what the term is with `leaderReports: { term: 'election' }`, 'last-entry' or 'approximate'",
  );
}

function judgeDivergence(
  { isLasting, signOfLag }: Divergence,
  { system }: Circumstances,
): Judgment {
  if (isLasting || system.traits?.leaderReports?.hash === 'exact') return violation;
  if (signOfLag !== undefined) return excuse(signOfLag);
  return doubt(
    "declare whether the hash is read together with its index, with `leaderReports: { hash: 'exact' }` or 'approximate'",
  );
}

function judgeOutage(seen: Outage, circumstances: Circumstances): Judgment {
  if (seen.hasEndedWithUpdates === true)
    return excuse('it caught up once clients wrote again, and some systems replicate only then');
  const faults = listFaults(circumstances, Infinity);
  if (seen.failedCall !== undefined && faults.some(({ effects }) => effects?.mayCrashNodes))
    return seen.wasNotRestarted === true
      ? doubt('if it needs a restart then, add kill to --nemesis')
      : excuse(`${seen.failedCall} in its process`);
  const reason = findReasonToStayDown(faults, circumstances);
  if (reason !== undefined)
    return seen.scope === 'node' ? excuse(reason) : doubt(`${reason}, so this may be intended`);
  if (!seen.isLasting)
    return doubt('if the system needs longer, set `recoveryTimeoutMs` in its file');
  // A timer may have been set while the clock was wrong.
  const jump = faults.find(({ assumption }) => assumption !== undefined);
  if (jump === undefined || seen.isDeadlock === true) return violation;
  return doubt(`${nameFault(jump)} may be the reason; set \`mustSurvive: ['${jump.fault}']\``);
}

function findReasonToStayDown(
  faults: readonly InjectedFault[],
  { system }: Circumstances,
): string | undefined {
  const destructive = faults.find(destroysData);
  if (destructive !== undefined) return describeAssumption(destructive);
  const last = faults.at(-1);
  return last !== undefined && system.traits?.needsOperator === true
    ? `it followed ${nameFault(last)}, and the system declares \`needsOperator\``
    : undefined;
}

/** A correct program may fail in these ways if a call fails, however much later. It may not give wrong results. */
const effectsOfGaps = new Set<FindingKind>(['crash', 'logged-failure', 'outage']);

function judgeWithGaps({ finding, gaps, hasStarted, hasCrashAfterGap }: FindingWithGaps): Judgment {
  if (finding.status === 'excused') return finding;
  if (gaps !== undefined && (!hasStarted || effectsOfGaps.has(finding.kind)))
    return doubt(
      `the simulator may be the reason, because it lacks ${gaps}; confirm the failure with --world local`,
    );
  // A crash, and dtest's restart after it, can be the cause of any other violation.
  return hasCrashAfterGap && finding.status === 'violation'
    ? doubt('the crash may be the reason')
    : finding;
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
    const { fault, activeNs, beginNs } = window;
    if (activeNs === undefined || beginNs > untilNs) return [];
    if (system.traits?.mustSurvive?.includes(fault) === true) return [];
    const { effects, requires } = nemeses.get(fault) ?? {};
    const assumption =
      effects?.violatesAssumption ??
      system.constraints?.violatedAssumption?.(fault, plan.settings) ??
      undefined;
    return { ...window, effects, requires, assumption };
  });
}

/** A wrong clock is the one fault outside a system's assumptions that is known to leave its data intact. */
function destroysData({ assumption, requires: { changes } = {} }: InjectedFault): boolean {
  return assumption !== undefined && changes !== 'clock' && changes !== 'wall-clock';
}

function describeAssumption(fault: InjectedFault): string {
  return `${nameFault(fault)} is outside the system's assumptions`;
}

function nameFault({ fault, beginNs }: FaultWindow): string {
  return `the fault "${fault}" at ${(beginNs / 1e9).toFixed(1)} s`;
}
