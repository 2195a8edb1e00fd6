import { dirname, resolve } from 'node:path';
import { assertKnown } from '../../../core/options/nearest.ts';
import { type Libraries, loadLibraries } from './grpc-libraries.ts';
import type { GrpcOptions } from './grpc.ts';
import { formatError } from '../outcomes.ts';
import type { ServiceResponse } from './response-rules.ts';

/** A generated `@grpc/grpc-js` client, with one function per method. */
export type Stub = Readonly<Record<string, Method | undefined>> & { close(): void };
type Method = (
  request: unknown,
  metadata: unknown,
  /** A method that returns a stream takes none. */
  callback?: (error: CallError | null, answer: unknown) => void,
) => PendingCall;

export interface PendingCall {
  cancel(): void;
  /** Follows the callback, with the status as it was before the library interpreted it. */
  on(event: 'status', listener: (status: { readonly code: number }) => void): void;
  on(event: 'data', listener: (message: unknown) => void): void;
  on(event: 'error', listener: (error: CallError) => void): void;
  on(event: 'end', listener: () => void): void;
}

export interface CallError extends Error {
  readonly code: number;
  readonly details?: string;
  /** The trailers. Empty if the client library created the status itself. */
  readonly metadata?: { getMap(): Readonly<Record<string, unknown>> };
}

/** The constructor of a stub, with the descriptor of each method. */
interface StubConstructor {
  new (address: string, credentials: unknown, options?: object): Stub;
  readonly service: Readonly<Record<string, MethodDescriptor>>;
}

export interface OutgoingCall {
  readonly method: string;
  readonly message: unknown;
  readonly metadata: Readonly<Record<string, string>>;
}

/** A decoded message or the list of a stream, a status other than `OK`, or an error if the server sent neither. */
export type CallResult = { readonly answer: unknown } | ServiceResponse<string> | Error;

/** A connection to one node. */
export interface GrpcChannel {
  call(call: OutgoingCall, signal: AbortSignal): Promise<CallResult>;
  isUsable(): boolean;
  close(): void;
}

export interface MethodDescriptor {
  readonly path: string;
  readonly requestStream: boolean;
  readonly responseStream: boolean;
  readonly responseSerialize: (message: unknown) => Buffer;
  readonly requestSerialize: (message: unknown) => Buffer;
  readonly responseDeserialize: (bytes: Buffer) => unknown;
  /** An alternative name of the method: `get` for `Get`. */
  readonly originalName?: string;
  readonly requestType: { readonly type: Message };
  readonly responseType: { readonly type: Message };
}

/** A message descriptor, as produced by protoc. */
export interface Message {
  readonly name: string;
  readonly field: readonly Field[];
  readonly nestedType: readonly Message[];
  /** A map is a repeated message with the fields `key` and `value`. */
  readonly options?: { readonly mapEntry?: boolean } | null;
  /** The `oneof` groups. A decoded response also names the field that is set in each. */
  readonly oneofDecl: readonly { readonly name: string }[];
}

export interface Field {
  readonly name: string;
  readonly type: string;
  readonly typeName: string;
  readonly label: string;
}

/** A service as its proto file describes it. */
export interface GrpcService {
  readonly libraries: Libraries;
  readonly Client: StubConstructor;
  /** By their full names. */
  readonly messages: ReadonlyMap<string, Message>;
}

/** Services, enums and messages, by their full names. */
type PackageDefinition = Readonly<Record<string, { readonly type?: Partial<Message> }>>;

/** Fields that were not sent have their defaults, unless they are optional. 64-bit integers stay `Long`s. */
const asJson = { keepCase: true, enums: String, defaults: true, oneofs: true };

/**
 * Loads the service from its proto file. Throws if a library, the file or the service is missing.
 */
export function loadService({ proto, service }: GrpcOptions, directory: string): GrpcService {
  const libraries = loadLibraries(directory);
  const { grpc, loader } = libraries;
  const path = resolve(directory, proto);
  // As is usual with protoc, imports are resolved against the file's directory and the project
  // directory.
  const includeDirs = [dirname(path), directory];
  let described: PackageDefinition;
  try {
    described = loader.loadSync(path, { ...asJson, includeDirs }) as PackageDefinition;
  } catch (error) {
    throw new Error(`expected a proto file at ${path}, but: ${formatError(error)}`, {
      cause: error,
    });
  }
  const services = Object.keys(described).filter((name) => !('format' in (described[name] ?? {})));
  assertKnown([service], services, `a service of ${proto}`);
  const Client = service
    .split('.')
    .reduce<unknown>(
      (inside, name) => (inside as Readonly<Record<string, unknown>>)[name],
      grpc.loadPackageDefinition(described),
    ) as StubConstructor;
  const messages = Object.entries(described).flatMap(([name, { type }]) =>
    type?.field === undefined ? [] : listMessages(name, type as Message),
  );
  return { libraries, Client, messages: new Map(messages) };
}

function listMessages(name: string, message: Message): readonly (readonly [string, Message])[] {
  const nested = message.nestedType.flatMap((each) => listMessages(`${name}.${each.name}`, each));
  return [[name, message], ...nested];
}

export function findMethod({ Client }: GrpcService, name: string): MethodDescriptor | undefined {
  const methods = Object.values(Client.service);
  return Client.service[name] ?? methods.find(({ originalName }) => originalName === name);
}
