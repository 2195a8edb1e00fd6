import { join } from 'node:path';
import { defineSystem, http } from '../../../index.ts';

/** A service with a split brain, whose nodes watch each other at the addresses that they advertise. */
export default defineSystem({
  name: 'advertising',
  command: [process.execPath, join(import.meta.dirname, 'advertising-service.ts')],
  env: ({ id, port, peers }) => ({
    ID: id,
    PORT: port,
    SEED_URL: peers[0]?.url,
    EXPECTED_UID: process.getuid?.(),
  }),
  client: http(
    { read: 'GET /get/{key} -> value', write: 'POST /put/{key}/{value}' },
    { notDone: [503] },
  ),
});
