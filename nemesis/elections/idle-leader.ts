// A write may be what tells a deposed leader that it has lost its quorum, or what blocks its reads.
// Clients that always write would hide the stale reads of such a leader.
import { linksBetween, requireNode } from '../targets.ts';
import { type AmbushContext, repeatUntil, waitForClients } from './context.ts';

const pollMs = 20;
const maxDrainMs = 1000;
/** Lets followers learn that the last write is committed, and requests reach a paused node. */
const settleMs = 100;
const maxFirstWriteMs = 2000;
const servingMs = 400;

/** Isolates or pauses the leader while no operation is in progress, and then sends it only reads. */
export async function deposeIdleLeader(
  how: 'isolated' | 'paused',
  context: AmbushContext,
): Promise<void> {
  const { cluster, nodes, leader, standings, run, clock, record } = context;
  const others = nodes.filter((node) => node !== leader);
  const paused = how === 'paused' ? requireNode(cluster, leader, 'pause', 'resume') : undefined;
  const wait = (): Promise<void> => clock.sleep(pollMs);
  await using undo = new AsyncDisposableStack();

  // Followers may forward or redirect writes to the leader until they have another.
  run.clients.suspend();
  undo.defer(() => run.clients.resume());
  await waitForClients(maxDrainMs, context);
  await clock.sleep(settleMs);
  // A paused leader is also cut off, or it would learn of its successor before it reads a request.
  undo.defer(async () => {
    await cluster.network.apply({ cut: [] });
  });
  undo.defer(() => paused?.resume());
  await paused?.pause();
  await cluster.network.apply({ cut: linksBetween([leader], others) });
  record(`${leader} ${how} while idle`, 'isolatedLeaders');

  const { length } = standings.leaders;
  const poll = (): Promise<unknown> => Promise.all([standings.refresh(others), wait()]);
  if (!(await repeatUntil(() => standings.leaders.length > length, poll, context))) return;
  const countReads = run.clients.sendOnlyReads(leader);
  if (await repeatUntil(() => countReads() > 0, wait, context, maxFirstWriteMs)) {
    record(`${leader} got only reads after ${standings.leaders[length]} took over`, 'idleLeaders');
  }
  await clock.sleep(settleMs);
  await paused?.resume();
  await clock.sleep(servingMs, run.signal);
  // This may be the only failover of which the system is capable, so writes are tried too.
  run.clients.resume();
  await clock.sleep(servingMs, run.signal);
}
