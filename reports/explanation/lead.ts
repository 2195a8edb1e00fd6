// The beginning of a story: what an experiment has shown, and the code that led to the violation.
import type { StackFrame } from '../../core/simulation/stacks.ts';
import {
  type CauseCall,
  type CauseLink,
  type FaultAct,
  type FaultExperiment,
  getEffectNs,
  isStorageLink,
} from '../../core/verdict/cause.ts';
import type { Finding } from '../../core/verdict/finding.ts';
import { shorten } from '../../core/visible-text.ts';
import { resolutionNs } from '../../diagnosis/links/incidents.ts';
import type { LinkedViolation } from '../../diagnosis/links/violations.ts';
import { plural } from '../format.ts';
import {
  type Candidate,
  type Lead,
  type LeadStack,
  formatSeconds,
  weights,
} from './explanation.ts';
import type { Links } from './links/links.ts';

/** Returns undefined if there is neither an experiment nor a stack. */
export function createLead(violation: LinkedViolation): Lead | undefined {
  const { experiment, calls = [] } = violation.saved ?? {};
  const stacks = [
    ...describeAccesses(violation.finding),
    ...describeLockHolder(violation.finding),
    ...calls.flatMap(describeCallStack),
  ];
  if (experiment === undefined && stacks.length === 0) return undefined;
  const paragraphs = experiment === undefined ? [] : describeExperiment(experiment, violation);
  return { paragraphs, stacks };
}

/** Returns the result of an experiment as a clause. */
export function summarizeExperiment(experiment: FaultExperiment): string {
  const run = experiment.shownAs === undefined ? '' : 'in a shorter run with another violation, ';
  return run + describeOutcome(experiment);
}

function describeOutcome(experiment: FaultExperiment): string {
  switch (experiment.outcome) {
    case 'no-fault': {
      const restart = ', after the final check has restarted its nodes';
      return `the seed also fails without any fault${experiment.followsFinalRestart ? restart : ''}`;
    }
    case 'last-needed':
      return `the fault that triggers the failure came ${locateAct(experiment.act)}`;
    case 'unfinished':
      return `the failure needs no fault after the one ${locateAct(experiment.act)}`;
  }
}

function locateAct(act: FaultAct): string {
  const leader = act.leader === undefined ? '' : `, while ${act.leader} was the leader`;
  return `at ${formatSeconds(act.atNs)}${leader}: ${describeAct(act)}`;
}

/** Returns a clause such as `n2 killed (handover), by the ambush:handover fault`. */
function describeAct({ text, fault }: FaultAct): string {
  if (fault === undefined) return text;
  const name = fault.variant === undefined ? fault.name : `${fault.name}:${fault.variant}`;
  return `${text}, by the ${name} fault`;
}

function describeExperiment(
  experiment: FaultExperiment,
  { isQuoted, summary: own, link }: LinkedViolation,
): string[] {
  const subject = isQuoted ? '' : `for the first violation (${shorten(own, 200)}), `;
  const summary = subject + summarizeExperiment(experiment);
  return [
    `${summary.charAt(0).toUpperCase()}${summary.slice(1)}.`,
    describeMethod(experiment),
    ...describeLaterLink(experiment, link),
  ];
}

/** A frequent bug can strike in a shorter run too, at an earlier fault than in the saved one. */
function describeLaterLink(experiment: FaultExperiment, link: CauseLink): string[] {
  const neededNs = experiment.outcome === 'no-fault' ? -Infinity : getEffectNs(experiment.act);
  if (experiment.shownAs === undefined || !isStorageLink(link)) return [];
  if (
    (link.kind === 'damage' ? (link.afterFailedCall ?? link) : link).atNs <=
    neededNs + resolutionNs
  )
    return [];
  return [
    `In the saved run, which the steps show, the records trace the violation to a later fault, at ${formatSeconds(link.atNs)}.`,
  ];
}

/** Says so if the shortest failing run of an experiment has another violation than the steps show. */
export function describeShortestRun({ saved }: LinkedViolation): string[] {
  const { shownAs, followsFinalRestart, outcome } = saved?.experiment ?? {};
  if (shownAs === undefined) return [];
  const run = outcome === 'no-fault' ? 'without faults' : 'that has no later fault';
  const when = followsFinalRestart ? ', after the restart of its final check' : '';
  return [
    `The steps are those of the saved run. The run ${run} shows the failure differently${when}: ${shorten(shownAs, 300)}.`,
  ];
}

function describeMethod(experiment: FaultExperiment): string {
  const method = `dtest has repeated the seed with fewer faults, in ${plural(experiment.runs, 'run')}`;
  if (experiment.outcome === 'no-fault') return `${method}.`;
  if (experiment.outcome === 'unfinished')
    return `${method}, but has not found out whether this fault is needed; dtest shrink does that.`;
  const { act, otherBug } = experiment;
  const without = otherBug === undefined ? 'does not' : `shows only another bug (${otherBug})`;
  const earlier =
    act.number === 1
      ? 'No fault came before it.'
      : 'An earlier fault may have done the damage that this one exposes.';
  return `${method}: the seed fails if the faults end after this one, and ${without} if they end before it. ${earlier}`;
}

/** Marks the step of the last needed fault, or adds one if no other step is that act. */
export function markNeededAct(steps: readonly Candidate[], { experiment }: Links): Candidate[] {
  if (experiment?.outcome !== 'last-needed') return [...steps];
  const { act } = experiment;
  const { nodes, atNs, fault } = act;
  const isAct = (step: Candidate): boolean =>
    step.kind === 'fault' &&
    Math.abs(step.timeNs - getEffectNs(act)) <= resolutionNs &&
    nodes.every((node) => step.nodes.includes(node));
  const step = steps.find(isAct) ?? {
    kind: 'observation',
    timeNs: atNs,
    nodes,
    label: fault?.name ?? 'fault',
    text: describeAct(act),
  };
  const marked = {
    ...step,
    text: `${step.text}; this fault triggers the failure`,
    caption: 'trigger',
    isNeeded: true as const,
    weight: weights.named + 1,
  };
  return [...steps.filter((each) => each !== step), marked];
}

/** Returns a clause such as `on n1 at 2.5 s, the fsync of /data/log failed with EIO`. */
export function describeCauseCall({ role, node, atNs, text }: CauseCall): string {
  const effects: Record<CauseCall['role'], string> = {
    failed: '',
    unsynced: ' was not durable when the power failed',
    dropped: ' removed the last copy of the value that dtest can find',
  };
  return `on ${node} at ${formatSeconds(atNs)}, the ${text}${effects[role]}`;
}

function describeCallStack(call: CauseCall): LeadStack | [] {
  const { stack = [] } = call;
  if (stack.length === 0) return [];
  return { title: `O${describeCauseCall(call).slice(1)}`, stack: formatFrames(stack) };
}

function describeAccesses(finding: Finding | undefined): LeadStack[] {
  // UBSan names only a line, which the headline has.
  const accesses = (finding?.report?.accesses ?? []).filter(({ stack }) => stack[0]?.name !== '');
  return accesses.map(({ action, stack }) => ({
    title: `The ${action || 'access'} on ${finding?.node}`,
    stack: formatFrames(stack),
  }));
}

function describeLockHolder(finding: Finding | undefined): LeadStack[] {
  if (finding?.lockHolder === undefined) return [];
  const { takenAt, state, stack } = finding.lockHolder;
  const taken = takenAt === undefined ? '' : ` took it at ${takenAt}, and`;
  const now = state === undefined ? 'has ended without releasing it' : `waits in ${state}`;
  const title = `On ${finding.node}, the holder of the lock${taken} ${now}`;
  return [{ title, stack: formatFrames(stack) }];
}

const maxFrames = 6;
/** A library can be many calls deep, and would push the user's own code out of sight. */
const maxLibraryFrames = 3;

/** Formats the innermost frames, each as `FUNCTION (FILE:LINE)`. */
export function formatFrames(stack: readonly StackFrame[]): string[] {
  const lines = stack.map(({ name, location }) => `${shorten(name, 120)} (${location})`);
  const ownAt = stack.findIndex(({ origin }) => origin === 'own');
  const shown =
    ownAt > maxLibraryFrames
      ? [...lines.slice(0, maxLibraryFrames - 1), '…', ...lines.slice(ownAt)]
      : lines;
  return shown.slice(0, maxFrames);
}
