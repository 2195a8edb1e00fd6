import { assertKnown } from '../../../core/options/nearest.ts';
import { type ResponseRules, ruleNames, validateRules } from './response-rules.ts';
import { grpcStatusNames } from './grpc-status.ts';
import { type ParsedRequest, parseOperations, parseRequest } from './http-requests.ts';

/** A call template: `Put {"key": "{key}", "value": {value}} -> path.in.response`. */
export type GrpcCall = string;

/** A call with conditions that apply to this operation only. */
export interface GrpcOperation extends ResponseRules<string> {
  readonly request: GrpcCall;
}

/**
 * Options of `grpc`. Conditions apply only to a status that the server sent, not to one caused by a
 * lost connection.
 */
export interface GrpcOptions extends ResponseRules<string> {
  /** The proto file, relative to the system file. */
  readonly proto: string;
  /** The fully qualified service name, such as `shop.v1.Inventory`. */
  readonly service: string;
  /**
   * Status codes after which the operation never takes effect, such as `ABORTED`. `fail` is the
   * general form. Default: none.
   */
  readonly notDone?: readonly string[];
  /** Metadata sent with every call, such as `{ authorization: 'Bearer …' }`. Default: none. */
  readonly metadata?: Readonly<Record<string, string>>;
}

/** A declarative gRPC client. */
export interface GrpcClient {
  readonly kind: 'grpc';
  readonly calls: Readonly<Record<string, ParsedRequest>>;
  readonly options: GrpcOptions;
}

/**
 * Defines a client by one call per operation: the method, its request as JSON, and the location of
 * the value in the response. Loads `@grpc/grpc-js` and `@grpc/proto-loader` from your project.
 */
export function grpc(
  calls: Readonly<Record<string, GrpcCall | GrpcOperation>>,
  options: GrpcOptions,
): GrpcClient {
  const known = [...ruleNames, 'notDone', 'proto', 'service', 'metadata'];
  assertKnown(Object.keys(options), known, 'options of grpc');
  validateRules(options, validateGrpcStatus);
  return { kind: 'grpc', calls: parseOperations(calls, parseCall, validateGrpcStatus), options };
}

function parseCall(text: string): ParsedRequest {
  if (/^\w+\s*(?:\{|->|$)/.test(text)) return parseRequest(`POST /${text}`);
  throw new Error(`expected a call such as 'Get {"key": "{key}"} -> value', got "${text}"`);
}

function validateGrpcStatus(status: unknown, where: string): void {
  assertKnown([String(status)], grpcStatusNames, `${where} to name a gRPC status`);
}
