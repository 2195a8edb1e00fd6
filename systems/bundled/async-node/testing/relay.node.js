// n1 keeps registers in files. Every node reaches it by fetch to read, and by a WebSocket to write.
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { defineNode } from 'dtest';

export default defineNode({
  name: 'relay',
  async main(env) {
    // Imported here, so that only a node needs the package, and gets the stand-in.
    const { WebSocketServer } = await import('ws');
    let queue = Promise.resolve();
    const apply = ({ op, key, value }) =>
      (queue = queue.then(async () => {
        if (op === 'read') return JSON.parse(await readFile(`k${key}`, 'utf8').catch(() => 'null'));
        await writeFile(`k${key}`, JSON.stringify(value));
        // oxlint-disable-next-line no-console -- Tests look for it in the node's log.
        console.log('stored', value);
        return null;
      }));
    env.onFetch(async (request) => Response.json(await apply(await request.json())));
    new WebSocketServer({ port: 81 }).on('connection', (socket) =>
      socket.on('message', async (data) => socket.send(String(await apply(JSON.parse(data))))),
    );
    env.serve(async (operation) => {
      const body = JSON.stringify(operation);
      if (operation.op === 'read')
        return (await fetch('http://n1/', { method: 'POST', body })).json();
      const socket = new WebSocket('ws://n1:81');
      socket.onopen = () => socket.send(body);
      await once(socket, 'message');
      socket.close();
      return null;
    });
  },
});
