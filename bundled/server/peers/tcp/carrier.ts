import type { Socket } from 'node:net';
import { createFrameReader } from '../../../../core/wire/frame.ts';
import { createByteCodec } from '../../byte-codec.ts';
import {
  type InboundPeer,
  type Carrier,
  type OutboundConnection,
  maxMessageBytes,
  maxUnreadBytes,
} from '../carrier.ts';
import { decodeMessage } from './codec/decode.ts';
import { MessageEncoder } from './codec/encode.ts';
import { dial } from './dial.ts';
import {
  parseHelloFrame,
  frameKinds,
  maxHandshakeBytes,
  encodeMessageFrames,
  pingFrame,
  pongFrame,
  encodeRefusalFrame,
  welcomeFrame,
} from './frames.ts';

const encoder = new MessageEncoder();

/** Sends length-prefixed binary frames. */
export const tcpCarrier: Carrier = {
  codec: createByteCodec((message) => encoder.encode(message), decodeMessage),
  dial: async (options) => wrapSocket(await dial(options)),
  createAcceptor: () => ({ take: accept, close: () => undefined }),
};

function wrapSocket(socket: Socket): OutboundConnection {
  return {
    send(payloads) {
      const bytes = encodeMessageFrames(payloads);
      socket.write(bytes);
      return bytes.length;
    },
    ping: () => void socket.write(pingFrame),
    waitingBytes: () => socket.writableLength,
    listen(onPong, onClose) {
      const reader = createFrameReader(1);
      socket.on('data', (chunk: Buffer) => {
        reader.push(chunk);
        try {
          for (let frame = reader.next(); frame !== null; frame = reader.next()) {
            if (frame[0] !== frameKinds.pong) throw new Error('expected nothing but pongs');
            onPong();
          }
        } catch {
          socket.destroy();
        }
      });
      socket.on('close', onClose);
    },
    close: () => void socket.destroy(),
  };
}

function accept(socket: Socket, peer: InboundPeer): void {
  const reader = createFrameReader(maxHandshakeBytes);
  const handleFrame = (frame: Uint8Array): void => {
    if (!peer.isAccepted()) {
      const reason = peer.handshake(parseHelloFrame(frame));
      if (reason !== null) {
        socket.end(encodeRefusalFrame(reason));
        return;
      }
      reader.limit(maxMessageBytes + 1);
      socket.write(welcomeFrame);
    } else if (frame[0] === frameKinds.message) {
      peer.message(frame.subarray(1));
    } else if (frame[0] === frameKinds.ping && socket.writableLength <= maxUnreadBytes) {
      socket.write(pongFrame);
    } else {
      peer.disconnect();
    }
  };
  let isRefused = false;
  socket.on('data', (chunk: Buffer) => {
    if (isRefused) return;
    peer.recordTraffic(0, chunk.length);
    try {
      reader.push(chunk);
      while (!socket.destroyed && !isRefused) {
        const frame = reader.next();
        if (frame === null) return;
        peer.recordTraffic(1, 0);
        handleFrame(frame);
        isRefused = !peer.isAccepted();
      }
    } catch {
      peer.disconnect();
    }
  });
  socket.resume();
}
