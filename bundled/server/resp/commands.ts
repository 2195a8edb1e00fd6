import type { Request, Write } from '../../../core/protocol/protocol.ts';
import { clusterCommands } from './cluster-commands.ts';
import type { Client, Command, CommandSpec, CommandAction, ServerInfo } from './command.ts';
import {
  type Render,
  error,
  okText,
  renderBulk,
  renderBulk3,
  renderList,
  renderInteger,
  renderJson,
  renderOk,
  renderSetIfAbsent,
} from './reply-text.ts';
import { serverCommands } from './server-commands.ts';
import { enqueue, transactionCommands } from './transaction.ts';

/**
 * Returns the action to take for a RESP (Redis protocol) command, or queues the command if a
 * transaction is open. `argv` is the command name followed by its arguments.
 */
export function planCommand(
  client: Client,
  argv: readonly string[],
  server: ServerInfo,
): CommandAction {
  const { queue } = client;
  if (queue === null || Object.hasOwn(transactionCommands, (argv[0] ?? '').toLowerCase())) {
    return planSingleCommand(client, argv, server);
  }
  // A queued command must not change the connection's state, and the session applies to the whole
  // transaction.
  const plan = planSingleCommand({ ...client, session: null }, argv, server);
  return enqueue(queue, argv, plan);
}

function planSingleCommand(
  client: Client,
  argv: readonly string[],
  server: ServerInfo,
): CommandAction {
  const name = argv[0] ?? '';
  const args = argv.slice(1);
  const spec = (server.takesInvocations === true ? invocationTable : table).get(name.toLowerCase());
  if (spec === undefined) {
    return { kind: 'reply', text: error('ERR', `unknown command '${sanitize(name)}'`) };
  }
  if (args.length < spec.minArgs || args.length > spec.maxArgs) {
    const message = `wrong number of arguments for '${name.toLowerCase()}' command`;
    return { kind: 'reply', text: error('ERR', message) };
  }
  return spec.run(client, args, server);
}

const dataCommands: Readonly<Record<string, CommandSpec>> = {
  get: withArity(1, (client, [key = '']) => ({
    kind: 'request',
    request: { op: 'get', key },
    render: client.version === 3 ? renderBulk3 : renderBulk,
  })),
  lookup: withArity(1, (_client, [key = '']) => ({
    kind: 'request',
    request: { op: 'lookup', key },
    render: renderList,
  })),
  set: {
    minArgs: 2,
    maxArgs: 100,
    run(client, [key = '', value = '', ...options]) {
      if (options.length > 0) return syntaxError('SET takes a key and a value, and no options');
      return write(client, { op: 'set', key, value }, renderOk);
    },
  },
  cas: withArity(3, (client, [key = '', from = '', to = '']) =>
    write(client, { op: 'cas', key, from, to }, renderOk),
  ),
  setnx: withArity(2, (client, [key = '', to = '']) =>
    write(client, { op: 'cas', key, from: null, to }, renderSetIfAbsent),
  ),
  del: {
    minArgs: 1,
    maxArgs: 100,
    run(client, [key = '', ...more]) {
      if (more.length > 0) return syntaxError('DEL takes one key here');
      return write(client, { op: 'del', key }, renderInteger);
    },
  },
  append: withArity(2, (client, [key = '', value = '']) =>
    write(client, { op: 'append', key, value }, renderInteger),
  ),
  incr: withArity(1, (client, [key = '']) => write(client, { op: 'incr', key }, renderInteger)),
  add: withArity(2, (client, [key = '', text = '']) => {
    const amount = /^-?\d{1,16}$/.test(text) ? Number(text) : NaN;
    if (!Number.isSafeInteger(amount)) return syntaxError('ADD takes a key and an integer');
    return write(client, { op: 'add', key, amount }, renderInteger);
  }),
  session: { minArgs: 1, maxArgs: 3, run: runSession },
};

const table = new Map(
  Object.entries({
    ...serverCommands,
    ...clusterCommands,
    ...transactionCommands,
    ...dataCommands,
  }),
);

const invocationTable = new Map(
  Object.entries({ ...serverCommands, invoke: withArity(1, invoke) }),
);

/** `INVOKE json` passes an operation to a custom protocol, and returns its result as JSON. */
function invoke(_client: Client, [bytes = '']: readonly string[]): CommandAction {
  try {
    const request = JSON.parse(Buffer.from(bytes, 'latin1').toString()) as Request;
    return { kind: 'request', request, render: renderJson };
  } catch {
    return syntaxError('INVOKE takes an operation as JSON');
  }
}

function withArity(count: number, run: Command): CommandSpec {
  return { minArgs: count, maxArgs: count, run };
}

function write(client: Client, request: Write, render: Render): CommandAction {
  const { session } = client;
  client.session = null;
  return { kind: 'request', request: Object.assign(request, session), render };
}

/** `SESSION OPEN` returns a session id. `SESSION USE id sequence` applies it to the next write. */
function runSession(client: Client, [verb = '', ...args]: readonly string[]): CommandAction {
  if (verb.toLowerCase() === 'open' && args.length === 0) {
    return { kind: 'request', request: { op: 'open-session' }, render: renderInteger };
  }
  const [session, sequence] = args.map(parseNatural);
  if (verb.toLowerCase() !== 'use' || session == null || sequence == null) {
    return syntaxError('expected SESSION OPEN, or SESSION USE with an id and a sequence number');
  }
  client.session = { session, sequence };
  return { kind: 'reply', text: okText };
}

function parseNatural(text: string): number | null {
  const value = /^\d{1,16}$/.test(text) ? Number(text) : NaN;
  return Number.isSafeInteger(value) ? value : null;
}

function syntaxError(message: string): CommandAction {
  return { kind: 'reply', text: error('ERR', `syntax error: ${message}`) };
}

function sanitize(name: string): string {
  return name.slice(0, 64).replace(/[^\x20-\x7e]/g, '?');
}
