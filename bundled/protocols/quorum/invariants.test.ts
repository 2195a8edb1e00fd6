import { describe, expect, it } from 'vitest';
import { quorumInvariants } from './invariants.ts';
import { storeIfNewer, markSettled } from './replica.ts';
import { quorum } from './quorum.ts';
import type { QuorumState } from './state.ts';

const nodes = ['n1', 'n2', 'n3'];
const first = { count: 1, writer: 'n1/a', value: 'x' };
const second = { ...first, count: 2 };

function nodeNamed(self: string): QuorumState {
  return quorum.init({ self, nodes, durable: { records: [] }, seed: 1, nowMs: 0, settings: {} });
}

function watchFor(name: string): (state: QuorumState) => string | null {
  const watch = quorumInvariants.find((each) => each.name === name)?.watch();
  if (watch === undefined) throw new Error(`expected an invariant named ${name}`);
  return (state) => watch.check(state.self, state);
}

describe("the quorum register's invariants detect", () => {
  it('two values with the same timestamp', () => {
    const check = watchFor('one value a stamp');
    const one = nodeNamed('n1');
    const other = nodeNamed('n2');
    storeIfNewer(one, 'k', first);
    storeIfNewer(other, 'k', first);
    expect([check(one), check(other)]).toEqual([null, null]);
    storeIfNewer(one, 'l', first);
    storeIfNewer(other, 'l', { ...first, value: 'y' });
    expect([check(one), check(other)]).toEqual([null, expect.stringContaining('two values')]);
  });

  it('a node that reverts to an older value', () => {
    const check = watchFor('never older');
    const node = nodeNamed('n1');
    storeIfNewer(node, 'k', first);
    expect(check(node)).toBeNull();
    storeIfNewer(node, 'k', second);
    expect(check(node)).toBeNull();
    node.held.delete('k');
    storeIfNewer(node, 'k', first);
    expect(check(node)).toContain('went back');
  });

  it('a settled value that is not, or no longer, on a quorum', () => {
    const check = watchFor('held by a quorum');
    const one = nodeNamed('n1');
    const other = nodeNamed('n2');
    storeIfNewer(other, 'k', first);
    markSettled(one, 'k', first);
    expect([check(other), check(one)]).toEqual([null, null]);
    expect(check(nodeNamed('n2'))).toContain('stored on only n1');
    const alone = nodeNamed('n3');
    markSettled(alone, 'k', second);
    expect(watchFor('held by a quorum')(alone)).toContain('stored on only n3');
  });
});
