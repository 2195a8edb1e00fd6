import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createGate, holdLimitBytes } from './gate.ts';
import type { Segment, Sink } from './stage.ts';

/** A sink that is full after this many segments. */
function recorder(): Sink & { readonly taken: Segment[]; room: number } {
  const sink = {
    taken: [] as Segment[],
    room: Infinity,
    push: (parcel: Segment): void => {
      sink.taken.push(parcel);
      sink.room -= 1;
    },
    isFull: (): boolean => sink.room <= 0,
  };
  return sink;
}

function bytes(text: string): Segment {
  return { kind: 'bytes', bytes: Buffer.from(text) };
}

/** Creates a gate in front of a recorder, on a link that is cut or not. */
function createTestGate(isCut: boolean) {
  const sink = recorder();
  const state = { isCut, held: 0 };
  const gate = createGate({ isCut: () => state.isCut, onHeld: () => state.held++ }, sink);
  const heal = (): void => {
    state.isCut = false;
    gate.update();
  };
  return { gate, sink, state, heal };
}

const command = fc.oneof(
  { weight: 4, arbitrary: fc.constant('push' as const) },
  fc.constantFrom('cut' as const, 'heal' as const, 'stall' as const, 'drain' as const),
);

describe('a gate', () => {
  it('passes nothing while cut, and never loses or reorders data', async () => {
    await fc.assert(
      fc.property(fc.array(command, { maxLength: 60 }), (commands) => {
        const { gate, sink, state, heal } = createTestGate(false);
        let sent = 0;
        for (const each of commands) {
          const before = sink.taken.length;
          if (each === 'push') gate.push(bytes(String((sent += 1))));
          if (each === 'cut') state.isCut = true;
          if (each === 'heal') state.isCut = false;
          if (each === 'stall') sink.room = 0;
          if (each === 'drain') sink.room = Infinity;
          gate.update();
          if (state.isCut) expect(sink.taken.length).toBe(before);
        }
        sink.room = Infinity;
        heal();
        const expected = Array.from({ length: sent }, (_, at) => bytes(String(at + 1)));
        expect(sink.taken).toEqual(expected);
        expect(gate.queuedBytes()).toBe(0);
      }),
    );
  });

  it('holds a FIN behind the preceding bytes', () => {
    const { gate, sink, state, heal } = createTestGate(true);
    gate.push(bytes('last words'));
    gate.push({ kind: 'end' });
    heal();
    expect(sink.taken).toEqual([bytes('last words'), { kind: 'end' }]);
    expect(state.held).toBe(2);
  });

  it('discards held data when the sender resets, and delivers the reset only after the heal', () => {
    const { gate, sink, heal } = createTestGate(true);
    gate.push(bytes('never retransmitted'));
    gate.push({ kind: 'reset' });
    gate.update();
    expect(sink.taken).toEqual([]);
    heal();
    expect(sink.taken).toEqual([{ kind: 'reset' }]);
  });

  it('forwards a reset even to a full receiver', () => {
    const { gate, sink, heal } = createTestGate(true);
    sink.room = 0;
    gate.push({ kind: 'reset' });
    heal();
    expect(sink.taken).toEqual([{ kind: 'reset' }]);
  });

  it('is full at its limit, until the heal', () => {
    const { gate, heal } = createTestGate(true);
    gate.push(bytes('x'.repeat(holdLimitBytes - 1)));
    expect(gate.isFull()).toBe(false);
    gate.push(bytes('x'));
    expect(gate.isFull()).toBe(true);
    heal();
    expect(gate.isFull()).toBe(false);
  });
});
