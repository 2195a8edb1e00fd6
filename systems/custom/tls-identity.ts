import { isIP } from 'node:net';
import { type ConnectionOptions, checkServerIdentity } from 'node:tls';

export type PemField = 'ca' | 'cert' | 'key';

/** Whom one connection trusts and what it presents, as data that another process can take. */
export interface TlsIdentity {
  readonly pem: Readonly<Partial<Record<PemField, string>>>;
  /** The name that the server's certificate must have. Default: the host. */
  readonly name?: string;
}

/** Returns the options with which a connection accepts only a trusted certificate for this name. */
export function verifyName(name: string): ConnectionOptions {
  return {
    // An explicit value takes precedence over NODE_TLS_REJECT_UNAUTHORIZED.
    rejectUnauthorized: true,
    // Server Name Indication cannot carry an IP address (RFC 6066, section 3).
    ...(isIP(name) === 0 ? { servername: name } : {}),
    checkServerIdentity: (_, certificate) => checkServerIdentity(name, certificate),
  };
}
