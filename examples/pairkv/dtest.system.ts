import { defineSystem, http } from 'dtest';

export default defineSystem({
  name: 'pairkv',
  nodes: 3,
  command: 'node server.js',
  settings: { ack: ['majority', 'early'] },
  env: ({ id, host, port, dataDir, nodes, settings }) => ({
    NODE_ID: id,
    HOST: host,
    PORT: port,
    DATA_DIR: dataDir,
    NODES: nodes.map((node) => `${node.id}=${node.url}`).join(),
    ACK: settings.ack,
  }),
  leader: 'GET /status -> primary, view',
  client: http(
    {
      read: 'GET /kv/{key} -> value',
      write: 'PUT /kv/{key} {"value": {value}}',
      cas: 'POST /kv/{key}/cas {"from": {from}, "to": {to}}',
    },
    { fail: [503] },
  ),
});
