/* Generates function clients for services that speak the Redis protocol or a line protocol. */
// cspell:ignore ncat netcat
import { findMissingLibraries } from '../../../systems/custom/grpc-libraries.ts';
import type { ShellCommand } from '../sources/shell.ts';
import type { ClientSection } from './client.ts';

const redisPreamble = `import { defineSystem } from 'dtest';
import { Redis } from 'ioredis';

/** Opens a connection that never reconnects, since a write must not be sent twice. */
async function open({ host, port }: { host: string; port: number }): Promise<Redis> {
  const redis = new Redis(port, host, {
    lazyConnect: true,
    retryStrategy: () => null,
    protocol: 2,
    enableReadyCheck: false,
    disableClientInfo: true,
  });
  redis.on('error', () => undefined); // The pending command rejects too.
  await redis.connect();
  return redis;
}`;

/** Returns null unless the examples set and get a key with `redis-cli`. */
export function generateRedisClient(
  commands: readonly ShellCommand[],
  folder: string,
): ClientSection | null {
  const findExample = (verb: string): ShellCommand | undefined =>
    commands.find(
      ({ words }) =>
        /^(?:redis|valkey)-cli$/.test(words[0] ?? '') &&
        words.some((word) => word.toLowerCase() === verb),
    );
  const write = findExample('set');
  const read = findExample('get');
  if (write === undefined || read === undefined) return null;
  const isMissing = findMissingLibraries(folder, ['ioredis']).length > 0;
  return {
    preamble: redisPreamble,
    lines: [
      { code: 'ready: async (node) => (await open(node)).disconnect(),' },
      { code: 'client: {' },
      { code: '  open,' },
      {
        code: "  read: async ({ key }, { connection }) => JSON.parse((await connection.get(key)) ?? 'null'),",
        origin: `From ${read.from}.`,
      },
      {
        code: '  write: ({ key, value }, { connection }) => connection.set(key, JSON.stringify(value)),',
        origin: `From ${write.from}.`,
      },
      { code: '  close: (connection) => connection.disconnect(),' },
      { code: '},' },
    ],
    found: [`read: Redis GET, from ${read.from}`, `write: Redis SET, from ${write.from}`],
    guessed: [],
    open: isMissing ? ['a library that the client needs: npm install --save-dev ioredis'] : [],
  };
}

const linePreamble = `import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { defineSystem } from 'dtest';

type Target = { host: string; port: number; signal: AbortSignal };

/** Sends a line and matches the first line of the reply. Any other reply is indeterminate. */
async function send({ host, port, signal }: Target, line: string, expected: RegExp) {
  const socket = connect({ host, port, signal });
  try {
    socket.write(\`\${line}\\n\`);
    for await (const reply of createInterface({ input: socket })) {
      const match = expected.exec(reply);
      if (match !== null) return match;
      throw new Error(\`expected the reply to "\${line}" to match \${expected}, got "\${reply}"\`);
    }
    throw new Error('the node closed the connection');
  } finally {
    socket.destroy();
  }
}`;

const readReply = String.raw`/^(?:OK |VALUE |\+)?(\d+)$|^\W*(?:nil|null|none)\W*$|(?<!leader.)not.?found/i`;

/** Returns null unless the examples connect with `nc` or `telnet`, and send `SET` or `PUT`, and `GET`. */
export function generateLineClient(commands: readonly ShellCommand[]): ClientSection | null {
  const connects = commands.some(({ words, output }) =>
    /(?:^|\| *)(?:nc|ncat|netcat|telnet) /.test(`${words.join(' ')} ${output.split('\n')[0]}`),
  );
  const write = findLine(commands, /^(?:set|put)(?: (?!\/)|\|\/?)(?=[^\s|/]+[ |]\S)/i);
  const read = findLine(commands, /^get(?: (?!\/)|\|\/?)(?=[^\s|/]+$)/i);
  if (!connects || write === undefined || read === undefined) return null;
  const separator = write.prefix.includes('|') ? '|' : ' ';
  return {
    preamble: linePreamble,
    lines: [
      { code: `ready: (node) => send(node, '${read.prefix}dtest-ready', /^/),` },
      { code: 'client: {' },
      {
        code: `  read: async ({ key }, node) => JSON.parse((await send(node, \`${read.prefix}\${key}\`, ${readReply}))[1] ?? 'null'),`,
        origin: `Reply guessed. From ${read.from}.`,
      },
      {
        code: `  write: ({ key, value }, node) => send(node, \`${write.prefix}\${key}${separator}\${JSON.stringify(value)}\`, /^\\+?OK\\b/i),`,
        origin: `Reply guessed. From ${write.from}.`,
      },
      { code: '},' },
    ],
    found: [
      `read: the line "${read.prefix}{key}", from ${read.from}`,
      `write: the line "${write.prefix}{key}${separator}{value}", from ${write.from}`,
    ],
    guessed: ['a write is answered with OK, and a read with the value or "not found", on one line'],
    open: [],
  };
}

/** Finds the first line that matches, whether typed or piped from `echo`, and the text before its key. */
function findLine(
  commands: readonly ShellCommand[],
  pattern: RegExp,
): { readonly prefix: string; readonly from: string } | undefined {
  return commands.flatMap(({ words, from }) => {
    const prefix = pattern.exec(words.join(' ').replace(/^(?:echo|printf)(?: -\w+)? /, ''))?.[0];
    return prefix === undefined ? [] : [{ prefix, from }];
  })[0];
}
