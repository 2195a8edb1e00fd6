import { join } from 'node:path';
import type { MethodDefinition, ServiceDefinition } from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodeBatch, encodeBatchFrame } from './batch.ts';
import { deliverPath } from './dial.ts';
import { createGrpcFrameReader } from './frame-reader.ts';

interface GeneratedBatch {
  readonly messages?: readonly Uint8Array[];
}

const { Deliver: generated } = loadSync(join(import.meta.dirname, 'peers.proto'))[
  'dtest.Peers'
] as ServiceDefinition as { readonly Deliver: MethodDefinition<GeneratedBatch, object> };

const batches = fc.array(fc.array(fc.uint8Array({ maxLength: 300 }), { maxLength: 5 }));
const plain = (messages: readonly Uint8Array[] = []): number[][] =>
  messages.map((each) => [...each]);

describe('the service of peers.proto', () => {
  it('has the path and the streams that nodes use', () => {
    expect(generated).toMatchObject({
      path: deliverPath,
      requestStream: true,
      responseStream: true,
    });
    expect(generated.responseSerialize({})).toHaveLength(0);
  });

  it('defines the batches that nodes write and read, however the stream is chunked', async () => {
    await fc.assert(
      fc.property(batches, fc.integer({ min: 1, max: 50 }), (all, step) => {
        const stream = Buffer.concat(all.map(encodeBatchFrame));
        const reader = createGrpcFrameReader(10_000);
        const read: Uint8Array[] = [];
        for (let at = 0; at < stream.length; at += step) {
          reader.push(stream.subarray(at, at + step));
          for (let next = reader.next(); next !== null; next = reader.next()) read.push(next);
        }
        const written = all.map((messages) => generated.requestSerialize({ messages }));
        expect(plain(read)).toEqual(plain(written));
        for (const [at, bytes] of written.entries()) {
          expect(plain(decodeBatch(bytes))).toEqual(plain(all[at]));
        }
      }),
    );
  });

  it.each([
    ['a message that is cut short', '0a0541'],
    ['a length that is cut short', '0a80'],
    ['a length that is too long', '0affffffffff01'],
    ['another field', '120141'],
  ])('rejects a batch with %s', (_, hex) => {
    expect(() => decodeBatch(Buffer.from(hex, 'hex'))).toThrow(/^expected /);
  });

  it.each([
    ['compressed', '0100000000'],
    ['too long', '0000010000'],
  ])('rejects messages that are %s', (_, hex) => {
    const reader = createGrpcFrameReader(1000);
    reader.push(Buffer.from(hex, 'hex'));
    expect(() => reader.next()).toThrow('expected plain messages of at most 1000 bytes');
  });
});
