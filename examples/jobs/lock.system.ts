import { defineSystem, http } from 'dtest';

export default defineSystem({
  name: 'job-locks',
  command: 'node server.js',
  nodes: 1,
  env: ({ host, port }) => ({ HOST: host, PORT: port }),
  fullRestart: false, // It keeps nothing on disk.
  client: http({
    acquire: 'POST /locks/{key} {"owner": "{client}", "ttlMs": {leaseMs}} -> token',
    release: 'DELETE /locks/{key} {"owner": "{client}", "token": {token}}',
  }),
});
