/* Splits a start command into its program and its settings, so that commands can be compared. */
// cspell:ignore nohup neighbors
import type { ShellCommand } from './shell.ts';

export interface StartCommand extends Pick<
  ShellCommand,
  'from' | 'block' | 'changes' | 'source' | 'prelude' | 'steps' | 'isVerbatim'
> {
  /** The words before the first option, address or number, such as `go run ./cmd/server`. */
  readonly program: readonly string[];
  readonly settings: readonly Setting[];
}

/** An environment variable, an option or a positional argument. */
export interface Setting {
  /** `PORT`, `--port`, or `#0` for the first positional argument. */
  readonly name: string;
  /** `variable`: `A=1`. `separate`: `--a 1 2`. `repeated`: `--a 1 --a 2`. `joined`: `--a=1`. */
  readonly style: 'variable' | 'separate' | 'repeated' | 'joined' | 'positional';
  /** Empty for a switch. */
  readonly values: readonly string[];
}

/** A port, with or without a host. */
export interface Endpoint {
  /** `http://`, or empty. */
  readonly scheme: string;
  /** Undefined for `8080`, and empty for `:8080`. */
  readonly host: string | undefined;
  readonly port: number;
}

const wrappers = ['env', 'nohup', 'exec', 'sudo', 'cross-env'];
/** Options of an interpreter that the name of the program follows. */
const programOptions = ['-m', '-jar', '-cp', '--silent'];

/** An export that may configure a node: `NODE_ID=1` */
const constantVariable = /^(?!(?:GO)?PATH=)\w+=[^$]*$/;
/** `<host-a>:7001` */
const hostPlaceholder = /<([\w-]+)>(?=:\d)/g;
/** `PORT=7001` */
const assignment = /^\w+=/;
/** The start of `sudo ./kv`. */
const leadingWrapper = /^(?:sudo|nohup) +/;
/** A word that the name of the program follows: `python3` */
const interpreter = /^(?:run|node|python[\d.]*)$/;
/** `server.py` */
const scriptFile = /\.(?:py|[cm]?[jt]s)$/;
/** An option, a variable, a placeholder or a word with a number: `node1` */
const settingWord = /^[-$<]|\d/;
/** `localhost:7002` */
const peerAddress = /^(?!-)(?:.*:)?\d{4,5}$/;
/** `http://localhost:8080` */
const endpointText = /^(\w+:\/\/)?(?:([\w.-]*):)?(\d{4,5})\/?$/;
/** The middle of `raftAddr`. */
const camelCaseBoundary = /([a-z])([A-Z])/g;
/** The underscore in `RAFT_ADDR`. */
const separators = /[\W_]+/g;
/** `initial cluster` */
const peerPhrase =
  /peers|\bpeer$|join|seed|members|nodes|servers|replicas|followers|others|neighbors|neighbours|partners|cluster$|leader|primary|master|bootstrap/;
/** `7001` */
const portNumber = /\d{4}/;
/** `node id` */
const idPhrase =
  /^(?:\w+ )?(?:node ?|server ?|replica ?|member ?|my ?)?(?:id|name|index)$|^(?:node|me|self)$/;
/** The name of something other than the node: `cluster id` */
const otherIdPhrase = /cluster|group|shard|leader|db|user|host/;
/** `http addr` */
const endpointPhrase = /port|addr|listen|bind|(?:http|raft|rpc|api|client)$|^p$/;
/** `node1.toml` */
const configFile = /\.(?:json|ya?ml|toml|conf|cfg|config|ini|txt|properties|env|xml|csv)$/;
/** `node-1` */
const numberedName = /^(?:[a-z]+[-_]?)?\d$/i;
/** The name of a setting that may select a node: `--config` */
const positionalOrConfig = /^#|conf|^-c$/i;
/** `localhost:7001` */
const addressOrPortVariable = /:\d{4}|\$\{?PORT/;

export function parseStartCommand({
  words,
  from,
  block,
  changes,
  source,
  prelude,
  steps,
  exports = [],
  isVerbatim,
}: ShellCommand): StartCommand {
  // In `<host-a>:7001`, the placeholder is as good as a host name.
  const rest = [...exports.filter((word) => constantVariable.test(word)), ...words]
    .filter((word) => !wrappers.includes(word))
    .map((word) => word.replaceAll(hostPlaceholder, '$1'));
  const variables = new Map<string, Setting>();
  while (assignment.test(rest[0] ?? '')) {
    const [name = '', ...value] = (rest.shift() ?? '').split('=');
    variables.set(name, { name, style: 'variable', values: [value.join('=')] });
  }
  const settings = [...variables.values()];
  const program = rest.splice(0, countProgramWords(rest));
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const setting = takeSetting(word, rest, settings);
    const earlier = settings.findIndex(({ name }) => name === setting.name);
    if (earlier < 0) {
      settings.push(setting);
    } else {
      const values = [...(settings[earlier]?.values ?? []), ...setting.values];
      settings[earlier] = { ...setting, style: 'repeated', values };
    }
  }
  return {
    program,
    settings,
    from,
    block,
    changes,
    prelude,
    steps,
    isVerbatim,
    source: source.replace(leadingWrapper, ''),
  };
}

function countProgramWords(words: readonly string[]): number {
  const end = words.findIndex((word, at) => {
    const previous = words[at - 1] ?? '';
    if (at === 0 || word === '-u' || programOptions.includes(word)) return false;
    if (programOptions.includes(previous) || interpreter.test(previous))
      return word.startsWith('-');
    if (word.endsWith('.go') || scriptFile.test(word)) return false;
    if (isConfigPath(word)) return true;
    return settingWord.test(word) || scriptFile.test(previous);
  });
  return end < 0 ? words.length : end;
}

/** Parses the setting that starts with `word`, and removes its values from `rest`. */
function takeSetting(word: string, rest: string[], earlier: readonly Setting[]): Setting {
  if (!word.startsWith('-')) {
    const position = earlier.filter(({ style }) => style === 'positional').length;
    return { name: `#${position}`, style: 'positional', values: [word] };
  }
  const [name = '', ...value] = word.split('=');
  if (value.length > 0) return { name, style: 'joined', values: [value.join('=')] };
  const values = name === '--' || (rest[0] ?? '-').startsWith('-') ? [] : rest.splice(0, 1);
  while (isPeerName(name) && peerAddress.test(rest[0] ?? '')) {
    values.push(...rest.splice(0, 1));
  }
  return { name, style: 'separate', values };
}

/** Parses `8080`, `:8080`, `localhost:8080` or `http://localhost:8080`. */
export function parseEndpoint(text: string): Endpoint | null {
  const [, scheme = '', host, port] = endpointText.exec(text) ?? [];
  return port === undefined ? null : { scheme, host, port: Number(port) };
}

/** Splits `--raftAddr` or `RAFT_ADDR` into `raft addr`. */
export function toPhrase(name: string): string {
  return name
    .replaceAll(camelCaseBoundary, '$1 $2')
    .replaceAll(separators, ' ')
    .trim()
    .toLowerCase();
}

/** Whether the name of a setting says that it refers to other nodes. */
export function isPeerName(name: string): boolean {
  return peerPhrase.test(toPhrase(name));
}

export function isJoinName(name: string): boolean {
  return toPhrase(name).includes('join');
}

/** Whether a text has a number that may be a port. */
export function hasPort(text: string): boolean {
  return portNumber.test(text);
}

/** Whether the name of a setting says that it is the name of the node. */
export function isIdName(name: string): boolean {
  const phrase = toPhrase(name);
  return idPhrase.test(phrase) && !otherIdPhrase.test(phrase);
}

/** Whether a setting is the port of a node or its address. Excludes numbers such as `--timeout 5000`. */
export function isEndpointSetting({ name, style, values }: Setting): boolean {
  const endpoint = values.length === 1 ? parseEndpoint(values.join()) : null;
  if (endpoint === null) return false;
  if (endpoint.host !== undefined || style === 'positional') return true;
  return endpointPhrase.test(toPhrase(name));
}

/** Whether a path has the extension of a configuration file. */
export function isConfigPath(path: string): boolean {
  return configFile.test(path);
}

/** Whether a setting gives a node its name, its address, its peers or its configuration file. */
export function isAboutNode(setting: Setting): boolean {
  const { name, values } = setting;
  const isNumbered = numberedName.test(values.join()) || isConfigPath(values.join());
  return (
    isEndpointSetting(setting) ||
    isIdName(name) ||
    (isNumbered && positionalOrConfig.test(name)) ||
    values.some((value) => addressOrPortVariable.test(value))
  );
}
