import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { type ConnectionOptions, createSecureContext } from 'node:tls';
import { assertKnown } from '../../core/options/nearest.ts';
import type { SystemDefinition } from './definition.ts';
import { formatError } from './outcomes.ts';
import type { Peer } from './peer.ts';
import { type PemField, type TlsIdentity, verifyName } from './tls-identity.ts';
import type { TlsOptions } from './tls-options.ts';

/** The loaded TLS configuration of a system. */
export interface Tls {
  readonly pem: Readonly<Partial<Record<PemField, Buffer>>>;
  /** Returns the options of a connection to a node. */
  optionsFor(node: Peer): TlsConnection;
  /** The options of a connection to any other server, which gets no client certificate. */
  readonly outsideOptions: TlsConnection;
}

/** The options of a real connection, and the same as data for a simulated one. */
export interface TlsConnection extends ConnectionOptions {
  readonly identity: TlsIdentity;
}

const pemFields: readonly PemField[] = ['ca', 'cert', 'key'];

/**
 * Returns a function that reads the certificates on its first call, or undefined without `options`.
 * Listing a system or healing its cluster therefore does not need them.
 */
export function createTlsLoader(
  options: TlsOptions | undefined,
  directory: string,
): (() => Tls) | undefined {
  if (options === undefined) return undefined;
  let tls: Tls | undefined;
  return () => (tls ??= loadTls(options, directory));
}

/** Returns why the certificates cannot be loaded, or null if they can. */
export function checkTls(getTls: (() => Tls) | undefined): string | null {
  try {
    getTls?.();
    return null;
  } catch (error) {
    return formatError(error);
  }
}

/**
 * Warns a system with TLS if dtest opens the connections of its client in plain text. This is no
 * error, because the hooks of another role may need `tls`.
 */
export function listTlsWarnings({ client }: SystemDefinition<unknown>): readonly string[] {
  if (!('kind' in client) || client.kind !== 'text' || client.protocol === 'shell') return [];
  return [
    `expected http() or grpc() as the client of a system with \`tls\` or https:// addresses, got ${client.protocol}(), which connects without TLS; to encrypt its requests, use shell(), program() or functions with a client that supports TLS`,
  ];
}

function loadTls(options: TlsOptions, directory: string): Tls {
  assertKnown(Object.keys(options), [...pemFields, 'serverName'], 'fields of `tls`');
  if ((options.cert === undefined) !== (options.key === undefined)) {
    throw new Error('expected `tls` to have both `cert` and `key`, or neither; got only one');
  }
  const pem: Partial<Record<PemField, Buffer>> = {};
  for (const field of pemFields) {
    const source = options[field];
    if (source !== undefined) pem[field] = readPem(field, source, directory);
  }
  const secureContext = createContext(pem);
  const { serverName } = options;
  const texts: TlsIdentity['pem'] = Object.fromEntries(
    Object.entries(pem).map(([field, content]) => [field, content.toString()]),
  );
  const trusted = texts.ca === undefined ? {} : { ca: texts.ca };
  return {
    pem,
    outsideOptions: { ...trusted, rejectUnauthorized: true, identity: { pem: trusted } },
    optionsFor(node) {
      const name = (typeof serverName === 'function' ? serverName(node) : serverName) ?? node.host;
      return { ...verifyName(name), secureContext, identity: { pem: texts, name } };
    },
  };
}

const pemHeader = '-----BEGIN ';

function readPem(field: PemField, source: string, directory: string): Buffer {
  if (source.includes(pemHeader)) return Buffer.from(source);
  const expected = `expected \`tls.${field}\` to be PEM text or the path of a PEM file`;
  const path = resolve(directory, source);
  let content: Buffer;
  try {
    content = readFileSync(path);
  } catch (error) {
    throw new Error(`${expected}, but: ${formatError(error)}`, { cause: error });
  }
  if (content.includes(pemHeader)) return content;
  throw new Error(`${expected}, but ${path} has no "${pemHeader.trim()}" line`);
}

function createContext(pem: Tls['pem']): ReturnType<typeof createSecureContext> {
  try {
    return createSecureContext(pem);
  } catch (error) {
    throw new Error(
      `expected \`tls.key\` to be the unencrypted private key of \`tls.cert\`, but: ${formatError(error)}`,
      { cause: error },
    );
  }
}

/** Matched against messages, because the gRPC library does not keep error codes. */
const remedies: readonly (readonly [RegExp, string])[] = [
  [
    /self.signed certificate|unable to (?:verify the first|get local issuer)|certificate signature failure/,
    "the node's certificate is not trusted; set `tls.ca` to the CA that signed it",
  ],
  [
    /does not match certificate's altnames/,
    "set `tls.serverName` to one of the names in the node's certificate",
  ],
  [
    /certificate has expired|certificate is not yet valid/,
    "renew the node's certificate, or check the clock",
  ],
  [
    /alert (?:certificate|bad certificate|unknown ca|handshake failure)/,
    'the node requires a client certificate that it trusts; check `tls.cert` and `tls.key`',
  ],
  [
    /wrong version number|packet length too long/,
    'this port does not use TLS; remove `tls` and `https://`, or use another port',
  ],
];

/** Whether a connection failed because of the machine on which dtest runs. */
export function isOutOfPorts(error: unknown): boolean {
  return formatError(error).includes('EADDRNOTAVAIL');
}

/** Formats a connection error. If TLS or this machine caused it, the message says what to change. */
export function explainConnectionError(error: unknown): string {
  const message = formatError(error);
  if (isOutOfPorts(error)) {
    return "dtest's own machine has no free local port or address (EADDRNOTAVAIL); lower --rate";
  }
  const [, remedy] = remedies.find(([pattern]) => pattern.test(message)) ?? [];
  if (remedy === undefined) return message;
  // OpenSSL surrounds its reason with codes and a source location.
  const [, reason = message] = /SSL routines:\w*:([^:]+)/.exec(message) ?? [];
  return `TLS: ${remedy} (${reason.replace(/; if the root CA.*/s, '').trim()})`;
}
