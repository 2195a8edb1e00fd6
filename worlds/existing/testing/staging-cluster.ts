import { once } from 'node:events';
import { type RequestListener, type Server, createServer } from 'node:http';
import { resolve } from 'node:path';
import { allocateAddresses } from '../../../bundled/server/testing/ports.ts';

/** Called after a hook has taken effect. If it throws, the hook fails. */
export type HookListener = (hook: string) => Promise<void> | void;

/** A running key-value service on loopback, with a control endpoint that the hooks of its system file call. */
export interface StagingCluster extends AsyncDisposable {
  readonly addresses: readonly string[];
  /** The source of a system file for this cluster. */
  readonly systemSource: string;
  /** Such as `cut`, `kill b` and `drain`. */
  readonly activeFaults: ReadonlySet<string>;
  /** Every hook that has been called, in order. */
  readonly calls: readonly string[];
  onHook: HookListener;
}

const names = ['a', 'b', 'c'];
const faultHealedBy: Readonly<Record<string, string>> = {
  uncut: 'cut',
  start: 'kill',
  resume: 'pause',
  refill: 'drain',
};

/** Starts in-process HTTP servers that stand in for an existing cluster. */
export async function startStagingCluster(): Promise<StagingCluster> {
  const ports = (await allocateAddresses(names.length + 1)).map(({ port }) => port);
  const values = new Map<string, number>();
  const serveValues: RequestListener = ({ url = '' }, response) => {
    const [, key = '', value] = url.split('/');
    if (value !== undefined) values.set(key, Number(value));
    response.end(JSON.stringify({ value: values.get(key) ?? null }));
  };
  const nodes = new Map(names.map((name) => [name, createServer(serveValues)]));
  const activeFaults = new Set<string>();
  const calls: string[] = [];

  const runHook = async (hook: string, name: string): Promise<void> => {
    const node = nodes.get(name);
    if (node !== undefined && hook === 'kill') stop(node);
    if (node !== undefined && hook === 'start') await listen(node, ports[names.indexOf(name)]);
    const healed = faultHealedBy[hook];
    if (healed === undefined) activeFaults.add(`${hook} ${name}`.trim());
    else activeFaults.delete(`${healed} ${name}`.trim());
    calls.push(hook);
    await cluster.onHook(hook);
  };
  const control = createServer(({ url = '' }, response) => {
    const [, hook = '', name = ''] = url.split('/');
    runHook(hook, name).then(
      () => response.end(),
      (error: unknown) => response.writeHead(500).end(String(error)),
    );
  });
  const servers = [...nodes.values(), control];
  await Promise.all(servers.map((server, index) => listen(server, ports[index])));

  const cluster: StagingCluster = {
    addresses: names.map((_, index) => `127.0.0.1:${ports[index]}`),
    systemSource: createSystemSource(ports),
    activeFaults,
    calls,
    onHook: () => undefined,
    [Symbol.asyncDispose]() {
      servers.forEach(stop);
      return Promise.resolve();
    },
  };
  return cluster;
}

async function listen(server: Server, port: number | undefined): Promise<void> {
  await once(server.listen(port, '127.0.0.1'), 'listening');
}

function stop(server: Server): void {
  server.close();
  server.closeAllConnections();
}

function createSystemSource(ports: readonly number[]): string {
  const source = (path: string): string =>
    JSON.stringify(resolve(import.meta.dirname, '../../..', path));
  const at = Object.fromEntries(names.map((name, index) => [name, `127.0.0.1:${ports[index]}`]));
  return `import { defineNemesis } from ${source('systems/custom/faults/define-nemesis.ts')};
import { http } from ${source('systems/custom/clients/http-requests.ts')};

async function call(hook, name = '') {
  const response = await fetch('http://127.0.0.1:${ports.at(-1)}/' + hook + '/' + name);
  const error = await response.text();
  if (error.includes('uncaught')) setImmediate(() => { throw new Error(error); });
  else if (!response.ok) throw new Error(error);
}

export default {
  name: 'staging',
  addresses: ${JSON.stringify(at)},
  kill: ({ name }) => call('kill', name),
  start: ({ name }) => call('start', name),
  pause: ({ name }) => call('pause', name),
  resume: ({ name }) => call('resume', name),
  cut: (links) => call(links.length > 0 ? 'cut' : 'uncut'),
  nemeses: [defineNemesis({ name: 'drain', inject: () => call('drain'), heal: () => call('refill') })],
  client: http({ read: 'GET /{key} -> value', write: 'PUT /{key}/{value}' }),
};
`;
}
