// Separate from tls.ts, because the public types must compile without those of Node.js.
import type { Peer } from './peer.ts';

/**
 * How clients connect with TLS. Certificates and keys are PEM text, or paths relative to the system
 * file. The certificate of a node is always verified.
 */
export interface TlsOptions {
  /** The CA that signed the nodes' certificates, or a self-signed one. Default: the CAs of Node.js. */
  readonly ca?: string;
  /** The client's certificate, for mutual TLS. Default: none. */
  readonly cert?: string;
  /** The private key of `cert`. */
  readonly key?: string;
  /** The name that a node's certificate must have. Default: the host of the node's address. */
  readonly serverName?: string | ((node: Peer) => string);
}
