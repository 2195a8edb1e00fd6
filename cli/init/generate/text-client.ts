/* Generates a `resp`, `tcp` or `shell` client from examples. */
import { type TextCall, listPorts, portPattern } from '../sources/text-calls.ts';
import { type ClientSection, formatClient, formatImport, formatRequest } from './client.ts';
import { quote } from './code.ts';
import { type Templates, hasVerb, insertPlaceholders, makeIdsUnique } from './placeholders.ts';

/** A write and a read of one client. */
export interface TextPair {
  readonly write: TextCall;
  readonly read: TextCall;
  readonly templates: Templates;
}

/** Bounds the number of pairs. */
const maxCalls = 50;
const descriptions = {
  resp: 'the Redis command',
  tcp: 'the line',
  shell: 'the command',
};

/** The key as a JSON number: `"id": {key}` */
const unquotedKey = /(":\s*)\{key\}/;
/** `localhost` */
const localHost = /\b(?:localhost|127\.0\.0\.1)\b/g;

/** Finds a write and a read, of the same key if possible. Two calls that the user gave need no verbs. */
export function findTextPair(all: readonly TextCall[], isGiven: boolean): TextPair | undefined {
  const calls = all.slice(0, maxCalls);
  const pairs = calls.flatMap((write) =>
    calls.flatMap((read) => {
      const hasVerbs = hasVerb(write.request, 'write') && hasVerb(read.request, 'read');
      const isPair = read !== write && read.protocol === write.protocol && (hasVerbs || isGiven);
      const templates = isPair ? insertPlaceholders(write.request, read.request) : null;
      if (templates === null) return [];
      const rank =
        4 * Number(hasVerbs) + 2 * Number(templates.isSameKey) + Number(read.ports.length > 0);
      return [{ write, read, templates, rank }];
    }),
  );
  return pairs.toSorted((one, other) => other.rank - one.rank)[0];
}

/** Lists the ports to which a pair connects. A number in the value is not among them. */
export function listPairPorts({ write, read, templates }: TextPair): readonly number[] {
  if (write.protocol !== 'shell') return [...write.ports, ...read.ports];
  return listPorts(`${templates.write} ${templates.read}`);
}

/** Generates the client, and `asksAllNodes` if its command does not name one node. */
export function generateTextClient({ write, read, templates }: TextPair): ClientSection {
  const { protocol, terminator = '\n' } = write;
  const choosesNodes =
    protocol === 'shell' &&
    [templates.write, templates.read].some((each) => listPorts(each).length !== 1);
  const complete = (template: string): string =>
    makeIdsUnique(protocol === 'shell' && !choosesNodes ? addressNode(template) : template).replace(
      unquotedKey,
      '$1{numericKey}',
    );
  const requests = [
    { operation: 'read', request: complete(templates.read), from: read.from },
    { operation: 'write', request: complete(templates.write), from: write.from },
  ];
  const lines = requests.map((request) => formatRequest(request, 'From'));
  const fields = [
    ...(terminator === '\n' ? [] : [`terminator: ${quote(terminator)}`]),
    ...(write.halfClose === true ? ['halfClose: true'] : []),
  ];
  const options =
    fields.length === 0
      ? null
      : { code: `{ ${fields.join(', ')} },`, origin: `From ${write.from}.` };
  const routing = {
    code: 'asksAllNodes: true,',
    origin: 'Guessed: the commands name no single node.',
  };
  return {
    preamble: formatImport(protocol),
    lines: [...(choosesNodes ? [routing] : []), ...formatClient(protocol, lines, options)],
    found: requests.map(
      ({ operation, request, from }) =>
        `${operation}: ${descriptions[protocol]} ${request}, from ${from}`,
    ),
    guessed: [
      ...(choosesNodes ? ['the client chooses the nodes itself'] : []),
      ...(write.isProtocolGuessed === true
        ? [
            'the prompt is that of redis-cli; if it belongs to another client, give its command with --curl',
          ]
        : []),
    ],
    open: [],
    ...(protocol === 'shell' ? { startsProcesses: true, hasFixedAddresses: choosesNodes } : {}),
    ...(protocol === 'shell' && !/\bcurl /.test(write.request)
      ? {
          clientCommands: `shell({ ${lines
            .map(({ code }) => code)
            .join(' ')
            .slice(0, -1)} })`,
        }
      : {}),
  };
}

function addressNode(template: string): string {
  return template.replaceAll(portPattern, '{port}').replaceAll(localHost, '{host}');
}
