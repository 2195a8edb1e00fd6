import { defineSystem } from '../definition.ts';
import { http } from '../clients/http-requests.ts';

/** The system file for `kv-service.ts`. */
export default defineSystem({
  name: 'small-kv',
  command: 'node kv-service.ts',
  image: 'dtest/small-kv',
  settings: { reads: ['leader', 'own'] },
  env: ({ id, port, dataDir, peers, settings }) => ({
    ID: id,
    PORT: port,
    DATA_DIR: dataDir,
    READS: settings.reads,
    PEERS: peers.map((peer) => `${peer.id}=${peer.url}`).join(','),
  }),
  leader: 'GET /status -> leader',
  client: http({
    read: 'GET /kv/{key} -> value',
    write: 'PUT /kv/{key} {"value": {value}}',
    cas: 'POST /kv/{key}/cas {"from": {from}, "to": {to}}',
  }),
});
