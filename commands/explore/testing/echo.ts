// Responds with the path and the body of each request. `POST /log` also prints the body, and then
// enough lines to push it out of the log's tail. `/cookie` sets the body as a cookie, and
// `/status` responds with the body as its status.
import { writeSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

createServer((request, response) => {
  if (request.url === '/exit') throw new Error('told to exit');
  const respond = (body: string): void => {
    if (request.url === '/log') writeSync(1, `${body}\n${`${'.'.repeat(999)}\n`.repeat(1500)}`);
    if (request.url === '/cookie') response.setHeader('set-cookie', body);
    if (request.url === '/status') response.statusCode = Number(body);
    response.setHeader('x-received', request.headers.cookie ?? '');
    response.end(JSON.stringify([request.url, body]));
  };
  text(request).then(respond, () => response.end());
}).listen(Number(process.env.PORT), '127.0.0.1');
