import { join } from 'node:path';
import {
  type ClientDuplexStream,
  Metadata,
  Server,
  ServerCredentials,
  type ServerDuplexStream,
  type ServiceClientConstructor,
  credentials,
  loadPackageDefinition,
  status,
} from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';
import { afterEach, describe, expect, it } from 'vitest';
import { rngOf } from '../../../../core/math/rng.ts';
import { eventually } from '../../../../core/testing/eventually.ts';
import { allocateAddresses } from '../../testing/ports.ts';
import { encodeHelloHeaders } from '../hello-headers.ts';
import { createPeerTransport } from '../transport.ts';
import { grpcCarrier } from './carrier.ts';

interface Batch {
  readonly messages?: readonly Uint8Array[];
}

interface PeersClient {
  Deliver(metadata: Metadata): ClientDuplexStream<Batch, object>;
  close(): void;
}

const definition = loadPackageDefinition(loadSync(join(import.meta.dirname, 'peers.proto')));
const { Peers } = definition.dtest as unknown as { readonly Peers: ServiceClientConstructor };

const closers: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0)) await close();
});

describe('the library @grpc/grpc-js', () => {
  it('can call a node using peers.proto, and receives the reason for a rejection', async () => {
    const [listen] = await allocateAddresses(1);
    const heard: string[] = [];
    const node = createPeerTransport({
      name: 'grpc',
      carrier: grpcCarrier,
      self: 'n1',
      nodes: ['n1', 'n2'],
      cluster: 'test',
      listen: listen!,
      peers: {},
      rng: rngOf(1, 'n1'),
      log: () => undefined,
    });
    await node.start(
      (from, payload) => heard.push(`${from}: ${Buffer.from(payload).toString()}`) > 0,
    );
    closers.push(() => node.close());
    const call = (from: string): ClientDuplexStream<Batch, object> => {
      const target = `127.0.0.1:${listen!.port}`;
      const client = new Peers(target, credentials.createInsecure()) as unknown as PeersClient;
      closers.push(() => client.close());
      const metadata = new Metadata();
      const headers = encodeHelloHeaders({ cluster: 'test', from, to: 'n1' });
      for (const [name, value] of Object.entries(headers)) metadata.set(name, value);
      return client.Deliver(metadata);
    };

    const known = call('n2');
    let pongs = 0;
    known.on('data', () => pongs++).on('error', () => undefined);
    known.write({ messages: [Buffer.from('one'), Buffer.from('two')] });
    known.write({});
    await eventually('the pong', () => pongs === 1);
    expect(heard).toEqual(['n2: one', 'n2: two']);
    known.end();
    const ended = await new Promise((resolve) => known.on('status', resolve));
    expect(ended).toMatchObject({ code: status.OK });

    const refused = await new Promise((resolve) => call('n9').on('error', resolve));
    expect(refused).toMatchObject({
      code: status.PERMISSION_DENIED,
      details: 'expected one of the nodes n1, n2 other than n1',
    });
  });

  it('can be called by a node', async () => {
    const heard: string[] = [];
    const server = new Server();
    server.addService(Peers.service, {
      Deliver(call: ServerDuplexStream<Batch, object>) {
        call.sendMetadata(new Metadata());
        call.on('data', ({ messages = [] }: Batch) => {
          heard.push(...messages.map((each) => Buffer.from(each).toString()));
          if (messages.length === 0) call.write({});
        });
      },
    });
    const port = await new Promise<number>((resolve, reject) => {
      server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) => {
        if (error === null) resolve(bound);
        else reject(error);
      });
    });
    closers.push(() => server.forceShutdown());
    const outgoing = await grpcCarrier.dial({
      address: { host: '127.0.0.1', port },
      hello: { cluster: 'test', from: 'n1', to: 'n2' },
      timeoutMs: 300_000,
      signal: new AbortController().signal,
    });
    closers.push(() => outgoing.close());
    let pongs = 0;
    outgoing.listen(
      () => pongs++,
      () => undefined,
    );
    outgoing.send([Buffer.from('one'), Buffer.from('two')]);
    outgoing.ping();
    await eventually('the pong', () => pongs === 1);
    expect(heard).toEqual(['one', 'two']);
  });
});
