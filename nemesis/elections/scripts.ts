// The ambushes on elections. Each is one script, for real nodes and for simulated ones.
import type { TrafficHold } from '../../core/cluster/cluster.ts';
import { isReal } from '../tally.ts';
import { type ElectionVariant, electionTriggers } from '../../core/faults/election-triggers.ts';
import type { FaultCluster } from '../../core/faults/fault-cluster.ts';
import type { JsonObject } from '../../core/json.ts';
import type { Fault, FaultTime, Nemesis } from '../../core/faults/nemesis.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Tally } from '../../core/cluster/real-node.ts';
import { rngOf } from '../../core/math/rng.ts';
import { startNodes } from '../targets.ts';
import {
  type AmbushContext,
  repeatFor,
  repeatUntil,
  scaleClock,
  waitForClients,
} from './context.ts';
import { HeldLinks } from './held-links.ts';
import { deposeIdleLeader } from './idle-leader.ts';
import { deliverAcksLate } from './late-acks.ts';
import { deliverVotesLate } from './late-votes.ts';
import { Standings } from './standings.ts';
import { TriggeredAmbush } from './triggered.ts';
import type { AmbushStep } from '../../core/faults/ambush.ts';

/** The parameters of an ambush. Those that wait for events or make handovers have more, which they validate. */
export interface AmbushData extends JsonObject {
  readonly cutMs?: number;
  readonly holds?: boolean;
  readonly nodes?: readonly NodeId[];
  readonly seed?: number;
}

type Script = (context: AmbushContext) => Promise<void>;

const scripts: Readonly<Record<string, Script>> = {
  // Figure 8 of the Raft paper needs three interrupted terms.
  'new-leader': fromTrigger('new-leader', 3),
  'second-election': fromTrigger('second-election', 2),
  'bare-majority': fromTrigger('bare-majority', 1),
  'late-votes': withHeldLinks(deliverVotesLate),
  'late-acks': withHeldLinks(deliverAcksLate),
  'idle-leader': (context) => deposeIdleLeader('isolated', context),
  'paused-leader': (context) => deposeIdleLeader('paused', context),
};

/** What each active ambush has done. */
const stepsByFault = new WeakMap<Fault, AmbushStep[]>();

const pollMs = 50;
const restMs = 200;
const oldMessagesMs = 60;
const catchUpMs = 100;
const maxDrainMs = 400;
const maxStepsInSummary = 6;

/** Rejects if this cluster lacks what a variant needs. */
export const checkScript: NonNullable<Nemesis['preflight']> = async (
  cluster,
  variant,
  { tryMechanism },
) => {
  if (variant === 'paused-leader') await tryMechanism('pause');
  else if (variant !== 'idle-leader') await requireHold(cluster).prepare();
};

/** Runs an ambush against whichever node leads now, and counts the situations that it created. */
export async function runScript(
  fault: Fault<AmbushData>,
  cluster: FaultCluster,
  { run, clock: trueClock, signal }: FaultTime,
): Promise<Tally> {
  const script = scripts[fault.variant];
  if (script === undefined || run === undefined) {
    throw new Error(`expected an ambush on elections in \`dtest run\`, got ${fault.variant} here`);
  }
  const nodes = listVoters(fault, cluster);
  const clock = scaleClock(trueClock, run.electionMs);
  const tally: Record<string, number> = {};
  const startNs = trueClock.nowNs();
  stepsByFault.set(fault, []);
  const record: AmbushContext['record'] = (step, situation) => {
    stepsByFault
      .get(fault)
      ?.push({ afterMs: Math.round((trueClock.nowNs() - startNs) / 1e6), step });
    tally[situation] = (tally[situation] ?? 0) + 1;
  };

  const rng = rngOf(fault.data.seed ?? 0);
  // The simulator repeats the script until the fault ends, instead of simulating an idle cluster.
  do {
    const standings = new Standings(run, clock);
    const poll = (): Promise<unknown> =>
      Promise.all([standings.refresh(nodes), clock.sleep(pollMs)]);
    await repeatUntil(() => standings.adoptLeader() !== undefined, poll, { run, clock, signal });
    const [leader] = standings.leaders;
    if (leader === undefined) break;
    const text = `${leader} ambushed as the leader (${fault.summary})`;
    if (run.admitAct?.({ kind: fault.kind, nodes: [leader], text }) === false) break;
    await script({ cluster, nodes, leader, standings, run, clock, rng, signal, record });
    if (isReal(cluster)) break;
    await clock.sleep(restMs, signal);
  } while (!signal.aborted);
  return tally;
}

/** Undoes what a failed ambush may have left, and returns what the ambush did. */
export async function healScript(
  fault: Fault<AmbushData>,
  cluster: FaultCluster,
): Promise<JsonObject> {
  await cluster.network.hold?.end();
  await cluster.network.apply({ cut: [] });
  if (fault.variant === 'second-election') {
    await startNodes(cluster, listVoters(fault, cluster));
  }
  return describeSteps(stepsByFault.get(fault) ?? [], 'no active leader to ambush');
}

/** Returns what the history says about an ambush that has ended. */
export function describeSteps(steps: readonly AmbushStep[], ifNone: string): JsonObject {
  const shown = steps.slice(0, maxStepsInSummary).map(({ step }) => step);
  if (steps.length > shown.length) shown.push(`and ${steps.length - shown.length} more`);
  return { steps: steps.map((step) => ({ ...step })), summary: shown.join('; ') || ifNone };
}

/** An ambush that was recorded in the simulator names no nodes. */
function listVoters({ data }: Fault<AmbushData>, { nodes }: FaultCluster): readonly NodeId[] {
  return data.nodes ?? nodes.map(({ id }) => id);
}

function fromTrigger(variant: ElectionVariant, leaderCount: number): Script {
  return async (context) => {
    const restartsVoters =
      variant === 'second-election' && (await context.run.mayRestartMajority());
    await withHeldLinks((_, links) => {
      const ambush = new TriggeredAmbush(context, links);
      return ambush.run(electionTriggers[variant](ambush), leaderCount, restartsVoters);
    })(context);
  };
}

function withHeldLinks(
  script: (context: AmbushContext, links: HeldLinks) => Promise<void>,
): Script {
  return async (context) => {
    const { cluster, nodes, leader, run, clock } = context;
    const hold = requireHold(cluster);
    try {
      // Other clients would be waiting for their timeouts when their node comes to lead.
      run.clients.suspendUpdates();
      await waitForClients(maxDrainMs, context);
      await hold.begin(
        nodes.flatMap((from) => nodes.filter((to) => to !== from).map((to) => ({ from, to }))),
      );
      run.clients.restrictTo(leader);
      const links = new HeldLinks(hold, clock);
      await script(context, links);
      await reconnect(context, links);
    } finally {
      run.clients.resume();
      await hold.end();
    }
  };
}

/**
 * Heals the links of the latest leader last, so that old messages take effect before it can correct
 * them. Each node is then read before anything overwrites what it has.
 */
async function reconnect(context: AmbushContext, links: HeldLinks): Promise<void> {
  const { standings, run, clock } = context;
  const advance = (): Promise<unknown> => links.advance();
  run.clients.suspend();
  links.cut([standings.leaders.slice(-1)]);
  await advance();
  await repeatFor(oldMessagesMs, advance, context);
  await requireHold(context.cluster).end();
  await clock.sleep(catchUpMs, run.signal);
  // Without updates the nodes stay at one index, where their hashes can be compared.
  run.recordStatus();
  run.clients.readBack();
  await waitForClients(maxDrainMs, context);
}

function requireHold({ network }: FaultCluster): TrafficHold {
  if (network.hold !== undefined) return network.hold;
  throw new Error('the traffic between these nodes cannot be held');
}
