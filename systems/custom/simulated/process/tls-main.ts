// The simulated process that holds the TLS connections of dtest's own clients.
import { type SecureContext, type TLSSocket, connect, createSecureContext } from 'node:tls';
import type { Address } from '../../../../core/cluster/cluster.ts';
import { type TlsIdentity, verifyName } from '../../tls-identity.ts';
import { serve } from './serve.ts';

export interface TlsRequest extends Address {
  readonly id: number;
  readonly identity: TlsIdentity;
  /** For ALPN. */
  readonly protocols: readonly string[];
}

export type TlsEvent =
  | { readonly kind: 'open' | 'end' }
  | { readonly kind: 'data'; readonly base64: string }
  | { readonly kind: 'error'; readonly code: string; readonly message: string };

const sockets = new Map<number, TLSSocket>();
const contexts = new Map<string, SecureContext>();

/** Resolves when the connection has closed. */
function open(
  { id, host, port, identity, protocols }: TlsRequest,
  onEvent: (event: TlsEvent) => void,
): Promise<void> {
  const socket = connect({
    ...verifyName(identity.name ?? host),
    host,
    port,
    secureContext: getContext(identity),
    ...(protocols.length > 0 && { ALPNProtocols: [...protocols] }),
  });
  sockets.set(id, socket.setNoDelay());
  socket.on('secureConnect', () => onEvent({ kind: 'open' }));
  socket.on('data', (bytes: Buffer) => onEvent({ kind: 'data', base64: bytes.toString('base64') }));
  socket.on('end', () => onEvent({ kind: 'end' }));
  socket.on('error', ({ code = 'EIO', message }: NodeJS.ErrnoException) =>
    onEvent({ kind: 'error', code, message }),
  );
  return new Promise((resolve) => {
    socket.on('close', () => {
      sockets.delete(id);
      resolve();
    });
  });
}

function getContext({ pem }: TlsIdentity): SecureContext {
  const key = JSON.stringify(pem);
  const context = contexts.get(key) ?? createSecureContext(pem);
  contexts.set(key, context);
  return context;
}

serve({
  connect: open,
  write: (id: number, base64: string) => void sockets.get(id)?.write(base64, 'base64'),
  end: (id: number) => void sockets.get(id)?.end(),
  close: (id: number) => void sockets.get(id)?.destroy(),
});
