// cspell:ignore uowm XPUT Lvik
import type { Json } from '../../../core/json.ts';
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

const ignoredOptions = /^(?:-[uowmAbc]|--(?:user|output|write-out|max-time|cacert|cert|key))$/;
const url = /^(?:https?:\/\/)?(?:[\w.$<>{}-]*?)(?::(\d+|[$<{][\w{}<>-]+))?(\/.*)$/s;

/** Parses a curl command. Returns null if it is another command or has no URL. */
export function parseCurl({ words, from, output }: ShellCommand): HttpExample | null {
  if (!/^curl(?:\.exe)?$/.test(words[0] ?? '')) return null;
  const rest = words.slice(1).flatMap(splitOption);
  const headers: Record<string, string> = {};
  const data: string[] = [];
  let method: string | undefined;
  let address: RegExpExecArray | null = null;
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (/^(?:-X|--request)$/.test(word)) {
      method = rest.shift()?.toUpperCase();
    } else if (/^(?:-d|--data(?:-\w+)?|--json)$/.test(word)) {
      data.push(rest.shift() ?? '');
    } else if (/^(?:-H|--header)$/.test(word)) {
      const [name = '', ...value] = (rest.shift() ?? '').split(':');
      headers[name.toLowerCase()] = value.join(':').trim();
    } else if (ignoredOptions.test(word)) {
      rest.shift();
    } else if (!word.startsWith('-')) {
      address ??= url.exec(word.replace(/^([^/?]*(?:\/\/)?[^/?]*:\d+)(?=\?|$)/, '$1/'));
    }
  }
  if (address === null) return null;
  const [, port = '', path = ''] = address;
  const body = data.length === 0 ? undefined : data.join('&');
  const isQuery = body !== undefined && words.some((word) => /^(?:-G|--get)$/.test(word));
  return {
    method: method ?? (body === undefined || isQuery ? 'GET' : 'POST'),
    target: isQuery ? `${path}?${body}` : path,
    body: isQuery ? undefined : body,
    headers,
    port: /^\d+$/.test(port) ? Number(port) : undefined,
    response: findJsonObject(output),
    from,
  };
}

/** Splits `-XPUT`, `-sX` and `--data=5` into the option and its value. */
function splitOption(word: string): readonly string[] {
  const match = /^-[sSLvik]*([XdH])(.*)$/s.exec(word) ?? /^-(-[\w-]+)=(.*)$/s.exec(word);
  if (match === null) return [word];
  const [, name = '', value = ''] = match;
  return value === '' ? [`-${name}`] : [`-${name}`, value];
}

/** Parses the first JSON object in a string, which may be commented out. */
function findJsonObject(output: string): Json | undefined {
  const text = output.replaceAll(/^\s*(?:#|\/\/)/gm, '');
  const start = text.indexOf('{');
  if (start < 0) return undefined;
  for (const { index } of text.matchAll(/\}/g)) {
    const value = parseJson(text.slice(start, index + 1));
    if (value !== undefined) return value;
  }
  return undefined;
}

/** Returns undefined if the text is not JSON. */
export function parseJson(text: string): Json | undefined {
  try {
    return JSON.parse(text) as Json;
  } catch {
    return undefined;
  }
}
