import type { Address } from '../../../core/cluster/cluster.ts';
import type { Port } from './listeners.ts';

/**
 * Where a relay forwards to: a fixed address, or the destination that a connection had before the
 * hub redirected it. The hub's own address stands for the host's loopback.
 */
export type RelayTarget = Address | { readonly hub: string };

/** A request to a relay. `serve` carries a socket, and so does the reply to `open`. */
export type RelayRequest =
  | ({ readonly kind: 'open'; readonly host: string } & Port)
  | { readonly kind: 'serve'; readonly key: string; readonly target: RelayTarget }
  | { readonly kind: 'close'; readonly key: string };
