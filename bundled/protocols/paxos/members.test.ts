import { describe, expect, it } from 'vitest';
import {
  configuration,
  configurationAt,
  isReconfiguration,
  noteChosen,
  openConfigurations,
} from './membership.ts';

describe('the configuration of a slot', () => {
  const alpha = 3;
  const state = {
    configurations: [configuration({ slot: 0, members: ['n1', 'n2', 'n3'] }, alpha)],
    chosen: 0,
  };
  const command = { kind: 'members', members: ['n4', 'n5'] } as const;
  noteChosen(state, { slot: 7, command, alpha });
  const membersAt = (slot: number): readonly string[] => configurationAt(state, slot).members;

  it('changes α slots after a reconfiguration', () => {
    expect([membersAt(9), membersAt(10)]).toEqual([
      ['n1', 'n2', 'n3'],
      ['n4', 'n5'],
    ]);
  });

  it('is recorded once, even if learned repeatedly', () => {
    noteChosen(state, { slot: 7, command, alpha });
    expect(state.configurations).toHaveLength(2);
  });

  it('is open while it has open slots', () => {
    expect(openConfigurations({ ...state, chosen: 8 })).toHaveLength(2);
    expect(openConfigurations({ ...state, chosen: 9 })).toHaveLength(1);
  });

  it.each([[null], ['members'], [{ kind: 'members' }], [{ kind: 'members', members: [1] }]])(
    'is not changed by %j',
    (other) => expect(isReconfiguration(other)).toBe(false),
  );
});
