import { describe, expect, it } from 'vitest';
import { systems } from '../systems/index.ts';
import { findBug } from './bug.ts';

const raft = systems.raft!;

describe('a bug', () => {
  it('is found by name, also without its first word if that is unambiguous', () => {
    expect(findBug(raft, 'raft-follower-read').name).toBe('raft-follower-read');
    expect(findBug(raft, 'follower-read').name).toBe('raft-follower-read');
  });

  it.each([
    ['raft-follower-reads', 'did you mean raft-follower-read?'],
    ['stale-read-from-follower', 'did you mean raft-stale-leader-read or raft-follower-read?'],
    ['paxos-own-value', 'a bug of paxos: add --system paxos'],
    ['wrong', '`dtest list bugs`'],
  ])('is rejected with a suggestion if unknown: %s', (text, hint) => {
    expect(() => findBug(raft, text)).toThrow(hint);
  });
});
