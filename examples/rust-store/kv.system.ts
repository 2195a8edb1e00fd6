import { defineSystem, tcp } from 'dtest';

export default defineSystem({
  name: 'rust-store',
  nodes: 1,
  command: ({ address, dataDir }) => ['./server', address, dataDir],
  client: tcp({ read: 'GET {key}', write: 'PUT {key} {value}' }),
});
