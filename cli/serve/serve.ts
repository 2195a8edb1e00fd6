import { once } from 'node:events';
import { existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { isLoopback } from './server/guard.ts';
import { type RunningServer, startServer } from './server/server.ts';
import { UsageError, messageOf } from '../../core/failure.ts';
import { interruptible } from '../shared/interrupt.ts';
import { openInBrowser } from '../shared/open-in-browser.ts';

export interface ServeFlags {
  readonly port: number;
  readonly host: string;
  readonly remote: boolean;
  readonly open: boolean;
  readonly store: string;
}

/** Runs `dtest serve` until Ctrl-C. */
export async function serveStore(flags: ServeFlags, say: (text: string) => void): Promise<unknown> {
  const { host, remote, port } = flags;
  if (!isLoopback(host) && !remote) {
    throw new UsageError(
      `expected --host to be a loopback address (127.0.0.1, ::1 or localhost), got "${host}"; ` +
        'with --allow-remote, other machines can connect, and can read and delete all results',
    );
  }
  const store = resolve(flags.store);
  assertNotFile(store, flags.store);
  if (!existsSync(store)) say(`nothing in ${flags.store} yet; start with dtest run`);
  using interrupt = interruptible(() => undefined);
  await using server = await listen(flags, store);
  say(`${server.url}  (press Ctrl-C to stop)`);
  if (remote)
    say('remote access is enabled: anyone who can reach this port can read and delete results');
  if (flags.open) {
    await openInBrowser(server.url).catch((error: unknown) => say(messageOf(error)));
  }
  if (!interrupt.signal.aborted) await once(interrupt.signal, 'abort');
  return { schema: 2, url: server.url, port: port || Number(new URL(server.url).port) };
}

/** Rejects a file. A missing directory is allowed, because a run may create it later. */
function assertNotFile(store: string, text: string): void {
  if (!existsSync(store) || statSync(store).isDirectory()) return;
  throw new UsageError(`expected --store to be a directory, got the file ${text}`);
}

async function listen({ host, port, remote }: ServeFlags, store: string): Promise<RunningServer> {
  try {
    return await startServer({ store, hostname: host, port, remote });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EADDRINUSE') {
      throw new UsageError(
        `expected the port ${port} to be free, but it is in use; --port 0 picks a free port`,
      );
    }
    throw new Error(`expected to listen on ${host}:${port}, but could not`, { cause: error });
  }
}
