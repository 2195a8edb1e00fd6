import { once } from 'node:events';
import { type AddressInfo, type Socket, connect, createServer } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { StatementInterceptor, StatementProtocol } from '../../../core/system/statement.ts';
import { type ProxySet, createProxySet } from '../proxies.ts';

/** One end of a connection, which a test plays. */
export interface End {
  readonly socket: Socket;
  /** Sends pieces of these sizes in turn, each in its own iteration of the event loop. */
  send(data: Buffer | string, sizes?: readonly number[]): Promise<void>;
  /** Resolves with the next bytes, or with fewer if the connection ends. */
  receive(size: number): Promise<Buffer>;
  readonly ending: Promise<'FIN' | 'RST'>;
}

export interface ProxiedPair extends AsyncDisposable {
  readonly proxies: ProxySet;
  readonly caller: End;
  readonly server: End;
}

/** Connects two sockets through a proxy. */
export async function openProxiedPair(
  protocol: StatementProtocol,
  declinesTls = false,
): Promise<ProxiedPair> {
  await using stack = new AsyncDisposableStack();
  const listener = stack.use(createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1'));
  await once(listener, 'listening');
  const proxies = stack.use(createProxySet());
  const target = { host: '127.0.0.1', port: (listener.address() as AddressInfo).port };
  const address = await proxies.open(
    { protocol, caller: 'n2', callee: 'n1' },
    { ...target, declinesTls },
  );
  const caller = toEnd(connect({ ...address, allowHalfOpen: true }));
  const server = toEnd(((await once(listener, 'connection')) as [Socket])[0]);
  for (const { socket } of [caller, server]) stack.defer(() => void socket.destroy());
  const resources = stack.move();
  return { proxies, caller, server, [Symbol.asyncDispose]: () => resources.disposeAsync() };
}

function toEnd(socket: Socket): End {
  const received: Buffer[] = [];
  let available = 0;
  let hasEnded = false;
  let wake = (): void => undefined;
  socket.setNoDelay().on('data', (data: Buffer) => {
    received.push(data);
    available += data.length;
    wake();
  });
  const ending = new Promise<'FIN' | 'RST'>((resolve) => {
    socket.on('end', () => resolve('FIN')).on('error', () => resolve('RST'));
  }).finally(() => {
    hasEnded = true;
    wake();
  });
  return {
    socket,
    ending,
    async send(data, sizes = [Infinity]) {
      const bytes = typeof data === 'string' ? Buffer.from(data) : data;
      for (let at = 0, index = 0; at < bytes.length; index++) {
        socket.write(bytes.subarray(at, (at += sizes[index % sizes.length] ?? 1)));
        await nextTurn();
      }
    },
    async receive(size) {
      while (available < size && !hasEnded) await new Promise<void>((resolve) => (wake = resolve));
      const all = Buffer.concat(received.splice(0));
      received.push(all.subarray(size));
      available = Math.max(0, all.length - size);
      return all.subarray(0, size);
    },
  };
}

/** Creates an interceptor that adds `verb target`, and marks changes with `*` and commit points with `!`. */
export function recordEffects(lines: string[]): StatementInterceptor {
  return {
    after({ access }, { hasChanged, isCommitPoint }) {
      const marks = (hasChanged ? '*' : '') + (isCommitPoint ? '!' : '');
      lines.push(`${access.verb} ${access.target}`.trim() + marks);
      return undefined;
    },
  };
}

/** Creates an interceptor that adds `text | parameters | summary | transaction` for each statement. */
export function recordInto(lines: string[]): StatementInterceptor {
  return {
    after({ text, parameters }, { summary, transaction }) {
      lines.push(`${text} | ${parameters.join()} | ${summary} | ${transaction}`);
      return undefined;
    },
    onLost: ({ text }) => void lines.push(`${text} | lost`),
  };
}
