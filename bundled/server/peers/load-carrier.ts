import type { TransportName } from '../../../core/system/transport.ts';
import type { Carrier } from './carrier.ts';
import { tcpCarrier } from './tcp/carrier.ts';

/**
 * Loads the implementation of a peer transport (TCP, HTTP or gRPC). gRPC and HTTP are loaded only
 * on demand.
 */
export async function loadCarrier(name: TransportName): Promise<Carrier> {
  switch (name) {
    case 'tcp':
      return tcpCarrier;
    case 'grpc':
      return (await import('./grpc/carrier.ts')).grpcCarrier;
    case 'http':
      return (await import('./http/carrier.ts')).httpCarrier;
  }
}
