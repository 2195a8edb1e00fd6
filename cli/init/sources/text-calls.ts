/* Finds calls that are not HTTP in commands and transcripts: redis-cli, nc, or a service's own client. */
// cspell:ignore ncat netcat keydb socat
import { quoteWord } from '../../../systems/custom/shell-command.ts';
import { type ShellCommand, parseShellCommand } from './shell.ts';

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

const redisClient = /^(?:.*\/)?(?:redis|valkey|keydb)-cli$/;
const socketClient = /^(?:nc|ncat|netcat|telnet|socat)$/;
const ownClient = /(?:client|cli|ctl|repl|shell)(?:[^a-z]|$)/i;
const verb = /^(?:get|set|put|read|write)$/i;
const typedCall =
  /^(?:(?:get|set|put|read|write)\b[ |:,;(]+[^\s/=](?!.* {2}=)|\{.*"(?:get|set|put)")/i;
const typedPrompt = /^\s*(?:([\w.-]*):(\d+)(?:\[\d+\])?|[\w ()@[\]-]{0,24})>{1,3} ?(?=[a-z{])/i;
const otherProgram = /^(?:go|git|apt\S*|npm|pip\d*|kubectl|helm|brew|docker\S*|curl\S*|#.*|\W)$/;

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
    const typed = text
      .slice(prompt.length)
      .replace(/\s+(?:#|\/\/|-+>|=>|→).*/, '')
      .trim();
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
    const request = client === undefined ? typed : `echo ${quoteWord(typed)} | ${client}`;
    return [{ protocol, request, ports, from }];
  });
}

/** Lists the numbers in a string that may be ports. */
export function listPorts(text: string): readonly number[] {
  const numbers = [...text.matchAll(portPattern)].map(([digits]) => Number(digits));
  return [...new Set(numbers)].filter((port) => port < 65_536);
}

/** Matches a port, but not the value of an option such as `--timeout`. */
export const portPattern = /(?<![\w.]|(?:timeout|ttl|ms)[ =])(?<!\w-)\d{4,5}(?![\w.])/gi;

function findSession({ words, source, text }: ShellCommand): Session | undefined {
  const [program = ''] = words;
  if (words.some((word) => verb.test(word)) || /[|<]/.test(text)) return undefined;
  const ports = listPorts(source);
  if (redisClient.test(program)) return { protocol: 'resp', ports };
  if (socketClient.test(program)) return { protocol: 'tcp', ports };
  const isProgram = /^(?:\.?\/|\w+\/\w|(?:python[\d.]*|node|java|go run|cargo run|ruby) )/;
  const isClient = isProgram.test(source) && ownClient.test(source) && !/server|test/.test(source);
  return isClient ? { protocol: 'shell', ports, command: source } : undefined;
}

/** Parses a command that makes calls. If the user gave it, it need not have a known verb. */
function parseCall(command: ShellCommand, isGiven: boolean): readonly TextCall[] {
  const { words, text, from } = command;
  const [program = ''] = words;
  if (redisClient.test(program)) {
    const start = words.findIndex(
      (word, at) => at > 0 && !word.startsWith('-') && !/^-[hpn]$/.test(words[at - 1] ?? ''),
    );
    const ports = listPorts(words.slice(0, start).join(' '));
    const request = words.slice(start).map(quoteWord).join(' ');
    const needsOptions = words.some((word) => /^(?:-a|--pass|--tls)$/.test(word));
    if (start < 0) return [];
    if (!needsOptions)
      return [{ protocol: 'resp', request, ports: ports.length > 0 ? ports : [6379], from }];
  }
  // In `(echo …; sleep 1) | nc`, the pause only keeps the connection open.
  const paused = /^\s*[({] *(.*); *sleep [\d.]+;? *[)}](.*)$/s;
  const piped = parsePipedLines(
    paused.test(text) ? parseShellCommand(text.replace(paused, '$1$2'), from) : command,
  );
  if (piped !== null) return piped;
  const line = text
    .replace(/^\s*\$\s+/, '')
    .replace(/\s+#.*/, '')
    .trim();
  const isCommand = /^(?:\.?\/|[a-z][\w./-]* )/.test(line) && !otherProgram.test(program);
  const hasVerb = words.slice(1).some((word) => verb.test(word.replace(/^--?| .*/g, '')));
  const isClient = /^\.?\//.test(line) || ownClient.test(line);
  const isCall = isGiven || ((isCommand || line.startsWith('go run')) && hasVerb && isClient);
  return isCall ? [{ protocol: 'shell', request: line, ports: listPorts(line), from }] : [];
}

/** Parses `echo "SET a 1" | nc localhost 7001`, the same with `printf`, and `nc … <<< "SET a 1"`. */
function parsePipedLines({ words, text, from }: ShellCommand): readonly TextCall[] | null {
  const [program = '', ...rest] = words;
  const receiver = /\|\s*((?:nc|ncat|netcat|telnet|socat) [^|#]*)(?:#.*)?$/.exec(text)?.[1];
  const [, address, , hereString] = /^(.*)<<<\s*(["'])(.*)\2/.exec(text) ?? [];
  if (/ -\w*u|UDP/.test(receiver ?? address ?? '')) return null;
  let payload: string;
  if (receiver !== undefined && /^(?:echo|printf)$/.test(program)) {
    const option = /^-[en]+$/.test(rest[0] ?? '') ? (rest.shift() ?? '') : '';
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
  if (/^\*\d+\r\n/.test(payload)) {
    const parts = payload.trim().split('\r\n');
    const request = parts.filter((part) => !/^[*$]\d+$/.test(part)).join(' ');
    return [{ protocol: 'resp', request, ports, from }];
  }
  const halfClose = / -N\b/.test(receiver ?? address ?? '');
  const terminator = /\r?\n/.exec(payload)?.[0] ?? '';
  return payload
    .split(/(?<!^set \S+ \d+ \d+ \d+\r?)\r?\n/m) // The value of memcached has a line of its own.
    .filter((request) => request !== '')
    .map((request) => ({ protocol: 'tcp', request, terminator, halfClose, ports, from }));
}
