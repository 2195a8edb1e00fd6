import type { Socket } from 'node:net';
import { type ProxyLink, createGate } from './gate.ts';
import { createPace } from './pace.ts';
import { type Sink, createPipeline } from './pipeline.ts';

/** One direction of one connection. */
export interface Flow {
  /** Forwards whatever can move after a change of the link or the sockets. */
  readonly update: () => void;
  readonly heldBytes: () => number;
  /** The number of bytes that impairments are delaying. */
  readonly lateBytes: () => number;
}

/**
 * Forwards the data, FIN and RST of `from` to `to`, applying the link's impairments and cuts. Data
 * that cannot be accepted yet stays in the kernel, so the sender gets the same back pressure as
 * without a proxy.
 */
export function createFlow(from: Socket, to: Socket, way: ProxyLink): Flow {
  const gate = createGate(way);
  const update = (): void => {
    stages.update();
    if (!stages.isFull()) from.resume();
  };
  const pace = createPace(way, {
    onMoved: update,
    onReset: (ending) => {
      for (const socket of [from, to]) {
        if (ending === 'rst') socket.resetAndDestroy();
        else closeGracefully(socket);
      }
    },
  });
  // The gate comes last, so that nothing is delivered once a link is cut.
  const stages = createPipeline([pace.stage, gate.stage], socketSink(to));
  from.on('data', (bytes: Buffer) => {
    stages.push({ kind: 'bytes', bytes });
    if (stages.isFull()) from.pause();
    // A probe's connection, which counts no resets, must stay open.
    if (way.onReset !== undefined && Math.random() < (way.lane?.()?.impairments.idleCloses ?? 0)) {
      way.onReset();
      stages.push({ kind: 'end' });
      closeGracefully(from);
    }
  });
  from.on('end', () => stages.push({ kind: 'end' }));
  from.on('close', (hadError) => {
    if (hadError) stages.push({ kind: 'reset' });
  });
  to.on('drain', update);
  return { update, heldBytes: gate.heldBytes, lateBytes: pace.lateBytes };
}

/** Sends FIN and forwards nothing more. Later data is read, since the kernel would answer it with RST. */
function closeGracefully(socket: Socket): void {
  socket.removeAllListeners('data').end().resume();
}

/**
 * A closed receiver counts as full: it acknowledges nothing, and its reset eventually reaches the
 * sender.
 */
function socketSink(to: Socket): Sink {
  return {
    push(segment) {
      if (to.destroyed || (to.writableEnded && segment.kind === 'bytes')) return;
      switch (segment.kind) {
        case 'bytes':
          to.write(segment.bytes);
          break;
        case 'end':
          to.end();
          break;
        case 'reset':
          to.resetAndDestroy();
          break;
      }
    },
    isFull: () => to.destroyed || to.writableNeedDrain,
  };
}
