import { defineSystem, http } from 'dtest';

export default defineSystem({
  name: 'job-queues',
  command: 'node server.js',
  nodes: 1,
  env: ({ host, port }) => ({ HOST: host, PORT: port }),
  fullRestart: false, // It keeps nothing on disk.
  client: http({
    enqueue: 'PUT /queues/{key} {"job": {value}}',
    dequeue: 'POST /queues/{key} -> job if found',
  }),
});
