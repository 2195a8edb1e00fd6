import { type Endpoint, type NemesisContext, type NemesisNode, defineSystem } from 'dtest';
import { rollback } from './rollback.ts';

/** The fields of the responses that this file reads. */
interface Reply {
  members: { ID: string; peerURLs: string[] }[];
  kvs?: [{ value: string }];
  header: { member_id: string };
  leader: string;
  raftTerm: string;
}

/** Calls etcd's JSON gateway. */
async function call(node: { url: string; signal: AbortSignal }, path: string, body: object = {}) {
  const signal = AbortSignal.any([node.signal, AbortSignal.timeout(3000)]);
  const request = { method: 'POST', body: JSON.stringify(body), signal };
  const response = await fetch(`${node.url}/v3/${path}`, request);
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()) as Reply;
}

const peerUrl = ({ host, ports }: Endpoint) => `http://${host}:${ports.peer}`;

async function findMember(node: NemesisNode, via: NemesisNode) {
  const { members } = await call(via, 'cluster/member/list');
  return members.find((each) => each.peerURLs[0] === peerUrl(node.internal));
}

/** Resolves with the leader that has removed the node. */
async function remove(node: NemesisNode, { findLeader }: NemesisContext) {
  await node.wipe();
  const leader = await findLeader();
  if (leader === undefined) throw new Error('no leader yet');
  const member = await findMember(node, leader);
  if (member !== undefined) await call(leader, 'cluster/member/remove', { ID: member.ID });
  return leader;
}

export default defineSystem({
  name: 'etcd-members',
  port: { client: 2379, peer: 2380 },
  sharesAddresses: true,
  command: (node) => [
    'etcd',
    `--name=${node.id}`,
    `--data-dir=${node.dataDir}/etcd`,
    `--listen-client-urls=${node.url}`,
    `--listen-peer-urls=${peerUrl(node)}`,
    `--advertise-client-urls=${node.nodes[node.index]?.url}`,
    `--initial-advertise-peer-urls=${peerUrl(node.nodes[node.index] ?? node)}`,
    `--initial-cluster=${node.nodes.map((each) => `${each.id}=${peerUrl(each)}`).join(',')}`,
    `--initial-cluster-state=${node.start === 'first' ? 'new' : 'existing'}`,
  ],
  async leader(node) {
    const { leader, header, raftTerm } = await call(node, 'maintenance/status');
    return { leader: leader === header.member_id, term: Number(raftTerm) };
  },
  client: {
    async read({ key }, node) {
      const { kvs } = await call(node, 'kv/range', { key: btoa(key) });
      return kvs === undefined ? null : (JSON.parse(atob(kvs[0].value)) as unknown);
    },
    write: ({ key, value }, node) =>
      call(node, 'kv/put', { key: btoa(key), value: btoa(JSON.stringify(value)) }),
  },
  membership: {
    uses: ['wipe'],
    remove,
    async add(node, context) {
      // The removal, or an earlier attempt of this hook, may have stopped half-way.
      const leader = await remove(node, context);
      await call(leader, 'cluster/member/add', { peerURLs: [peerUrl(node.internal)] });
      await node.start();
      await node.waitUntilReady();
    },
  },
  async transfer({ from, to }) {
    const member = await findMember(to, from);
    await call(from, 'maintenance/transfer-leadership', { targetID: member?.ID });
  },
  nemeses: [rollback],
});
