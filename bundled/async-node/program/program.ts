// Starts a user's async node. This directory uses only the globals of Node.js, so the same code runs in a
// real process and in a simulated context.
import { isDefiniteFailure } from '../../../core/history/definite-failure.ts';
import { messageOf } from '../../../core/message-of.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Invocation, Reply } from '../../../core/protocol/protocol.ts';
import type { NodeDefinition } from '../define-node.ts';
import type { NodeEnv } from '../env.ts';
import type { Bundle, Platform, Program, Start } from '../platform.ts';
import { createConnections } from './connections.ts';
import { createFetch, serveFetch } from './fetch.ts';
import { decode, encode } from './json-with-bytes.ts';
import { type Require, createRequire } from './modules.ts';
import type { WebSocketClass } from './web-socket.ts';

type Definition = NodeDefinition<unknown, unknown>;

interface Handlers {
  serve?: (operation: Invocation) => unknown;
  message?: (from: NodeId, message: unknown) => unknown;
  /** The appends that are not durable yet, oldest first. */
  readonly appends: (() => void)[];
}

/** Evaluates the bundle and calls its `main`. Throws what the top level of a module throws. */
export function startProgram(platform: Platform, bundle: Bundle): Program {
  const handlers: Handlers = { appends: [] };
  const env = createEnv(platform, handlers);
  const findNode = ({ hostname, origin }: URL): NodeId =>
    env.nodes.includes(hostname)
      ? hostname
      : platform.refuse(`connected to ${origin}, which is not a node`);
  const requireModule = createRequire(platform, { connections: env, findNode });
  installNetworkGlobals(createFetch(env, findNode), requireModule);
  const exports: { default?: Definition } = {};
  bundle(exports, requireModule, { __filename: '/node.js', __dirname: '/' });
  const definition = exports.default as Definition;

  let describe: (() => unknown) | undefined;
  let hasStarted = false;
  let durable = 0;
  Promise.resolve(definition.main(env))
    .then((result) => {
      describe = toDescriber(result, definition, platform);
      hasStarted = true;
    })
    // As for a module with a top-level `await`, the error is fatal even if rejections are handled.
    .catch((error: unknown) =>
      process.nextTick(() => {
        throw error;
      }),
    );
  return {
    receive: (from, message) => void handlers.message?.(from, decode(message)),
    request(id, invocation) {
      void respond(handlers.serve, invocation).then((reply) => platform.reply(id, reply));
    },
    persisted(count) {
      for (; durable < count; durable++) handlers.appends.shift()?.();
    },
    status() {
      if (definition.status === undefined)
        return hasStarted || handlers.serve !== undefined ? { role: 'equal' } : {};
      if (describe === undefined) return {};
      const status = definition.status(describe());
      // Many libraries record the leader only on followers.
      return { role: 'equal', ...status, ...(status.role === 'leader' && { leader: env.self }) };
    },
    inspect: () => describe?.(),
  };
}

function createEnv(platform: Platform, handlers: Handlers): NodeEnv {
  const { self, nodes, settings, records } = decode(platform.start) as Start;
  const assertNode = (to: NodeId): void => {
    if (nodes.includes(to)) return;
    throw new TypeError(`expected one of the nodes ${nodes.join(', ')}, got ${to}`);
  };
  const connections = createConnections(platform.sockets, assertNode);
  return {
    self,
    nodes,
    peers: nodes.filter((node) => node !== self),
    settings,
    fs: platform.fs,
    ...connections,
    serve: (handler) => void (handlers.serve = handler),
    onMessage: (handler) => void (handlers.message = handler),
    onFetch: (handler) => serveFetch(connections, handler, report),
    send(to, message) {
      assertNode(to);
      platform.send(to, encode(message));
    },
    log: {
      records,
      append(record) {
        platform.persist(encode(record));
        return new Promise((resolve) => handlers.appends.push(resolve));
      },
    },
  };
}

function installNetworkGlobals(fetch: typeof globalThis.fetch, requireModule: Require): void {
  let Standard: WebSocketClass | undefined;
  const createStandard = (): WebSocketClass =>
    class WebSocket extends (requireModule('ws') as WebSocketClass) {
      constructor(...args: ConstructorParameters<WebSocketClass>) {
        super(...args);
        // Unlike that of `ws`, an error of the standard class does not need a listener.
        this.on('error', () => undefined);
      }
    };
  globalThis.fetch = fetch;
  Object.defineProperty(globalThis, 'WebSocket', {
    configurable: true,
    get: () => (Standard ??= createStandard()),
    set: (value: WebSocketClass) => void (Standard = value),
  });
}

const stateReaders = [
  'status',
  'invariants',
  'coveragePoints',
  'killPoints',
  'summarizeState',
] as const;

/** Without a state, invariants would pass without having been checked. */
function toDescriber(
  result: unknown,
  definition: Definition,
  { refuse }: Platform,
): (() => unknown) | undefined {
  if (typeof result === 'function') return () => (result as () => unknown)() ?? null;
  const reader = stateReaders.find((name) => definition[name] !== undefined);
  if (reader === undefined) return undefined;
  return refuse(
    `has \`${reader}\` without a function that describes its state as the result of \`main\``,
  );
}

/** Returns a `Reply` as JSON. */
async function respond(serve: Handlers['serve'], invocation: string): Promise<string> {
  const format = (reply: Reply<unknown>): string => JSON.stringify(reply);
  if (serve === undefined)
    return format({
      kind: 'refused',
      reason: 'unsupported',
      detail: 'the node has not called env.serve',
    });
  try {
    const value = (await serve(JSON.parse(invocation) as Invocation)) ?? null;
    return encode({ kind: 'ok', value } satisfies Reply<unknown>);
  } catch (error) {
    if (isDefiniteFailure(error))
      return format({ kind: 'refused', reason: 'unsupported', detail: messageOf(error) });
    report(error);
    return format({ kind: 'unknown', reason: messageOf(error) });
  }
}

function report(error: unknown): void {
  // oxlint-disable-next-line no-console -- This is the node's own log.
  console.error('a request failed:', error);
}
