import { join } from 'node:path';
import { entryUrl } from '../../core/entry-point.ts';
import { startHelperProcess } from './helper-process.ts';
import type { ProxyResponses, ProxyRequest } from './proxy/messages.ts';
import type { RecordedProcess } from './run-record.ts';

/** The run's proxies, which run in a separate process. */
export interface Proxies extends AsyncDisposable {
  readonly process: RecordedProcess;
  send<Kind extends ProxyRequest['kind']>(
    request: ProxyRequest & { readonly kind: Kind },
  ): Promise<ProxyResponses[Kind]>;
  /** Detaches from the process, which keeps running. */
  abandon(): void;
}

export interface ProxiesOptions {
  readonly mark: string;
  /** Whether the proxies outlive this process. */
  readonly keep: boolean;
  /** An existing directory for their log. */
  readonly directory: string;
}

/** Starts the process that runs the network proxies of a run. */
export async function startProxies({ mark, keep, directory }: ProxiesOptions): Promise<Proxies> {
  const helper = await startHelperProcess<ProxyRequest>({
    name: 'proxies',
    entry: entryUrl('worlds/local/proxy/main.ts'),
    mark,
    keep,
    logPath: join(directory, 'proxies.log'),
  });
  const send = async <Kind extends ProxyRequest['kind']>(
    request: ProxyRequest & { readonly kind: Kind },
  ): Promise<ProxyResponses[Kind]> => (await helper.send(request)).answer as ProxyResponses[Kind];
  return {
    process: helper.process,
    send,
    abandon: helper.abandon,
    [Symbol.asyncDispose]: () => helper[Symbol.asyncDispose](),
  };
}
