import { type NodeId, nodeIds } from '../../../core/node-id.ts';
import { rngOf } from '../../../core/rng.ts';
import { createEventQueue } from './event-queue.ts';
import { type Proposal, createLedger } from './ledger.ts';
import { createLinks } from './links.ts';
import { createTestNode } from './node.ts';
import type {
  ClusterOptions,
  ReadRequest,
  SentMessage,
  ClusterContext,
  TestCluster,
  TestNode,
} from './cluster-types.ts';
import { InvariantViolation } from './violation.ts';

interface Run<State, Message> extends ClusterContext<State, Message> {
  readonly nodes: Map<NodeId, TestNode<State, Message>>;
  clockMs: number;
  asked: number;
}

/**
 * Creates an in-memory cluster of a consensus protocol on virtual time, with seeded links and
 * disks.
 */
export function createTestCluster<State, Message>(
  options: ClusterOptions<State, Message>,
): TestCluster<State, Message> {
  const rng = rngOf(options.seed, 'cluster');
  const watchers: ClusterContext<State, Message>['check'][] = [];
  const run: Run<State, Message> = {
    options,
    rng,
    queue: createEventQueue(),
    ids: nodeIds(options.nodes),
    ledger: createLedger(),
    links: createLinks(options.delayMs ?? [1, 1], rng.split('links')),
    proposals: new Map(),
    readings: new Map(),
    adminRequests: new Set(),
    nodes: new Map(),
    clockMs: 0,
    asked: 0,
    nowMs: () => run.clockMs,
    send(sent) {
      options.onSend?.(sent);
      const atMs = run.links.arrivalMs(sent.from, sent.to, run.clockMs);
      if (atMs !== null) run.queue.add(atMs, () => deliver(run, sent));
    },
    check: (...step) => watchers.forEach((watcher) => watcher(...step)),
  };
  for (const invariant of options.invariants ?? []) {
    const watch = invariant.watch();
    watchers.push((...step) => {
      const violation = watch.check(...step);
      if (violation !== null)
        throw new InvariantViolation(invariant.name, `${violation} at ${run.clockMs} ms`);
    });
  }
  for (const id of run.ids) run.nodes.set(id, createTestNode(id, run));
  for (const node of run.nodes.values()) node.start();
  return createClusterApi(run);
}

function createClusterApi<State, Message>(run: Run<State, Message>): TestCluster<State, Message> {
  const { ids, links, proposals, readings } = run;
  return {
    ids,
    links,
    proposals,
    readings,
    ledger: run.ledger,
    nowMs: () => run.clockMs,
    node: (id) => nodeOf(run, id),
    leader: () => leaderOf(run),
    propose(node, command) {
      run.asked += 1;
      const proposal: Proposal = { id: run.asked, node, command, phase: 'asked', applied: false };
      proposals.set(proposal.id, proposal);
      run.ledger.asked(proposal);
      nodeOf(run, node).input({ kind: 'propose', id: proposal.id, command });
      return proposal;
    },
    read(node) {
      run.asked += 1;
      const floor = committed(run);
      const reading: ReadRequest = { id: run.asked, node, floor, phase: 'asked' };
      readings.set(reading.id, reading);
      nodeOf(run, node).input({ kind: 'read', id: reading.id });
      return reading;
    },
    administer(node, request) {
      run.asked += 1;
      run.adminRequests.add(run.asked);
      nodeOf(run, node).input({ kind: 'administer', id: run.asked, request });
    },
    runFor(durationMs) {
      const untilMs = run.clockMs + durationMs;
      while (runNext(run, untilMs));
    },
    runUntil(awaited, reached, withinMs) {
      const untilMs = run.clockMs + withinMs;
      while (!reached()) {
        if (runNext(run, untilMs)) continue;
        throw new InvariantViolation('progress', `expected ${awaited} within ${withinMs} ms`);
      }
    },
    split(left, right) {
      for (const one of left) {
        for (const other of right) {
          links.cut(one, other);
          links.cut(other, one);
        }
      }
    },
  };
}

function nodeOf<State, Message>(run: Run<State, Message>, id: NodeId): TestNode<State, Message> {
  const node = run.nodes.get(id);
  if (node === undefined) throw new Error(`expected one of ${run.ids.join(', ')}, got ${id}`);
  return node;
}

function leaderOf<State, Message>(run: Run<State, Message>): NodeId | undefined {
  let best: { readonly id: NodeId; readonly term: number } | undefined;
  for (const node of run.nodes.values()) {
    const status = node.status();
    if (status?.role !== 'leader' || status.term <= (best?.term ?? -1)) continue;
    best = { id: node.id, term: status.term };
  }
  return best?.id;
}

function committed<State, Message>(run: Run<State, Message>): number {
  let highest = run.ledger.height;
  for (const node of run.nodes.values()) {
    highest = Math.max(highest, node.status()?.commitIndex ?? 0);
  }
  return highest;
}

function deliver<State, Message>(
  run: Run<State, Message>,
  { from, to, message }: SentMessage<Message>,
): void {
  if (!run.links.isCut(from, to)) nodeOf(run, to).input({ kind: 'message', from, message });
}

/** Stops a protocol whose messages multiply without bound. */
const maxPendingEvents = 100_000;

/** Runs the next event. If none is due by `untilMs`, advances the clock to it and returns false. */
function runNext<State, Message>(run: Run<State, Message>, untilMs: number): boolean {
  if (run.queue.nextMs() > untilMs) {
    run.clockMs = untilMs;
    return false;
  }
  if (run.queue.size > maxPendingEvents) {
    const detail = `expected at most ${maxPendingEvents} events under way, got ${run.queue.size}`;
    throw new InvariantViolation('bounded traffic', detail);
  }
  const event = run.queue.take();
  run.clockMs = Math.max(run.clockMs, event?.atMs ?? untilMs);
  event?.action();
  return true;
}
