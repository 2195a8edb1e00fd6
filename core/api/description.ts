// What a system's `api` tells about a service, whichever format described it.
import type { Node } from '../cluster/cluster.ts';
import { type Json, isObject } from '../json.ts';
import type { Clock } from '../time/clock.ts';

/** The operations by which a history records requests to an `api`. Their values have the requests. */
export const apiOps = { read: 'api-read', write: 'api-write' } as const;

/** The values that a part of a request may have. Shapes may form cycles. */
export type Shape =
  | { readonly kind: 'constant'; readonly values: readonly Json[] }
  | Leaf
  | Choice
  | List
  | { readonly kind: 'record'; readonly fields: readonly Field[] };

export interface Choice {
  readonly kind: 'choice';
  readonly options: readonly Shape[];
  /** Whole values, which are tried before the options. */
  readonly examples?: readonly Json[];
  /** Whether null may end a value that has become large. */
  readonly isNullable?: boolean;
}

export interface List {
  readonly kind: 'list';
  readonly item: Shape;
  /** The shapes of the first items, as in a tuple. */
  readonly leading?: readonly Shape[];
  readonly minItems: number;
  readonly maxItems?: number | undefined;
}

/** A value that comes from a small pool, or from an earlier response. */
export interface Leaf {
  readonly kind: 'leaf';
  /** A `name` identifies an object, as in a URL. A `word` may also be a symbol of a command language. */
  readonly type: 'name' | 'string' | 'word' | 'integer' | 'number' | 'boolean';
  /** Whether it is the value of `If-Match`, which the `ETag` of its object gives. */
  readonly isEntityTag?: boolean;
  /** They are tried before the values of the pool. */
  readonly examples?: readonly Json[];
  /** How a value of the pool is written. Default: as it is. */
  readonly encoding?: 'base64' | 'decimal';
  /** The limits of a number, or of the length of a text. */
  readonly min?: number | undefined;
  readonly max?: number | undefined;
  /** A number is a multiple of it. */
  readonly step?: number | undefined;
}

export interface Field {
  readonly name: string;
  readonly shape: Shape;
  /**
   * A `usual` field comes from an example, which does not say whether it is required. An optional field that
   * would need an invented address is `never` sent.
   */
  readonly presence: 'required' | 'usual' | 'optional' | 'never';
  /** Further words for what it identifies, such as the segment of a URL that precedes it. */
  readonly context?: string | undefined;
  /** The list of the same record whose length it states. */
  readonly lengthOf?: string | undefined;
}

export interface ApiOperation {
  /** Such as `GET /cards/{cardId}` or `XGROUP CREATE`. */
  readonly name: string;
  /** Operations of a group act on the same kind of object. */
  readonly group: string;
  /** Whether it acts on the objects of all groups. */
  readonly isGeneric?: boolean;
  /** The segments of its URL, with `{}` for each parameter. Empty if it has no URL. */
  readonly path: readonly string[];
  readonly isRead: boolean;
  /** Over HTTP, a record whose field `params` has the placeholders that name the request's object. */
  readonly shape: Shape;
}

export interface ApiDescription {
  readonly operations: readonly ApiOperation[];
  /** The operations that dtest never sends, each with the reason as a clause. */
  readonly omitted: readonly { readonly name: string; readonly reason: string }[];
}

/** A request whose arguments have the shape of its operation. */
export interface ApiRequest {
  readonly operation: string;
  readonly args: Json;
}

/** Returns the placeholders that name the object of a request over HTTP. */
export function getParams({
  args,
}: Pick<ApiRequest, 'args'>): Readonly<Record<string, Json | undefined>> {
  return isObject(args) && isObject(args.params) ? args.params : {};
}

export interface ApiAnswer {
  /** As in HTTP, or 0 if no response arrived. The body is then the error. */
  readonly status: number;
  readonly body: Json;
  /** The last segment of the `Location` header. */
  readonly createdId?: string;
  /** `etag`, and the headers that are named like identifiers. Later requests may use them, but they are not compared. */
  readonly headers?: Readonly<Record<string, string>>;
}

/** Status 303 points to the result of a request that has succeeded (RFC 9110, 15.4.4). */
export function isAccepted(answer: ApiAnswer | undefined): boolean {
  const { status = 0 } = answer ?? {};
  return (status >= 200 && status < 300) || status === 303;
}

/** Whether the node has said nothing about its data, as while it starts or has no leader. */
export function isUnavailable({ status }: ApiAnswer): boolean {
  return [0, 502, 503, 504].includes(status);
}

/** Sends one request at a time to one node. */
export interface ApiConnection extends Disposable {
  /** Never rejects. */
  send(request: ApiRequest): Promise<ApiAnswer>;
}

export interface ApiConnectOptions {
  readonly timeoutMs: number;
  readonly clock: Clock;
}

export interface ApiDriver {
  /** The fields that the user has declared to differ by design, each as `FIELD` or `OPERATION FIELD`. */
  readonly ignored: readonly string[];
  /** The outcomes of races that the user has declared intended, each as `[A, B]` or `[A, B] OUTCOME`. */
  readonly accepted: readonly string[];
  /** Present if a node serves the description. No other request can be sent before `describe` has asked for it. */
  readonly descriptionRequest?: ApiRequest;
  /** Asks the node only if the service describes itself. */
  describe(connection: ApiConnection): Promise<ApiDescription>;
  connect(node: Node, options: ApiConnectOptions): ApiConnection;
  /** Returns a request as a user would write it. */
  format(request: ApiRequest): string;
  /** Returns the words of a command that sends a request to `NODE`, without the headers of all requests. */
  toCommand(request: ApiRequest): string[];
}
