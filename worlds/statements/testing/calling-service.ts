// `GET /NAME` calls the URL in the variable NAME, and answers with the reply or the error's code.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';

async function call(url: URL): Promise<string> {
  const socket = connect(Number(url.port), url.hostname);
  socket.write(url.protocol === 'redis:' ? 'PING\r\n' : 'GET / HTTP/1.1\r\nHost: a\r\n\r\n');
  try {
    return String(await once(socket, 'data')).replace(/\r\n[^]*/, '');
  } catch (error) {
    return String((error as NodeJS.ErrnoException).code);
  } finally {
    socket.destroy();
  }
}

createServer((request, response) => {
  const url = URL.parse(process.env[request.url?.slice(1) ?? ''] ?? '');
  if (url === null) response.end();
  else void call(url).then((reply) => response.end(reply));
}).listen(Number(process.env.PORT), '127.0.0.1');
