import { describe, expect, it } from 'vitest';
import type { Consensus, ConsensusEffect } from '../consensus.ts';
import { TestCluster } from './cluster.ts';
import { type SequencerMessage, type SequencerState, sequencer } from './sequencer.ts';

type Sequencer = Consensus<SequencerState, SequencerMessage>;
type Effects = ConsensusEffect<SequencerMessage>[];

/** Proposes and reads 30 times, and waits until a follower has applied every command. */
function exercise(consensus: Sequencer): void {
  const cluster = new TestCluster({ consensus, nodes: 3, seed: 1 });
  const commands = 30;
  for (let at = 0; at < commands; at++) {
    cluster.propose('n1', `c${at}`);
    cluster.runFor(10);
    cluster.read('n1');
  }
  const { machine } = cluster.node('n2');
  cluster.runUntil('n2 to catch up', () => machine.appliedIndex === commands, 1000);
}

/** Wraps the sequencer so that some of its effects are modified. */
function mutateEffects(mutate: (effects: Effects, state: SequencerState) => Effects): Sequencer {
  return {
    ...sequencer,
    step: (state, input, nowMs) => mutate(sequencer.step(state, input, nowMs), state),
  };
}

describe('a test cluster', () => {
  it('finds no violation in a correct protocol', () => {
    expect(() => exercise(sequencer)).not.toThrow();
  });

  it('detects a protocol that applies commands out of order', () => {
    const swapped = mutateEffects((effects, { self }) =>
      effects.map((each) =>
        each.kind === 'apply' && self === 'n2'
          ? { ...each, entries: each.entries.map((entry) => ({ ...entry, command: 'other' })) }
          : each,
      ),
    );
    expect(() => exercise(swapped)).toThrow('state machine safety');
  });

  it('detects a protocol that skips an index', () => {
    const skipping = mutateEffects((effects) =>
      effects.map((each) =>
        each.kind === 'apply'
          ? { ...each, entries: each.entries.filter(({ index }) => index !== 5) }
          : each,
      ),
    );
    expect(() => exercise(skipping)).toThrow('apply order');
  });

  it('detects a protocol that rejects a command that it has appended', () => {
    const denying = mutateEffects((effects) =>
      effects.map((each) =>
        each.kind === 'proposed' && each.index % 5 === 0
          ? { kind: 'rejected', id: each.id, reason: 'overloaded' }
          : each,
      ),
    );
    expect(() => exercise(denying)).toThrow('fate of proposals');
  });

  it('detects a protocol that reports the wrong index', () => {
    const misnaming = mutateEffects((effects) =>
      effects.map((each) => (each.kind === 'proposed' ? { ...each, index: each.index + 1 } : each)),
    );
    expect(() => exercise(misnaming)).toThrow('fate of proposals');
  });

  it('detects a protocol that serves stale reads', () => {
    const stale = mutateEffects((effects) =>
      effects.map((each) =>
        each.kind === 'readable' ? { ...each, index: Math.max(0, each.index - 1) } : each,
      ),
    );
    expect(() => exercise(stale)).toThrow('linearizable reads');
  });

  it('detects a protocol that stops making progress', () => {
    const mute = mutateEffects((effects, { log }) =>
      log.length > 20 ? effects.filter(({ kind }) => kind !== 'send') : effects,
    );
    expect(() => exercise(mute)).toThrow('progress');
  });

  it('detects a protocol that requests ticks endlessly', () => {
    const restless = { ...sequencer, wakeAt: () => 0 };
    expect(() => exercise(restless)).toThrow('wake-up');
  });
});

describe('a node', () => {
  const options = { consensus: sequencer, nodes: 3, seed: 1 } as const;

  it('loses unsynced writes on power loss, and keeps synced ones', () => {
    const cluster = new TestCluster({ ...options, fsyncMs: [5, 5] });
    cluster.propose('n1', 'kept');
    cluster.runFor(6);
    cluster.propose('n1', 'lost');
    cluster.node('n1').crash();
    cluster.node('n1').start();
    cluster.runFor(100);
    expect(cluster.node('n2').machine.commands).toEqual(['kept']);
  });

  it('may keep some unsynced records', () => {
    const cluster = new TestCluster({ ...options, fsyncMs: [5, 5] });
    cluster.propose('n1', 'one');
    cluster.propose('n1', 'two');
    cluster.node('n1').crash(1);
    cluster.node('n1').start();
    cluster.runFor(100);
    expect(cluster.node('n2').machine.commands).toEqual(['one']);
  });

  it('defers inputs while it is paused', () => {
    const cluster = new TestCluster(options);
    cluster.node('n2').pause();
    cluster.propose('n1', 'x');
    cluster.runFor(100);
    expect(cluster.node('n2').machine.commands).toEqual([]);
    cluster.node('n2').resume();
    cluster.runFor(1);
    expect(cluster.node('n2').machine.commands).toEqual(['x']);
  });

  it('serves all waiting writes with one sync', () => {
    const cluster = new TestCluster({ ...options, fsyncMs: [5, 5] });
    for (let at = 0; at < 10; at++) cluster.propose('n1', at);
    cluster.runFor(11);
    expect(cluster.node('n1').machine.appliedIndex).toBe(10);
  });

  it('reports what it was waiting for when a deadline passes', () => {
    const cluster = new TestCluster(options);
    expect(() => cluster.runUntil('a miracle', () => false, 50)).toThrow(
      'expected a miracle within 50 ms',
    );
  });
});
