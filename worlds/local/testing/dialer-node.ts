import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';

/**
 * A test node that uses the network on command: `dialer-node.ts ID HOST PORT`. It serves one line
 * per TCP connection, and acknowledges and remembers the datagrams that it receives on the same port.
 */
const [id = '', host = '', port = ''] = process.argv.slice(2);
const received: string[] = [];

const udp = createSocket('udp4', (datagram, sender) => {
  if (String(datagram).startsWith('ack')) return;
  received.push(String(datagram));
  udp.send(`ack ${id}`, sender.port, sender.address);
}).bind(Number(port), host);

async function respond(line: string): Promise<string> {
  const [command, toHost = '', toPort = '', message = ''] = line.split(' ');
  switch (command) {
    case 'dial':
      return (await text(connect(Number(toPort), toHost).end('id\n'))).trim();
    case 'send':
      udp.send(message, Number(toPort), toHost);
      return 'sent';
    case 'unsent': {
      const sockets = readFileSync('/proc/net/udp', 'utf8').matchAll(/ (\w{8}):\w{8} /g);
      return [...sockets].map(([, bytes = '']) => Number.parseInt(bytes, 16)).join(',');
    }
    case 'received':
      return received.join(',');
    case 'listen': {
      const server = createServer((socket) => socket.resume().end(`extra ${id}\n`));
      await once(server.listen(Number(toPort), toHost), 'listening');
      return 'listening';
    }
    case 'bind': {
      const socket = createSocket('udp4', (datagram) => received.push(String(datagram)));
      await once(socket.bind(Number(toPort), toHost), 'listening');
      return 'bound';
    }
    default:
      return id;
  }
}

await once(udp, 'listening');
createServer({ allowHalfOpen: true }, (socket) => {
  socket.on('error', () => undefined);
  createInterface({ input: socket })
    .on('error', () => undefined)
    .once('line', (line) => {
      void respond(line)
        .catch((error: unknown) => String((error as NodeJS.ErrnoException).code))
        .then((answer) => socket.end(`${answer}\n`));
    });
}).listen(Number(port), host);
