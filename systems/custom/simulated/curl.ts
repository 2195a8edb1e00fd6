/* One request of curl, in the simulator. A line that this might carry out in another way than curl is refused. */
// cspell:ignore connrefused
import { parseArgs } from 'node:util';
import type { VirtualNetwork } from '../../../core/simulation/virtual-network.ts';
import { sendRequest } from '../clients/http-exchange.ts';
import { retrievingStatuses } from '../clients/http-redirects.ts';
import { toAddress } from '../nodes.ts';
import { formatError } from '../outcomes.ts';
import type { ShellResult } from '../shell-command.ts';
import { VirtualAgent } from './http1.ts';

export interface CurlStep {
  readonly kind: 'curl';
  /** The method of `-X`, which curl keeps after any redirect. */
  readonly method: string | undefined;
  readonly url: URL;
  readonly body: string | undefined;
  /** With lowercase names. */
  readonly headers: Readonly<Record<string, string>>;
  readonly followsRedirects: boolean;
  readonly failsOnErrorStatus: boolean;
}

const flag = { type: 'boolean' } as const;
const text = { type: 'string' } as const;
const texts = { type: 'string', multiple: true } as const;

/** With any other option, the request might differ from the one that curl sends. */
const curlOptions = {
  request: { ...text, short: 'X' },
  header: { ...texts, short: 'H' },
  data: { ...texts, short: 'd' },
  'data-raw': texts,
  'data-binary': texts,
  json: text,
  location: { ...flag, short: 'L' },
  fail: { ...flag, short: 'f' },
  'fail-with-body': flag,
  // These concern curl's output and its timeouts. dtest has its own deadline, and repeats the step.
  silent: { ...flag, short: 's' },
  'show-error': { ...flag, short: 'S' },
  verbose: { ...flag, short: 'v' },
  include: { ...flag, short: 'i' },
  'write-out': { ...text, short: 'w' },
  'max-time': { ...text, short: 'm' },
  'connect-timeout': text,
  retry: text,
  'retry-delay': text,
  'retry-connrefused': flag,
} as const;

function parseCurlOptions(args: readonly string[]) {
  try {
    return parseArgs({ args, options: curlOptions, allowPositionals: true });
  } catch {
    return null;
  }
}

export function parseCurl(args: readonly string[]): CurlStep | null {
  const parsed = parseCurlOptions(args);
  const [target, ...others] = parsed?.positionals ?? [];
  if (parsed === null || target === undefined || others.length > 0) return null;
  const url = parseUrl(target);
  const { values } = parsed;
  const [data, ...otherData] = [
    values.data,
    values['data-raw'],
    values['data-binary'],
    values.json === undefined ? undefined : [values.json],
  ].filter((each) => each !== undefined);
  // `@` names a file.
  if (otherData.length > 0 || data?.some((each) => each.startsWith('@')) === true) return null;
  const given = parseHeaders(values.header ?? []);
  const followsRedirects = values.location === true;
  // After a redirect, curl keeps a given `Host` for some servers, and not for others.
  if (url === null || given === null || (followsRedirects && 'host' in given)) return null;
  const ofJson = { 'content-type': 'application/json', accept: 'application/json' };
  return {
    kind: 'curl',
    method: values.request,
    url,
    body: data?.join('&'),
    headers: {
      'user-agent': 'curl/8',
      accept: '*/*',
      ...(values.json !== undefined && ofJson),
      ...given,
    },
    followsRedirects,
    failsOnErrorStatus: values.fail === true || values['fail-with-body'] === true,
  };
}

/** curl expands braces and brackets to several requests, and sends characters as they are that `URL` escapes or resolves. */
function parseUrl(target: string): URL | null {
  const url = URL.parse(/^\w+:\/\//.test(target) ? target : `http://${target}`);
  if (url?.protocol !== 'http:' || url.username !== '' || /[[\]{}]/.test(target)) return null;
  const [sent = ''] = target.split('#');
  const countEscapes = (each: string): number => each.split('%').length;
  const isEscaped = countEscapes(url.pathname + url.search) !== countEscapes(sent);
  return isEscaped || /\\|%2e|\?$/i.test(sent) ? null : url;
}

/** Returns null if a header is empty, which removes it, or is repeated. */
function parseHeaders(lines: readonly string[]): Record<string, string> | null {
  const headers = new Map<string, string>();
  for (const line of lines) {
    const [, name, value] = /^([\w-]+):\s*(\S.*)$/.exec(line) ?? [];
    if (name === undefined || value === undefined || headers.has(name.toLowerCase())) return null;
    headers.set(name.toLowerCase(), value);
  }
  return Object.fromEntries(headers);
}

/** curl's exit codes. */
const exitCodes = { noResponse: 7, errorStatus: 22, tooManyRedirects: 47 };
const maxRedirects = 50;

/** Sends the request, and reports the result that curl would. */
export async function runCurl(
  step: CurlStep,
  network: VirtualNetwork,
  signal: AbortSignal,
): Promise<ShellResult> {
  let { url, body } = step;
  for (let redirects = 0; redirects <= maxRedirects; redirects++) {
    const agent = new VirtualAgent(network);
    const exchange = {
      method: step.method ?? (body === undefined ? 'GET' : 'POST'),
      path: url.pathname + url.search,
      body,
      headers: url.origin === step.url.origin ? step.headers : omitCredentials(step.headers),
      contentType: 'application/x-www-form-urlencoded',
    };
    const reply = await sendRequest(toAddress(url), { ...exchange, agent, signal }, undefined);
    agent.destroy();
    if (reply.kind !== 'answer') {
      const code = signal.aborted ? null : exitCodes.noResponse;
      return { code, stdout: '', stderr: formatError(reply.error) };
    }
    const {
      status,
      text: stdout,
      headers: { location = '' },
    } = reply;
    if (step.failsOnErrorStatus && status >= 400)
      return { code: exitCodes.errorStatus, stdout, stderr: ` (status ${status})` };
    const isRedirect = status >= 300 && status < 400 && location !== '';
    if (!step.followsRedirects || !isRedirect) return { code: 0, stdout, stderr: '' };
    const next = URL.parse(location, url.href);
    if (next?.protocol !== 'http:') {
      const stderr = `expected a redirect to an http: URL in the simulator, got "${location}"`;
      return { code: exitCodes.noResponse, stdout, stderr };
    }
    url = next;
    if (retrievingStatuses.includes(status)) body = undefined;
  }
  return {
    code: exitCodes.tooManyRedirects,
    stdout: '',
    stderr: `more than ${maxRedirects} redirects`,
  };
}

function omitCredentials({
  authorization: _,
  cookie: __,
  ...others
}: CurlStep['headers']): CurlStep['headers'] {
  return others;
}
