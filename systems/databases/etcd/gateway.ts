import type { IncomingMessage } from 'node:http';
import { json, text } from 'node:stream/consumers';
import type { Target } from '../../custom/peer.ts';
import { sendDirectly } from '../direct-http.ts';

type Member = Pick<Target, 'url' | 'signal'>;

/**
 * A key-value pair. The gateway encodes 64-bit integers as strings, and omits fields that are 0 or
 * false.
 */
export interface KeyValue {
  readonly key: string;
  readonly value?: string;
  readonly create_revision: string;
  readonly mod_revision: string;
}

/** The response fields that dtest reads, across all methods. */
export interface GatewayResponse {
  readonly header: { readonly revision: string };
  readonly kvs?: readonly KeyValue[];
  readonly succeeded?: boolean;
  readonly responses?: readonly { readonly response_range?: Pick<GatewayResponse, 'kvs'> }[];
  readonly deleted?: string;
  readonly ID?: string;
  /** One message of a streaming response. */
  readonly result?: {
    readonly TTL?: string;
    readonly canceled?: boolean;
    /** Set if a watch was canceled because its start is older than this revision. */
    readonly compact_revision?: string;
    readonly events?: readonly { readonly kv: KeyValue }[];
  };
}

/**
 * Calls a method of etcd's JSON gateway, which every member serves alongside gRPC. Rejects if the
 * response is an error.
 */
export async function callGateway(
  member: Member,
  method: string,
  body: object,
): Promise<GatewayResponse> {
  const answer = (await json(await post(member, method, body))) as GatewayResponse;
  // A method that returns a stream can report an error after its status.
  if ('header' in answer || 'result' in answer) return answer;
  throw new Error(`${method}: expected a result, got ${JSON.stringify(answer)}`);
}

/**
 * Posts a JSON request to etcd's v3 HTTP gateway, and returns the response stream. Rejects unless
 * the status is 200: the body of an error differs between releases, and may look like an empty result.
 */
export async function post(
  { url, signal }: Member,
  method: string,
  body: object,
): Promise<IncomingMessage> {
  const request = { method: 'POST', body: JSON.stringify(body), signal };
  const response = await sendDirectly(`${url}/v3/${method}`, request);
  if (response.statusCode === 200) return response;
  throw new Error(`${method}: ${String(response.statusCode)} ${await text(response)}`);
}

export function toBase64(text: string): string {
  return Buffer.from(text).toString('base64');
}

/** Builds the body of a gateway put request, with the value as JSON. */
export function putRequest(key: string, value: unknown): object {
  return { key: toBase64(key), value: toBase64(JSON.stringify(value)) };
}

/**
 * Decodes the base64-encoded JSON value of an etcd key-value pair. Returns null if the pair or its
 * value is missing.
 */
export function decodeValue(pair: KeyValue | undefined): unknown {
  return pair?.value === undefined
    ? null
    : JSON.parse(Buffer.from(pair.value, 'base64').toString());
}

/** Builds a transaction comparison that succeeds if the key has not changed since it was read. */
export function compareUnchanged(key: string, pair: KeyValue | undefined): object {
  return { key: toBase64(key), target: 'MOD', mod_revision: pair?.mod_revision ?? '0' };
}
