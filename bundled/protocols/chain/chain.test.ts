import { describe, expect, it } from 'vitest';
import { TestCluster } from '../testing/cluster.ts';
import type { ViewMessage } from '../views/messages.ts';
import type { ViewState } from '../views/state.ts';
import { chain } from './chain.ts';

interface Chain {
  readonly cluster: TestCluster<ViewState, ViewMessage>;
  /** Ordered from head to tail. */
  readonly members: readonly string[];
  /** Whether a node serves a read of this key locally and immediately. */
  readonly isClean: (node: string, key: string) => boolean;
  readonly write: (number: number, key: string) => void;
}

/** A stable three-node chain in which every node serves reads. */
function settledChain(seed = 1): Chain {
  let key = '';
  const cluster = new TestCluster<ViewState, ViewMessage>({
    consensus: {
      ...chain,
      step: (state, input, nowMs) =>
        chain.step(state, input.kind === 'read' ? { ...input, key } : input, nowMs),
    },
    nodes: 3,
    seed,
    settings: { queries: 'any', electionMs: '300' },
    // A read of one key need not reflect writes to other keys.
    linearizableReads: false,
  });
  cluster.runFor(3000);
  const head = cluster.leader() ?? '';
  const { members } = cluster.node(head).state!.view;
  return {
    cluster,
    members,
    isClean(node, wanted) {
      key = wanted;
      return cluster.read(node).phase === 'readable';
    },
    write(number, to) {
      const request = { op: 'set', key: to, value: 'new' };
      cluster.propose(head, { by: 'test', number, request });
    },
  };
}

describe('a chain in which every node serves reads (CRAQ)', () => {
  it('queries the tail only for dirty keys', () => {
    const { cluster, members, isClean, write } = settledChain();
    const [head = '', middle = '', tail = ''] = members;
    for (const node of members) expect(isClean(node, 'x')).toBe(true);
    cluster.cut(middle, tail);
    write(1, 'x');
    cluster.runFor(10);
    for (const node of [head, middle]) {
      expect([isClean(node, 'x'), isClean(node, 'y')]).toEqual([false, true]);
    }
    cluster.heal(middle, tail);
    cluster.runFor(1000);
    for (const node of members) expect(isClean(node, 'x')).toBe(true);
  });

  it('continues without a node only after that node has stopped serving reads', () => {
    const { cluster, members, isClean, write } = settledChain();
    const [head = '', middle = '', tail = ''] = members;
    cluster.isolate(tail, [head, middle]);
    write(1, 'x');
    let answered = 0;
    const isWritten = (): boolean => (cluster.node(head).state?.commitIndex ?? 0) > 0;
    while (!isWritten() && cluster.nowMs < 10_000) {
      cluster.runFor(5);
      if (isClean(tail, 'x') && !isWritten()) answered += 1;
    }
    expect(isWritten()).toBe(true);
    expect(answered).toBeGreaterThan(10);
    expect(isClean(tail, 'x')).toBe(false);
  });
});

it('a chain whose head cannot reach its tail continues in a stable view', () => {
  // Unless the middle node manages the views, the manager notices the broken link itself.
  for (let seed = 1; seed <= 6; seed++) {
    const { cluster, members } = settledChain(seed);
    const [head = '', middle = '', tail = ''] = members;
    cluster.isolate(head, [tail]);
    cluster.runFor(5000);
    const { view } = cluster.node(middle).state!;
    const [primary = ''] = view.members;
    const request = { op: 'set', key: 'x', value: '1' };
    cluster.propose(primary, { by: 'test', number: 1, request });
    cluster.runFor(5000);
    expect(cluster.node(primary).state).toMatchObject({ view, commitIndex: 1 });
  }
});
