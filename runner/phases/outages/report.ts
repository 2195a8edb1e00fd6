// Collects the facts about the first outage of a run: whether it lasted for the whole wait, and
// what the processes show about it (evidence.ts). `verdict/liveness.ts` has it judged.
import { getNodeKind } from '../../../core/cluster/world-traits.ts';
import type { ObservedOutage, OutageOccasion, OutageScope } from '../../findings/observation.ts';
import { findExits } from '../../monitor.ts';
import { type RunContext, getCircumstances } from '../../run-context.ts';
import { sampleWithoutStandbys } from '../../standbys.ts';
import { isViolation } from '../../verdict/crashes.ts';
import { covers } from '../../faults/fault-windows.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { signatures } from '../../../core/verdict/signatures.ts';
import { mayLoseNodes } from '../readiness.ts';
import { quoteLogEnds } from '../start-monitor.ts';
import { type OutageEvidence, collectEvidence, describeDeadlock } from './evidence.ts';

/** How a healed cluster failed to serve. */
export interface OutageReport {
  readonly scope: OutageScope;
  /** Default: after healing. */
  readonly occasion?: OutageOccasion;
  readonly summary: string;
  /** Default: that of its scope. */
  readonly signature?: string;
  /** False if too few attempts have failed to rule out chance. */
  readonly isPersistent?: boolean;
  /** Whether it was seen for the whole of the long wait. Default: whether that wait is over now. */
  readonly isWaitOver?: boolean;
  /** Present if dtest has restarted nodes since the outage. Default: what the processes show now. */
  readonly evidence?: OutageEvidence;
}

const signaturesOfScopes = {
  cluster: signatures.clusterNotRecovered,
  node: signatures.nodeNotRecovered,
};

const afterHealing = { form: 'after-healing' } as const;

/** Lists the outages that have ended with dtest's help, and then the one that has not. */
export async function observeOutages(
  context: RunContext,
  found: OutageReport | undefined,
): Promise<readonly ObservedOutage[]> {
  const { test, longWait, earlyStop } = context;
  const ended = longWait?.outages ?? [];
  const outage = found ?? (await findMissingNodes(context));
  if (outage === undefined) return ended;
  if (longWait?.wasCutShort === true) {
    const { scope, occasion = afterHealing, summary } = outage;
    const seen = { kind: 'outage', ...occasion, scope, wait: 'cut-short' } as const;
    return [...ended, { seen, signature: signaturesOfScopes[scope], summary }];
  }
  if (await isDownAfterCrash(context)) return ended;
  const { isWaitOver = longWait?.isOver === true, isPersistent = true } = outage;
  const isLasting =
    isWaitOver && isPersistent && getNodeKind(test.plan) !== 'real' && !earlyStop.signal.aborted;
  return [...ended, await examineOutage(context, outage, isLasting)];
}

/** A protocol gets no long wait. `verdict/liveness.ts` reads its other outages from the phases. */
export function observeProtocolOutage(found: OutageReport | undefined): readonly ObservedOutage[] {
  if (found?.isPersistent !== true) return [];
  const { scope, summary } = found;
  const seen = { kind: 'outage', ...afterHealing, scope, wait: 'outlasted' } as const;
  return [{ seen, signature: signatures.protocolNotServing, summary }];
}

async function examineOutage(
  context: RunContext,
  outage: OutageReport,
  isLasting: boolean,
): Promise<ObservedOutage> {
  const { scope, occasion = afterHealing, summary, signature = signaturesOfScopes[scope] } = outage;
  const { stacks, deadlock, gaps } =
    outage.evidence ?? (await collectEvidence(context, { isLasting }));
  const seen: ObservedOutage['seen'] = {
    kind: 'outage',
    ...occasion,
    scope,
    wait: isLasting ? 'outlasted' : 'inconclusive',
    isDeadlock: deadlock !== undefined,
    gaps,
  };
  const described = [summary + describeSlowLinks(context), ...(await quoteSilentNodes(context))];
  return {
    seen,
    ...(deadlock === undefined
      ? { signature, summary: described.join('; ') }
      : describeDeadlock(deadlock, summary)),
    ...(stacks.length > 0 && { log: stacks }),
  };
}

/** Real nodes have no stacks. The log of one that does not respond often says what it waits for. */
async function quoteSilentNodes({ test, cluster, observer }: RunContext): Promise<string[]> {
  if (getNodeKind(test.plan) !== 'real') return [];
  const { statuses = {} } = observer.statusSamples.at(-1) ?? {};
  return quoteLogEnds(cluster.nodes.filter(({ id }) => statuses[id] === null).slice(0, 1));
}

/** A recovery that needs very many round trips may only have been too slow for these links. */
function describeSlowLinks({ longWait }: RunContext): string {
  const seconds = Math.round((longWait?.slowLinksMs ?? 0) / 1000);
  return seconds === 0
    ? ''
    : `; the nodes stayed busy, so dtest slowed their links for ${seconds} s, which \`recoveryTimeoutMs\` turns off`;
}

/** The phases do not wait for a node that has an excuse for staying down. */
async function findMissingNodes(context: RunContext): Promise<OutageReport | undefined> {
  if (!mayLoseNodes(context)) return undefined;
  const { statuses } = await sampleWithoutStandbys({
    ...context,
    traits: context.test.system.traits,
  });
  const missing = Object.keys(statuses).filter((node) => statuses[node] === null);
  if (missing.length === 0) return undefined;
  const sinceNs = Math.min(...missing.map((node) => findSilenceNs(node, context)));
  return {
    scope: 'node',
    occasion: { ...afterHealing, sinceNs },
    summary: `${missing.join(', ')} did not respond at the end of the run`,
  };
}

/** Returns when a node that never responded again was first silent although no fault was active. */
function findSilenceNs(node: NodeId, context: RunContext): number {
  const { statusSamples } = context.observer;
  const { windows } = getCircumstances(context);
  const lastResponse = statusSamples.findLastIndex(({ statuses }) => statuses[node] !== null);
  const first = statusSamples
    .slice(lastResponse + 1)
    .find(({ timeNs }) => !windows.some((window) => covers(window, timeNs)));
  return first?.timeNs ?? Infinity;
}

/** Such an outage is a part of the crash, and no finding of its own. */
async function isDownAfterCrash(context: RunContext): Promise<boolean> {
  const { cluster, recorder, observer } = context;
  const exits = await findExits(getCircumstances(context), cluster.nodes, recorder.nowNs);
  const { statuses } = await observer.look();
  return exits.some((exit) => isViolation(exit) && statuses[exit.node] === null);
}
