import { join } from 'node:path';
import { entryUrl } from '../../core/entry-point.ts';
import { startHelperProcess, type HelperProcess } from './helper-process.ts';
import type { ProxyResponses, ProxyRequest } from './proxy/messages.ts';

/** The run's proxies, which run in a separate process. */
export interface Proxies extends Omit<HelperProcess<ProxyRequest>, 'send'> {
  send<Kind extends ProxyRequest['kind']>(
    request: ProxyRequest & { readonly kind: Kind },
  ): Promise<ProxyResponses[Kind]>;
}

export interface ProxiesOptions {
  readonly mark: string;
  /** Whether the proxies outlive this process. */
  readonly keep: boolean;
  /** An existing directory for their log. */
  readonly directory: string;
  /** The deadline of each request. Default: 10 s. */
  readonly timeoutMs?: number;
}

/** Starts the process that runs the network proxies of a run. */
export async function startProxies({
  mark,
  keep,
  directory,
  timeoutMs,
}: ProxiesOptions): Promise<Proxies> {
  const helper = await startHelperProcess<ProxyRequest>({
    name: 'proxies',
    entry: entryUrl('worlds/local/proxy/main.ts'),
    mark,
    keep,
    logPath: join(directory, 'proxies.log'),
    timeoutMs,
  });
  const send = async <Kind extends ProxyRequest['kind']>(
    request: ProxyRequest & { readonly kind: Kind },
  ): Promise<ProxyResponses[Kind]> => (await helper.send(request)).answer as ProxyResponses[Kind];
  return { ...helper, send };
}
