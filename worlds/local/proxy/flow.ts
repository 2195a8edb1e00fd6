import type { Socket } from 'node:net';
import { type ProxyLink, createGate } from './gate.ts';
import { createHoldStage } from './hold.ts';
import { type PaceOptions, createPace } from './pace.ts';
import type { Sink } from './stage.ts';

const faultWindowBytes = 256 * 1024;
/** So large that a distance does not limit the bandwidth. */
const distanceWindowBytes = 64 * 1024 * 1024;

export interface Pending {
  /** Bytes held by a cut. */
  readonly held: number;
  /** Bytes delayed by impairments. */
  readonly late: number;
}

/** One direction of one connection. */
export interface Flow {
  /** Forwards whatever can move after a change of the link or the sockets. */
  readonly update: () => void;
  readonly pending: () => Pending;
}

/**
 * Forwards the data, FIN and RST of `from` to `to`, applying the link's impairments and cuts. Data
 * that cannot be accepted yet stays in the kernel, so the sender gets the same back pressure as
 * without a proxy.
 */
export function createFlow(from: Socket, to: Socket, way: ProxyLink): Flow {
  // The gate comes last, so that nothing is delivered once a link is cut.
  const gate = createGate(way, socketSink(to));
  const update = (): void => {
    gate.update();
    distance.update();
    pace.update();
    if (!pace.isFull()) from.resume();
  };
  const options: PaceOptions = {
    windowBytes: faultWindowBytes,
    onMoved: update,
    onReset: (ending) => {
      for (const socket of [from, to]) {
        if (ending === 'rst') socket.resetAndDestroy();
        else closeGracefully(socket);
      }
    },
  };
  const wide = { ...options, windowBytes: distanceWindowBytes };
  const hold = createHoldStage(
    () => way.backlog?.(),
    gate,
    () => {
      for (const socket of [from, to]) abort(socket);
    },
  );
  const distance = createPace({ lane: () => way.distance?.() }, hold, wide);
  const pace = createPace(way, distance, options);
  from.on('data', (bytes: Buffer) => {
    pace.push({ kind: 'bytes', bytes });
    if (pace.isFull()) from.pause();
    // A probe's connection, which counts no resets, must stay open.
    if (way.onReset !== undefined && Math.random() < (way.lane?.()?.impairments.idleCloses ?? 0)) {
      way.onReset();
      pace.push({ kind: 'end' });
      closeGracefully(from);
    }
  });
  from.on('end', () => pace.push({ kind: 'end' }));
  from.on('close', (hadError) => {
    if (hadError) pace.push({ kind: 'reset' });
  });
  to.on('drain', update);
  return { update, pending: () => ({ held: gate.queuedBytes(), late: pace.queuedBytes() }) };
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

/** Sends RST if the socket is fully open. Node.js cannot reset one that is opening or closing. */
function abort(socket: Socket): void {
  if (socket.readyState === 'open') socket.resetAndDestroy();
  else socket.destroy();
}
