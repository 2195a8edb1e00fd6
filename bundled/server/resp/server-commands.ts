import { type Client, type CommandSpec, type CommandAction, replyWith } from './command.ts';
import { array, bulk, error, fields, integer, okText } from './reply-text.ts';

/**
 * Closes the connection on an HTTP request, whose body would otherwise be parsed as commands. Redis
 * does the same.
 */
const closeConnection: CommandSpec = {
  minArgs: 0,
  maxArgs: Infinity,
  run: () => ({ kind: 'quit', text: '' }),
};

/**
 * Connection and server commands: enough for redis-cli, redis-benchmark and common client
 * libraries.
 */
export const serverCommands: Readonly<Record<string, CommandSpec>> = {
  ping: {
    minArgs: 0,
    maxArgs: 1,
    run: (_client, [message]) => replyWith(message === undefined ? '+PONG\r\n' : bulk(message)),
  },
  echo: { minArgs: 1, maxArgs: 1, run: (_client, [message = '']) => replyWith(bulk(message)) },
  select: {
    minArgs: 1,
    maxArgs: 1,
    run: (_client, [index]) =>
      replyWith(index === '0' ? okText : error('ERR', 'DB index is out of range: there is only 0')),
  },
  info: {
    minArgs: 0,
    maxArgs: 100,
    run: (_client, _args, server) => replyWith(bulk(server.info())),
  },
  command: {
    minArgs: 0,
    maxArgs: 1000,
    // Clients treat an empty array as "no hints" and continue.
    run: (_client, [verb]) => replyWith(verb?.toLowerCase() === 'count' ? integer(0) : array([])),
  },
  config: { minArgs: 1, maxArgs: 1000, run: config },
  client: { minArgs: 1, maxArgs: 100, run: clientCommand },
  hello: { minArgs: 0, maxArgs: 10, run: hello },
  post: closeConnection,
  'host:': closeConnection,
  quit: { minArgs: 0, maxArgs: 0, run: () => ({ kind: 'quit', text: okText }) },
};

/** The settings that redis-benchmark queries at startup. */
const configured: Readonly<Record<string, string>> = { save: '', appendonly: 'yes' };

function config(client: Client, [verb = '', ...names]: readonly string[]): CommandAction {
  if (verb.toLowerCase() !== 'get') return replyWith(error('ERR', 'only CONFIG GET is supported'));
  const found = names.flatMap((name) => {
    const value = Object.hasOwn(configured, name.toLowerCase())
      ? configured[name.toLowerCase()]
      : undefined;
    return value === undefined ? [] : [bulk(name.toLowerCase()), bulk(value)];
  });
  return replyWith(fields(found, client.version));
}

function clientCommand(client: Client, [verb = '', ...args]: readonly string[]): CommandAction {
  switch (verb.toLowerCase()) {
    case 'setname':
      client.name = (args[0] ?? '').slice(0, 256);
      return replyWith(okText);
    case 'getname':
      return replyWith(bulk(client.name === '' ? null : client.name));
    case 'id':
      return replyWith(integer(client.id));
    case 'info':
    case 'list':
      return replyWith(bulk(`id=${client.id} name=${client.name}\n`));
    case 'unordered':
      client.isOrdered = false;
      return replyWith(okText);
    case 'setinfo':
    case 'no-evict':
    case 'no-touch':
      return replyWith(okText);
    default:
      return replyWith(error('ERR', 'unknown subcommand of CLIENT'));
  }
}

/** Handles HELLO, with which newer clients choose the RESP version. */
function hello(client: Client, [version, ...options]: readonly string[]): CommandAction {
  if (version !== undefined && version !== '2' && version !== '3') {
    const isNumber = /^\d{1,9}$/.test(version);
    return replyWith(
      isNumber
        ? error('NOPROTO', 'unsupported protocol version: this server speaks RESP2 and RESP3')
        : error('ERR', 'Protocol version is not an integer or out of range'),
    );
  }
  for (let at = 0; at < options.length; at += 2) {
    if (options[at]?.toLowerCase() !== 'setname') {
      return replyWith(error('ERR', 'syntax error: HELLO takes a version and SETNAME here'));
    }
    client.name = (options[at + 1] ?? '').slice(0, 256);
  }
  if (version !== undefined) client.version = version === '3' ? 3 : 2;
  const pairs = [
    [bulk('server'), bulk('dtest')],
    [bulk('version'), bulk('1')],
    [bulk('proto'), integer(client.version)],
    [bulk('id'), integer(client.id)],
    [bulk('mode'), bulk('standalone')],
    [bulk('role'), bulk('master')],
    [bulk('modules'), array([])],
  ];
  return replyWith(fields(pairs.flat(), client.version));
}
