/* Finds calls that are not HTTP in commands and transcripts: redis-cli, nc, or a service's own client. */
// cspell:ignore ncat netcat keydb socat
import { shellQuote } from '../../../core/host/shell-quote.ts';
import { type ShellCommand, removePrompt } from './shell.ts';

/** A request as an example shows it. */
export interface TextCall {
  readonly protocol: 'tcp' | 'resp' | 'shell';
  /** What is sent, or the command line for `shell`. */
  readonly request: string;
  /** What ends the request of a line protocol. */
  readonly terminator?: string;
  /** Set if the client closes its half of the connection after the request. */
  readonly halfClose?: boolean;
  /** Set if only a prompt suggests the protocol. */
  readonly isProtocolGuessed?: boolean;
  /** The ports that the example connects to. */
  readonly ports: readonly number[];
  readonly from: string;
}

/** An interactive client, which the following lines are typed into. */
interface Session extends Pick<TextCall, 'protocol' | 'ports'> {
  readonly command?: string;
}

/** `redis-cli` */
const redisClient = /^(?:.*\/)?(?:redis|valkey|keydb)-cli$/;
/** `nc` */
const socketClient = /^(?:nc|ncat|netcat|telnet|socat)$/;
/** `./kv-cli` */
const ownClient = /(?:client|cli|ctl|repl|shell)(?:[^a-z]|$)/i;
/** `put` */
const verb = /^(?:get|set|put|read|write)$/i;
/** A line that is typed into a client: `SET a 1` */
const typedCall =
  /^(?:(?:get|set|put|read|write)\b[ |:,;(]+[^\s/=](?!.* {2}=)|\{.*"(?:get|set|put)")/i;
/** The prompt in `127.0.0.1:6379> get a` or `kv> get a`. */
const typedPrompt = /^\s*(?:([\w.-]*):(\d+)(?:\[\d+\])?|[\w ()@[\]-]{0,24})>{1,3} ?(?=[a-z{])/i;
/** A program that is not the service's client: `npm` */
const otherProgram = /^(?:go|git|apt\S*|npm|pip\d*|kubectl|helm|brew|docker\S*|curl\S*|#.*|\W)$/;
/** The end of `get a => 5`. */
const trailingRemark = /\s+(?:#|\/\/|-+>|=>|→).*/;
/** The start of `python3 client.py`. */
const localProgram = /^(?:\.?\/|\w+\/\w|(?:python[\d.]*|node|java|go run|cargo run|ruby) )/;
/** The end of `./cli get a # note`. */
const trailingComment = /\s+#.*/;
/** A line that may be a command, unlike a sentence: `./cli get a` */
const commandStart = /^(?:\.?\/|[a-z][\w./-]* )/;
/** What surrounds the verb in `--get` or `get a`. */
const aroundVerb = /^--?| .*/g;
/** The end of `echo "GET a" | nc localhost 7001`. */
const pipeToSocket = /\|\s*((?:nc|ncat|netcat|telnet|socat) [^|#]*)(?:#.*)?$/;
/** `nc localhost 7001 <<< "GET a"` */
const hereStringCall = /^(.*)<<<\s*(["'])(.*)\2/;
/** `nc -u localhost 7001` */
const udpOption = / -\w*u|UDP/;
/** The start of a command in the Redis protocol: `*2\r\n` */
const respArray = /^\*\d+\r\n/;
/** `$3` */
const respLength = /^[*$]\d+$/;
/** `\r\n` */
const lineEnd = /\r?\n/;
/** The end of `get a\r\n`, but not of the line that precedes a value of memcached. */
const requestEnd = /(?<!^set \S+ \d+ \d+ [\w{}]+\r?)\r?\n/m;

/**
 * Lists the calls among commands. A line such as `SET a 1` belongs to the client that was started
 * last, or else to `fallback`.
 */
export function listTextCalls(
  commands: readonly ShellCommand[],
  fallback?: TextCall['protocol'],
): readonly TextCall[] {
  let session: Session | undefined =
    commands.map(findSession).find((each) => each !== undefined) ??
    (fallback === undefined ? undefined : { protocol: fallback, ports: [] });
  return commands.flatMap((command): readonly TextCall[] => {
    const { text, from } = command;
    const [prompt = '', , port] = typedPrompt.exec(text) ?? [];
    const typed = text.slice(prompt.length).replace(trailingRemark, '').trim();
    if (!typedCall.test(typed)) {
      session = findSession(command) ?? session;
      return parseCall(command, fallback !== undefined);
    }
    // Only redis-cli has the address as its prompt, unless a client imitates it.
    if (port !== undefined && session?.protocol !== 'shell')
      return [
        {
          protocol: 'resp',
          request: typed,
          ports: [Number(port)],
          from,
          isProtocolGuessed: session?.protocol !== 'resp',
        },
      ];
    if (session === undefined) return [];
    const { protocol, ports, command: client } = session;
    const request = client === undefined ? typed : `echo ${shellQuote(typed)} | ${client}`;
    return [{ protocol, request, ports, from }];
  });
}

/** Lists the numbers in a string that may be ports. */
export function listPorts(text: string): readonly number[] {
  const numbers = [...text.matchAll(portPattern)].map(([digits]) => Number(digits));
  return [...new Set(numbers)].filter((port) => port < 65_536);
}

/** A port such as `7001`, but not the value of an option such as `--timeout`. */
export const portPattern = /(?<![\w.]|(?:timeout|ttl|ms)[ =])(?<!\w-)\d{4,5}(?![\w.])/gi;

function findSession({ words, source, text }: ShellCommand): Session | undefined {
  const [program = ''] = words;
  if (words.some((word) => verb.test(word)) || text.includes('|') || text.includes('<'))
    return undefined;
  const ports = listPorts(source);
  if (redisClient.test(program)) return { protocol: 'resp', ports };
  if (socketClient.test(program)) return { protocol: 'tcp', ports };
  const isClient =
    localProgram.test(source) &&
    ownClient.test(source) &&
    !source.includes('server') &&
    !source.includes('test');
  return isClient ? { protocol: 'shell', ports, command: source } : undefined;
}

/** Parses a command that makes calls. If the user gave it, it need not have a known verb. */
function parseCall(command: ShellCommand, isGiven: boolean): readonly TextCall[] {
  const { words, text, from } = command;
  const [program = ''] = words;
  if (redisClient.test(program)) {
    const start = words.findIndex(
      (word, at) =>
        at > 0 && !word.startsWith('-') && !['-h', '-p', '-n'].includes(words[at - 1] ?? ''),
    );
    const ports = listPorts(words.slice(0, start).join(' '));
    const request = words.slice(start).map(shellQuote).join(' ');
    const needsOptions = words.some((word) => ['-a', '--pass', '--tls'].includes(word));
    if (start < 0) return [];
    if (!needsOptions)
      return [{ protocol: 'resp', request, ports: ports.length > 0 ? ports : [6379], from }];
  }
  const piped = parsePipedLines(command);
  if (piped !== null) return piped;
  const line = removePrompt(text).replace(trailingComment, '').trim();
  const isCommand = commandStart.test(line) && !otherProgram.test(program);
  const hasVerb = words.slice(1).some((word) => verb.test(word.replace(aroundVerb, '')));
  const isClient = line.startsWith('./') || line.startsWith('/') || ownClient.test(line);
  const isCall = isGiven || ((isCommand || line.startsWith('go run')) && hasVerb && isClient);
  return isCall ? [{ protocol: 'shell', request: line, ports: listPorts(line), from }] : [];
}

/** Parses `echo "SET a 1" | nc localhost 7001`, the same with `printf`, and `nc … <<< "SET a 1"`. */
function parsePipedLines({ words, text, from }: ShellCommand): readonly TextCall[] | null {
  const [program = '', ...rest] = words;
  const receiver = pipeToSocket.exec(text)?.[1];
  const [, address, , hereString] = hereStringCall.exec(text) ?? [];
  if (udpOption.test(receiver ?? address ?? '')) return null;
  let payload: string;
  if (receiver !== undefined && ['echo', 'printf'].includes(program)) {
    const option = ['-e', '-n', '-en', '-ne'].includes(rest[0] ?? '') ? (rest.shift() ?? '') : '';
    const isFormat = program === 'printf' && rest.length > 1;
    const given = isFormat ? (rest[0] ?? '').replaceAll('%s', rest[1] ?? '') : rest.join(' ');
    const end = program === 'echo' && !option.includes('n') ? '\n' : '';
    payload = `${given.replaceAll('\\r', '\r').replaceAll('\\n', '\n')}${end}`;
  } else if (hereString !== undefined && socketClient.test(program)) {
    payload = `${hereString}\n`;
  } else {
    return null;
  }
  const ports = listPorts(receiver ?? address ?? '');
  if (respArray.test(payload)) {
    const parts = payload.trim().split('\r\n');
    const request = parts.filter((part) => !respLength.test(part)).join(' ');
    return [{ protocol: 'resp', request, ports, from }];
  }
  const halfClose = (receiver ?? address ?? '').split(' ').includes('-N');
  const terminator = lineEnd.exec(payload)?.[0] ?? '';
  return payload
    .split(requestEnd)
    .filter((request) => request !== '')
    .map((request) => ({ protocol: 'tcp', request, terminator, halfClose, ports, from }));
}
