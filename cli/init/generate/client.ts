/* Generates the `client` field of a system file. */
import { relative } from 'node:path';
import { findMissingLibraries } from '../../../systems/custom/clients/grpc-libraries.ts';
import type { HttpExample } from '../sources/curl.ts';
import { type GuessedCalls, describeMissingCalls } from './calls.ts';
import { type Line, type Section, formatProperty, indent, quote } from './code.ts';
import type { ClientRequest, InferredRequests } from './requests.ts';

export interface ClientSection extends Section {
  /** The imports and functions that precede the definition. */
  readonly preamble: string;
  /** Set if each operation starts a process. */
  readonly startsProcesses?: boolean;
  /** The client as one line of code, if it runs a program other than curl. */
  readonly clientCommands?: string;
  /** Set if it does not connect to the node that dtest gives it. */
  readonly hasFixedAddresses?: boolean;
  /** Set if it has only placeholders. */
  readonly isUnknown?: boolean;
}

const question = 'Open: replace this request. The path after -> locates the value in the response.';
const maxCandidates = 8;

/** Generates an HTTP client from examples of a read and a write. */
export function generateHttpClient({
  requests,
  headers,
  showsResponse,
}: InferredRequests): ClientSection {
  const lines = requests.map((each) =>
    formatRequest(
      each,
      each.operation === 'read' && !showsResponse ? 'Response guessed. From' : 'From',
    ),
  );
  const fields = Object.entries(headers).map(
    ([name, value]) => `${formatProperty(name)}: ${quote(value)}`,
  );
  const field = requests[0]?.request.split(' -> ')[1];
  const shape = field === undefined ? 'the bare value' : `JSON with the field "${field}"`;
  const options = {
    code: `{ headers: { ${fields.join(', ')} } },`,
    origin: `From ${requests[1]?.from ?? ''}.`,
  };
  return {
    preamble: formatImport('http'),
    lines: formatClient('http', lines, fields.length === 0 ? null : options),
    found: requests.map(
      ({ operation, request, from }) =>
        `${operation}: ${showsResponse ? request : (request.split(' -> ')[0] ?? '')}, from ${from}`,
    ),
    guessed: showsResponse
      ? []
      : [`the response to a read is ${shape}; if it is not, dtest try proposes the line to change`],
    open: [],
  };
}

/**
 * Generates a gRPC client. The operations are guesses, since only the names of methods suggest them.
 * `directory` is the `cwd` of the system, against which the path of the .proto file is resolved.
 */
export function generateGrpcClient(
  { service, calls }: GuessedCalls,
  path: string,
  directory: string,
): ClientSection {
  const missing = findMissingLibraries(path);
  const lines =
    calls.length > 0
      ? calls.map((call) => formatRequest(call, 'Guessed from'))
      : [
          { code: `read: 'YourMethod {"key": "{key}"} -> value',`, origin: question },
          { code: `write: 'YourMethod {"key": "{key}", "value": {value}}',`, origin: question },
        ];
  return {
    preamble: formatImport('grpc'),
    lines: formatClient('grpc', lines, {
      code: `{ proto: ${quote(relative(directory, service.file))}, service: ${quote(service.name)} },`,
      origin: `From ${service.file}.`,
    }),
    found: [`a gRPC service: ${service.name}, from ${service.file}`],
    guessed: calls.map(({ operation, request }) => `${operation}: ${request}`),
    open: [
      ...(calls.length > 0 ? [] : [describeMissingCalls(service)]),
      ...(missing.length === 0
        ? []
        : [`libraries that the client needs: npm install --save-dev ${missing.join(' ')}`]),
    ],
  };
}

/** Generates a client with placeholders, and lists the examples that were found. */
export function generateUnknownClient(examples: readonly HttpExample[]): ClientSection {
  const candidates = examples
    .slice(0, maxCandidates)
    .map(({ method, target, from }) => `${method} ${target} (${from})`);
  const lines = [
    { code: `read: 'GET /your-path/{key} -> value',`, origin: question },
    { code: `write: 'PUT /your-path/{key} {"value": {value}}',`, origin: question },
  ];
  return {
    preamble: formatImport('http'),
    lines: formatClient('http', lines, null),
    isUnknown: true,
    found: [],
    guessed: [],
    open: [
      `how a value is read and written: give a write and a read of one key with --curl, edit \`client\`, or name example requests in \`api\`${candidates.length === 0 ? '' : `; candidates: ${candidates.join(', ')}`}`,
    ],
  };
}

/** Formats the import of a kind of client. */
export function formatImport(kind: string): string {
  return `import { defineSystem, ${kind} } from 'dtest';`;
}

export function formatRequest({ operation, request, from }: ClientRequest, prefix: string): Line {
  return { code: `${operation}: ${quote(request)},`, origin: `${prefix} ${from}.` };
}

/** Formats the `client` field. */
export function formatClient(
  kind: string,
  requests: readonly Line[],
  options: Line | null,
): readonly Line[] {
  if (options === null)
    return [{ code: `client: ${kind}({` }, ...indent(requests), { code: '}),' }];
  return [
    { code: `client: ${kind}(` },
    ...indent([{ code: '{' }, ...indent(requests), { code: '},' }, options]),
    { code: '),' },
  ];
}
