import type { Link } from '../../core/cluster/cluster.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { type AmbushContext, repeatFor, repeatUntil } from './context.ts';
import type { HeldLinks } from './held-links.ts';

/** Enough for a voter to save its vote and respond, and less than an election timeout. */
const votingMs = 80;
const drainMs = 100;
const servingMs = 400;

/**
 * Lets a candidate's requests arrive, and isolates it. It gets the responses, and nothing newer,
 * when they are stale: after it has begun another term, or the others have elected a leader.
 */
export async function deliverVotesLate(context: AmbushContext, links: HeldLinks): Promise<void> {
  const { nodes, leader, standings, run, record } = context;
  const getTerm = (node: NodeId): number => standings.get(node)?.term ?? 0;
  const advance = (): Promise<unknown> => links.advance();
  // If all logs are equal, every node may vote for any candidate.
  run.clients.suspend();
  await repeatFor(drainMs, advance, context);
  links.cut([[leader]]);
  record(`leader ${leader} cut off`, 'isolatedLeaders');
  const candidate = await waitForCandidate(context, links);
  if (candidate === undefined) return;

  const term = getTerm(candidate);
  const { length } = standings.leaders;
  const voters = nodes.filter((node) => node !== candidate);
  // Only the candidate is heard, so that no rival splits the vote.
  links.cutLinks(({ from }) => from !== candidate);
  await advance();
  await repeatFor(votingMs, advance, context);
  // The former leader may vote, but must not carry on with its term.
  const isDeposed = (node: NodeId): boolean =>
    node === leader && standings.get(node)?.role === 'leader' && getTerm(node) < term;
  links.cutLinks(({ from, to }) => from === candidate || to === candidate || isDeposed(from));
  const votingRound = links.round;

  const hasRival = (): boolean =>
    standings.leaders.slice(length).some((node) => node !== candidate);
  // Traffic that waited for the reports would make a split vote more likely.
  const watch = async (): Promise<void> => {
    void standings.refresh((await links.advance()).map(({ from }) => from));
    const winner = standings.takeNewLeader();
    if (winner !== undefined) run.clients.restrictTo(winner);
  };
  const isStale = (): boolean => getTerm(candidate) > term;
  await repeatUntil(() => isStale() || hasRival(), watch, context);
  // The candidate's own timeout is probably about to expire.
  await repeatUntil(isStale, watch, context, servingMs);
  if (!isStale() && !hasRival()) return;
  for (const from of voters) links.deliver({ from, to: candidate }, votingRound);
  record(
    `candidate ${candidate} got the votes of term ${term} after that election was over`,
    'lateVotes',
  );
  await repeatUntil(hasRival, watch, context);
  await repeatFor(servingMs, watch, context);
}

/**
 * Waits for the first node that sends a message in a new term. Finds none if the nodes report a term
 * only after it has been won.
 */
async function waitForCandidate(
  context: AmbushContext,
  links: HeldLinks,
): Promise<NodeId | undefined> {
  const { leader, standings } = context;
  const { term = 0 } = standings.get(leader) ?? {};
  const { length } = standings.leaders;
  let sent: readonly Link[] = [];
  const findCandidate = (): NodeId | undefined =>
    sent.find(({ from }) => (standings.get(from)?.term ?? 0) > term)?.from;
  const isDecided = (): boolean => standings.leaders.length > length;
  const step = async (): Promise<void> => {
    sent = (await links.advance()).filter((link) => !links.isCut(link));
    await standings.refresh(sent.map(({ from }) => from));
  };
  await repeatUntil(() => isDecided() || findCandidate() !== undefined, step, context);
  return isDecided() ? undefined : findCandidate();
}
