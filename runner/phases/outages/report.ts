// Collects the facts about the first outage of a run: whether it lasted for the whole wait, whether
// threads hang at a lock, and which gaps the nodes have met. `verdict/liveness.ts` has it judged.
import { getNodeKind } from '../../../core/cluster/world-traits.ts';
import type { Outage, ObservedOutage } from '../../findings/observation.ts';
import { listLockWaits, summarizeStacks } from '../../logs/stacks.ts';
import { findExits } from '../../monitor.ts';
import { type RunContext, getCircumstances } from '../../run-context.ts';
import { sampleWithoutStandbys } from '../../standbys.ts';
import { isViolation } from '../../verdict/crashes.ts';
import { listIncarnationSpans } from '../../verdict/incarnation-spans.ts';
import { covers } from '../../faults/fault-windows.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { mayLoseNodes } from '../readiness.ts';
import type { ThreadStack } from '../../../core/simulation/stacks.ts';
import { classifyReason } from '../../verdict/failure-kind.ts';

/** How a healed cluster failed to serve. */
export interface OutageReport extends Pick<
  Outage,
  'scope' | 'sinceNs' | 'isFailoverUnclear' | 'hasSurvivedLaterStop'
> {
  readonly summary: string;
  /** Default: that of its scope. */
  readonly cause?: string;
  /** False if too few attempts have failed to rule out chance. */
  readonly isPersistent?: boolean;
  /** Whether it was seen for the whole of the long wait. Default: whether that wait is over now. */
  readonly isWaitOver?: boolean;
}

const causes = {
  cluster: 'the cluster did not recover after all faults were healed',
  node: 'a node did not recover after all faults were healed',
};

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
    const seen = {
      kind: 'outage',
      scope: outage.scope,
      isLasting: false,
      wasCutShort: true,
    } as const;
    return [...ended, { seen, cause: causes[outage.scope], summary: outage.summary }];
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
  const seen = { kind: 'outage', scope, isLasting: true } as const;
  return [{ seen, cause: `recovery: ${classifyReason(summary)}`, summary }];
}

async function examineOutage(
  context: RunContext,
  outage: OutageReport,
  isLasting: boolean,
): Promise<ObservedOutage> {
  const { scope, sinceNs, isFailoverUnclear, hasSurvivedLaterStop } = outage;
  const { summary, cause = causes[scope] } = outage;
  const dumps = await dumpStacks(context);
  const log = summarizeStacks(dumps);
  const deadlock = isLasting ? await findDeadlock(context, dumps) : undefined;
  const incarnations = await listIncarnationSpans(context.cluster.nodes, context.recorder.nowNs);
  const latest = new Map(incarnations.map((each) => [each.node, each]));
  const seen: Outage = {
    kind: 'outage',
    scope,
    sinceNs,
    isLasting,
    isFailoverUnclear,
    hasSurvivedLaterStop,
    isDeadlock: deadlock !== undefined,
    gaps: [...latest.values()].flatMap(({ gaps = [] }) => gaps),
  };
  return {
    seen,
    cause: deadlock === undefined ? cause : 'a node hangs at a lock that is never released',
    summary:
      deadlock === undefined ? summary + describeSlowLinks(context) : `${deadlock}; ${summary}`,
    ...(log.length > 0 && { log }),
  };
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
  return {
    scope: 'node',
    sinceNs: Math.min(...missing.map((node) => findSilenceNs(node, context))),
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

/**
 * The virtual time between two dumps of the stacks. A thread that waits for a lock at the same
 * place in both is taken to be deadlocked, because a lock that is only contended changes hands in
 * this time.
 */
const dumpIntervalMs = 60_000;
const maxPlaces = 3;

type Dumps = ReadonlyMap<string, readonly ThreadStack[]>;

async function dumpStacks({ cluster }: RunContext): Promise<Dumps> {
  const dumps = cluster.nodes.map(
    async (node) => [node.id, (await node.dumpStacks?.()) ?? []] as const,
  );
  return new Map(await Promise.all(dumps));
}

/** Describes the first node that hangs at a lock. */
async function findDeadlock(context: RunContext, earlier: Dumps): Promise<string | undefined> {
  if (![...earlier.values()].flat().some(({ waitsForLock }) => waitsForLock)) return undefined;
  context.observer.restFor(dumpIntervalMs);
  await context.test.clock.sleep(dumpIntervalMs);
  for (const [id, later] of await dumpStacks(context)) {
    const places = listLockWaits(earlier.get(id) ?? [], later);
    if (places.length > 0)
      return `${id} hangs at a lock in ${places.slice(0, maxPlaces).join(', and in ')}`;
  }
  return undefined;
}
