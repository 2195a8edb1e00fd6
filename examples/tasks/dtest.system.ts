import { setTimeout as sleep } from 'node:timers/promises';
import { type ClientTarget, DefiniteFailure, defineSystem } from 'dtest';

type Session = ClientTarget<{ cookie: string }>;
interface Reply {
  value?: number | null;
  id?: number;
  state?: string;
}

async function call({ url, connection, signal }: Session, path: string, body?: object) {
  const post = body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) };
  const response = await fetch(url + path, { headers: connection, signal, ...post });
  if (!response.ok) throw new Error(`status ${response.status}`);
  return (await response.json()) as Reply;
}

/** Resolves with false if the service has rejected the task. */
async function runTask(session: Session, task: object): Promise<boolean> {
  const { id } = await call(session, '/tasks', task);
  for (;;) {
    const { state } = await call(session, `/tasks/${id}`);
    if (state === 'done' || state === 'rejected') return state === 'done';
    await sleep(10);
  }
}

export default defineSystem({
  name: 'tasks',
  nodes: 1,
  command: 'node server.js',
  env: ({ host, port }) => ({ HOST: host, PORT: port }),
  inMemory: true,
  client: {
    async open({ url }) {
      const { headers } = await fetch(`${url}/login`, { method: 'POST' });
      return { cookie: headers.get('set-cookie')?.split(';')[0] ?? '' };
    },
    read: async ({ key }, session) => (await call(session, `/kv/${key}`)).value,
    async write({ key, value }, session) {
      if (!(await runTask(session, { key, to: value }))) throw new DefiniteFailure('rejected');
    },
    cas: ({ key, from, to }, session) => runTask(session, { key, from, to }),
  },
});
