/* Carries out the commands of `setup` in the simulator, whose nodes no real process can reach. */
// cspell:ignore connrefused
import { parseArgs } from 'node:util';
import type { VirtualNetwork } from '../../../core/simulation/virtual-network.ts';
import { sendRequest } from '../clients/http-exchange.ts';
import { followRedirects } from '../clients/http-redirects.ts';
import { toAddress, toPeer } from '../nodes.ts';
import { formatError } from '../outcomes.ts';
import { splitPlainCommand } from '../plain-command.ts';
import type { ShellResult } from '../shell-command.ts';
import { VirtualAgent } from './http1.ts';

type SetupStep = { readonly kind: 'sleep'; readonly delayMs: number } | CurlStep;

interface CurlStep {
  readonly kind: 'curl';
  readonly method: string;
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

/** Returns null unless a line is `sleep`, or one HTTP request with curl. */
export function parseSetupStep(line: string): SetupStep | null {
  const [program, ...args] = splitPlainCommand(line) ?? [];
  if (program === 'curl') return parseCurl(args);
  const isSleep = program === 'sleep' && /^\d+(?:\.\d+)?$/.test(args.join(' '));
  return isSleep ? { kind: 'sleep', delayMs: Number(args[0]) * 1000 } : null;
}

function parseCurlOptions(args: readonly string[]) {
  try {
    return parseArgs({ args, options: curlOptions, allowPositionals: true });
  } catch {
    return null;
  }
}

function parseCurl(args: readonly string[]): CurlStep | null {
  const parsed = parseCurlOptions(args);
  const [target, ...others] = parsed?.positionals ?? [];
  if (parsed === null || target === undefined || others.length > 0) return null;
  const url = URL.parse(/^\w+:\/\//.test(target) ? target : `http://${target}`);
  if (url?.protocol !== 'http:' || url.username !== '') return null;
  const { values } = parsed;
  const [data, ...otherData] = [
    values.data,
    values['data-raw'],
    values['data-binary'],
    values.json === undefined ? undefined : [values.json],
  ].filter((each) => each !== undefined);
  // `@` names a file.
  if (otherData.length > 0 || data?.some((each) => each.startsWith('@')) === true) return null;
  const headers: Record<string, string> = {};
  if (data !== undefined) {
    headers['content-type'] =
      values.json === undefined ? 'application/x-www-form-urlencoded' : 'application/json';
  }
  for (const header of values.header ?? []) {
    const [, name, value] = /^([\w-]+):\s*(\S.*)$/.exec(header) ?? [];
    if (name === undefined || value === undefined) return null;
    headers[name.toLowerCase()] = value;
  }
  return {
    kind: 'curl',
    method: values.request ?? (data === undefined ? 'GET' : 'POST'),
    url,
    body: data?.join('&'),
    headers,
    followsRedirects: values.location === true,
    failsOnErrorStatus: values.fail === true || values['fail-with-body'] === true,
  };
}

/** curl's exit codes. */
const exitCodes = { noResponse: 7, errorStatus: 22 };

/** Carries out a line that `parseSetupStep` accepts, and reports the result that its command would. */
export async function runSimulatedCommand(
  line: string,
  network: VirtualNetwork,
  signal: AbortSignal,
): Promise<ShellResult> {
  const step = parseSetupStep(line);
  if (step === null) throw new Error(`expected curl or sleep in the simulator, got "${line}"`);
  if (step.kind === 'sleep') {
    await network.clock.sleep(step.delayMs, signal);
    return { code: signal.aborted ? null : 0, stdout: '', stderr: '' };
  }
  const { method, url, body, headers } = step;
  const agent = new VirtualAgent(network);
  const exchange = { method, path: url.pathname + url.search, body, headers, agent, signal };
  const address = toAddress(url);
  const { reply } = step.followsRedirects
    ? await followRedirects(toPeer('n1', { client: address }), exchange, {
        // curl follows a redirect to any server, with the same headers.
        findNode: (next) => toPeer('n1', { client: next }),
      })
    : { reply: await sendRequest(address, exchange, undefined) };
  agent.destroy();
  if (reply.kind !== 'answer') {
    const code = signal.aborted ? null : exitCodes.noResponse;
    return { code, stdout: '', stderr: formatError(reply.error) };
  }
  const isUnfollowed = step.followsRedirects && reply.status >= 300 && reply.status < 400;
  return isUnfollowed || (step.failsOnErrorStatus && reply.status >= 400)
    ? { code: exitCodes.errorStatus, stdout: reply.text, stderr: ` (status ${reply.status})` }
    : { code: 0, stdout: reply.text, stderr: '' };
}
