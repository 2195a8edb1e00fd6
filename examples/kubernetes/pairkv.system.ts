import { defineSystem, http } from 'dtest';

export default defineSystem({
  name: 'pairkv',
  kubernetes: {
    manifest: 'helm template ./chart -n {namespace} --set replicas={nodes} --set ack={ack}',
    nodes: 'statefulset/pairkv',
  },
  settings: { ack: ['majority', 'early'] },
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
