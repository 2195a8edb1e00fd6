// Registers in dtest's own process, so that ten million operations take minutes. The node only listens.
import { setImmediate } from 'node:timers/promises';
import { defineSystem } from 'dtest';

/** The first read after this many operations that can be stale is. */
let staleAfter = Number(process.env.STALE_AFTER ?? Infinity);
/** A value that was overwritten this often is stale, whichever writes are still in flight. */
const minLaterWrites = 20;

const registers = new Map<unknown, { first: unknown; last: unknown; writes: number }>();
let operations = 0;

async function awaitTurn(): Promise<void> {
  operations++;
  await setImmediate();
}

function update(key: unknown, value: unknown): void {
  const register = registers.getOrInsert(key, { first: value, last: value, writes: 0 });
  register.last = value;
  register.writes++;
}

export default defineSystem({
  name: 'registers',
  nodes: 1,
  command: ({ address }) => [
    process.execPath,
    '--eval',
    `const { hostname, port } = new URL('tcp://${address}');
     net.createServer((socket) => socket.destroy()).listen(port, hostname);`,
  ],
  client: {
    async read({ key }) {
      await awaitTurn();
      const { first, last = null, writes = 0 } = registers.get(key) ?? {};
      if (operations < staleAfter || writes <= minLaterWrites) return last;
      staleAfter = Infinity;
      return first;
    },
    async write({ key, value }) {
      await awaitTurn();
      update(key, value);
    },
    async cas({ key, from, to }) {
      await awaitTurn();
      const matches = (registers.get(key)?.last ?? null) === from;
      if (matches) update(key, to);
      return matches;
    },
  },
});
