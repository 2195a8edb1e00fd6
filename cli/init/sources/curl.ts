// cspell:ignore uowm XPUT Lvik
import { type Json, tryParseJson } from '../../../core/json.ts';
import type { ShellCommand } from './shell.ts';

/** An HTTP request that a curl command or an OpenAPI description shows. */
export interface HttpExample {
  readonly method: string;
  /** The path and the query. */
  readonly target: string;
  readonly body: string | undefined;
  /** With lowercase names. */
  readonly headers: Readonly<Record<string, string>>;
  readonly port: number | undefined;
  /** The JSON response, if the source shows one. */
  readonly response: Json | undefined;
  readonly from: string;
}

/** An option whose value says nothing about the request: `--output` */
const ignoredOptions = /^(?:-[uowmAbc]|--(?:user|output|write-out|max-time|cacert|cert|key))$/;
/** The port and the target of `http://localhost:7001/kv/a`. */
const url = /^(?:https?:\/\/)?(?:[\w.$<>{}-]*?)(?::(\d+|[$<{][\w{}<>-]+))?(\/.*)$/s;
/** `localhost:7001?key=a` */
const urlWithoutPath = /^([^/?]*(?:\/\/)?[^/?]*:\d+)(?=\?|$)/;
/** The start of `curl -d 5`. */
const curlProgram = /^\W*curl /;
/** `-sXPUT` */
const shortOptions = /^-[sSLvik]*([XdH])(.*)$/s;
/** `--data=5` */
const joinedOption = /^-(-[\w-]+)=(.*)$/s;
/** The start of `# {"value": 5}`. */
const commentMark = /^\s*(?:#|\/\/)/gm;

/** Parses a curl command. Returns null if it is another command or has no URL. */
export function parseCurl({ words, from, output }: ShellCommand): HttpExample | null {
  if (words[0] !== 'curl' && words[0] !== 'curl.exe') return null;
  const rest = words.slice(1).flatMap(splitOption);
  const headers: Record<string, string> = {};
  const data: string[] = [];
  let method: string | undefined;
  let address: RegExpExecArray | null = null;
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (word === '-X' || word === '--request') {
      method = rest.shift()?.toUpperCase();
    } else if (word === '-d' || word === '--json' || word.startsWith('--data')) {
      data.push(rest.shift() ?? '');
    } else if (word === '-H' || word === '--header') {
      const [name = '', ...value] = (rest.shift() ?? '').split(':');
      headers[name.toLowerCase()] = value.join(':').trim();
    } else if (ignoredOptions.test(word)) {
      rest.shift();
    } else if (!word.startsWith('-')) {
      address ??= url.exec(word.replace(urlWithoutPath, '$1/'));
    }
  }
  if (address === null) return null;
  const [, port = '', path = ''] = address;
  const body = data.length === 0 ? undefined : data.join('&');
  const isQuery = body !== undefined && (words.includes('-G') || words.includes('--get'));
  return {
    method: method ?? (body === undefined || isQuery ? 'GET' : 'POST'),
    target: isQuery ? `${path}?${body}` : path,
    body: isQuery ? undefined : body,
    headers,
    port: Number(port) || undefined,
    response: findJsonObject(output),
    from,
  };
}

/** Makes a curl command print no progress, and fail after an error status. */
export function makeCurlStrict(line: string): string {
  return line.replace(curlProgram, 'curl -sS --fail-with-body ');
}

/** Splits `-XPUT`, `-sX` and `--data=5` into the option and its value. */
function splitOption(word: string): readonly string[] {
  const match = shortOptions.exec(word) ?? joinedOption.exec(word);
  if (match === null) return [word];
  const [, name = '', value = ''] = match;
  return value === '' ? [`-${name}`] : [`-${name}`, value];
}

/** Parses the first JSON object in a string, which may be commented out. */
function findJsonObject(output: string): Json | undefined {
  const text = output.replaceAll(commentMark, '');
  const start = text.indexOf('{');
  if (start < 0) return undefined;
  for (let index = text.indexOf('}'); index >= 0; index = text.indexOf('}', index + 1)) {
    const value = tryParseJson(text.slice(start, index + 1));
    if (value !== undefined) return value;
  }
  return undefined;
}
