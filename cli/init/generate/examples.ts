/* Chooses the write and the read from which the client is generated. */
// cspell:ignore urlencode
import { UsageError } from '../../../core/failure.ts';
import { type HttpExample, makeCurlStrict, parseCurl } from '../sources/curl.ts';
import { type ShellCommand, listGivenCommands } from '../sources/shell.ts';
import { listTextCalls } from '../sources/text-calls.ts';
import { type ClientSection, generateHttpClient } from './client.ts';
import { inferRequests, inferRequestsFromText } from './requests.ts';
import { findTextPair, generateTextClient, listPairPorts } from './text-client.ts';

/** A client, and the ports to which its examples connect. */
export interface ExampleClient {
  readonly section: ClientSection;
  readonly ports: readonly number[];
}

/** What `http` has no equivalent for, such as the upload in `curl -F a=5`. */
const needsCurl =
  /\s(?:-[FTu]|--form|--user|--upload-file|--data-urlencode|--cacert|--cert)\s|https:/;
/** `PUT /kv/a 5` */
const requestLine = /^\s*(GET|PUT|POST|PATCH) +((?:https?:\/)?\/\S*) *(.*)$/s;
/** A curl command without its name: `localhost:7001/kv/a` */
const curlArguments = /^\s*(?:-|["']?(?:https?:\/\/|[\w.-]*:\d+\/))/;

/** Returns undefined if no request reads what another writes. */
export function findHttpClient(examples: readonly HttpExample[]): ExampleClient | undefined {
  const inferred = inferRequests(examples);
  if (inferred === null) return undefined;
  return { section: generateHttpClient(inferred), ports: inferred.ports };
}

/** Finds a write and a read that are not HTTP among the commands of the project's files. */
export function findTextClient(commands: readonly ShellCommand[]): ExampleClient | undefined {
  const pair = findTextPair(listTextCalls(commands), false);
  return pair && { section: generateTextClient(pair), ports: listPairPorts(pair) };
}

/**
 * Generates the client from the user's commands or transcript. `bareProtocol` applies to lines such
 * as `SET a 1` without a client. Throws unless they show a write and a read.
 */
export function parseGivenClient(
  texts: readonly string[],
  from: string,
  bareProtocol: 'resp' | 'tcp',
): ExampleClient {
  const commands = listGivenCommands(texts.map(completeCurl), from);
  const examples = commands.flatMap((command) => parseCurl(command) ?? []);
  if (examples.length > 0 && !commands.some(({ source }) => needsCurl.test(source))) {
    const isMarked = texts.some((text) => text.includes('{value}'));
    const inferred = (isMarked ? null : inferRequests(examples)) ?? inferRequestsFromText(examples);
    if (inferred !== null) return { section: generateHttpClient(inferred), ports: inferred.ports };
  }
  const calls = listTextCalls(commands, bareProtocol).map((call) => ({
    ...call,
    request: makeCurlStrict(call.request),
  }));
  const pair = findTextPair(calls, true);
  if (pair !== undefined) return { section: generateTextClient(pair), ports: listPairPorts(pair) };
  const got =
    examples.length > 0
      ? examples.map(({ method, target }) => `${method} ${target}`)
      : texts.map((text) => `"${text}"`);
  throw new UsageError(
    'expected a command that writes a value and one that reads the same key, ' +
      `got ${got.join(' and ')}; for example, "curl -X PUT localhost:8080/kv/a -d 5" and "curl ` +
      `localhost:8080/kv/a", or the same with redis-cli, nc or the service's own client. ` +
      'If dtest does not find the key and the value, write {key} and {value} in their places',
  );
}

/** Accepts the arguments of curl without its name, and `PUT /kv/a 5`. */
function completeCurl(text: string): string {
  const [, method, target = '', body = ''] = requestLine.exec(text) ?? [];
  if (method !== undefined)
    return `curl -X ${method} '${target}'${body === '' ? '' : ` -d '${body}'`}`;
  return curlArguments.test(text) ? `curl ${text}` : text;
}
