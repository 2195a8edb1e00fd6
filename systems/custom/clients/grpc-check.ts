import { assertKnown } from '../../../core/options/nearest.ts';
import { type GrpcService, type Message, findMethod } from './grpc-service.ts';
import { findFieldType } from './grpc-messages.ts';
import type { GrpcClient } from './grpc.ts';
import { type ParsedRequest, renderRequest } from './http-requests.ts';
import { formatError } from '../outcomes.ts';

/**
 * Validates each call against the proto file. Throws on an unknown method or field, because the
 * gRPC libraries silently drop unknown fields.
 */
export function checkCalls({ calls, options }: GrpcClient, service: GrpcService): void {
  const methods = Object.keys(service.Client.service);
  for (const [operation, call] of Object.entries(calls)) {
    const name = call.path.slice(1);
    const method = findMethod(service, name);
    if (method === undefined) {
      assertKnown([name], methods, `for ${operation} a method of ${options.service}`);
      continue;
    }
    if (method.requestStream) {
      throw new Error(
        `expected for ${operation} a method with one request, but ${name} takes a stream; call it from a client of functions or a \`program\``,
      );
    }
    const request = method.requestType.type;
    checkFields(buildSampleRequest(operation, call), request, {
      service,
      what: `in the request of ${operation} fields of`,
    });
    for (const { path, condition = [] } of call.answers) {
      for (const place of [path, condition]) {
        // Each field of a stream is a list.
        const fields = place.filter((field) => !method.responseStream || field !== '*');
        const answer = fields.reduceRight<unknown>((inner, field) => ({ [field]: inner }), null);
        checkFields(answer, method.responseType.type, {
          service,
          what: `in the answer to ${operation} fields of`,
          isAnswer: true,
        });
      }
    }
  }
}

const sampleArguments = { key: '1', value: 1, from: 1, to: 2, token: 1, leaseMs: 1 };

function buildSampleRequest(operation: string, call: ParsedRequest): unknown {
  const { body = '{}' } = renderRequest(call, sampleArguments);
  try {
    return JSON.parse(body);
  } catch (error) {
    throw new Error(
      `expected the request of ${operation} as JSON, got ${body}: ${formatError(error)}`,
    );
  }
}

interface CheckContext {
  readonly service: GrpcService;
  readonly what: string;
  readonly isAnswer?: boolean;
}

function checkFields(value: unknown, message: Message, context: CheckContext): void {
  if (typeof value !== 'object' || value === null) return;
  const { service, what, isAnswer = false } = context;
  const known = [...message.field, ...(isAnswer ? message.oneofDecl : [])].map(({ name }) => name);
  assertKnown(Object.keys(value), known, `${what} ${message.name}`);
  for (const [name, inner] of Object.entries(value)) {
    const field = message.field.find((each) => each.name === name);
    // The keys of repeated fields and maps are not field names.
    if (field?.type !== 'TYPE_MESSAGE' || field.label === 'LABEL_REPEATED') continue;
    // Well-known types have special JSON representations.
    if (field.typeName.includes('google.protobuf.')) continue;
    const type = findFieldType(service, message, field);
    if (type !== undefined) checkFields(inner, type, context);
  }
}
